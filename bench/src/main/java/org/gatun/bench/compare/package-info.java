/**
 * Benchmarks that compare engines. Rings of each kind run alternately with the same topology, workload or faults,
 * driven by the same libcpg program. Single-threaded. Hosts and engines come from the system test kit.
 */
package org.gatun.bench.compare;
