/**
 * Example programs for the library. Each runs unchanged on a cluster node; {@link org.gatun.examples.SmallCluster}
 * needs no cluster.
 */
package org.gatun.examples;
