/** Tests in QEMU guests, for what needs a kernel of its own: sbd, DLM, GFS2 and lvmlockd. */
package org.gatun.test.guests;
