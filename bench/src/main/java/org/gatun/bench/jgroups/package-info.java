/** A JGroups node that runs the same workloads as the engines, for comparison. */
package org.gatun.bench.jgroups;
