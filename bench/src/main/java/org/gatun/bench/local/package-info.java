/** A Java program that measures the round trip to its engine without a network. */
package org.gatun.bench.local;
