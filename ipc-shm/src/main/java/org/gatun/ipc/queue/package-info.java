/** The single-producer, single-consumer queue of a connection (libqb's ring buffer), and its wake-up signals. */
package org.gatun.ipc.queue;
