/** Interoperability tests of the knet transport against C corosync and libknet. */
package org.gatun.test.knet;
