/**
 * Bindings for system calls and libc functions, built on the Foreign Function and Memory API. Each is a thin static
 * method that captures errno as part of the call. Contains no cluster protocol logic.
 */
package org.gatun.natives.linux;
