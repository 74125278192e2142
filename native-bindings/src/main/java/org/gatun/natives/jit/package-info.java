/** Control over the JVM's just-in-time compilers. */
package org.gatun.natives.jit;
