/** JMH benchmarks of the Java library against a real engine on a ring of one node, beside Aeron and JGroups. */
package org.gatun.bench.client;
