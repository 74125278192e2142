/** Tests in QEMU guests, for what needs a kernel of its own: pacemaker with watchdog fencing. */
package org.gatun.test.guests;
