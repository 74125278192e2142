/**
 * The {@code bench stress} command and the fixtures of the jcstress tests. Each test is a class named {@code …Stress}
 * in the package of the class that it covers.
 */
package org.gatun.bench.stress;
