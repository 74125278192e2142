/**
 * Single-producer, single-consumer queues and their wake-up signals: libqb's shared-memory ring buffer, and its
 * in-process equivalent.
 */
package org.gatun.ipc.queue;
