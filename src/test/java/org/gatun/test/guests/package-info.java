/**
 * Tests in QEMU guests, for what needs a kernel of its own: sbd, DLM, GFS2, lvmlockd and TuneD.
 *
 * <p>Most boot two guests with pacemaker and sbd. When a node is cut off or its engine is killed, its resource must
 * fail over and never run twice, and the other node must never reset.
 *
 * <p>KVM is not needed, but an idle CPU is, so these tests run one after another. A starved guest is reset by its
 * watchdog, or fenced because pacemaker kills its own daemons if they need more than 30 s to start. The console logs
 * are in {@code src/test/target/work/guests/}.
 */
package org.gatun.test.guests;
