/**
 * Tests of votequorum in mixed rings: quorum states through kills, restarts and partitions, and quorum devices written
 * in C.
 */
package org.gatun.test.votequorum;
