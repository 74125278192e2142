/**
 * Interoperability tests with Gatun and C corosync in one ring. Each scenario runs with several engine mixes, selected
 * with {@code -Dgatun.mixes=GCC,CGG}. All-C mixes validate the scenarios themselves.
 */
package org.gatun.test.interop;
