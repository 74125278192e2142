/** The programs that {@code bench replica} runs on each node. */
package org.gatun.bench.replica;
