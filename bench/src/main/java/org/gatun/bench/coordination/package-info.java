/** The client program that {@code bench coordination} runs on each node. */
package org.gatun.bench.coordination;
