/** Tests of the engine services that have no IPC clients, on Gatun and C corosync. */
package org.gatun.test.services;
