/**
 * Test classes that the bindings look up by name, and that must therefore be in this package. The engine under test
 * loads them from a separate jar.
 */
package org.gatun.natives.link;
