/**
 * Microbenchmarks, each with a baseline that shows the minimum cost of the operation. Benchmarks of package-private
 * classes are in those classes' packages, under {@code org.gatun.engine} and {@code org.gatun.ipc} in this source tree.
 */
package org.gatun.bench.micro;
