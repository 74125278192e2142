/**
 * Test hosts built from local network namespaces. They are connected by a user-space switch that injects faults, or by
 * a kernel bridge for benchmarks. Requires root and {@code ip(8)}; see {@link org.gatun.test.hosts.TestPrerequisite}.
 */
package org.gatun.test.hosts;
