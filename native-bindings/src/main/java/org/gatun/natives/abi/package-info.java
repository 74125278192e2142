/** The supported platforms, and their constants and struct layouts. Makes no native calls. */
package org.gatun.natives.abi;
