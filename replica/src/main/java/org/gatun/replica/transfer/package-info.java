/**
 * Brings a replica up to the start of an epoch, with the log entries that it lacks or with a snapshot. The receiver fetches
 * them from one source, in datagrams outside the group's order.
 */
package org.gatun.replica.transfer;
