/** Gatun's own administration commands. Each parses its options, and prints what the package for its job finds. */
package org.gatun.tools.admin;
