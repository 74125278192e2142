/** Tests in QEMU guests, for what needs a kernel of its own: sbd, DLM, GFS2, lvmlockd and TuneD. */
package org.gatun.test.guests;
