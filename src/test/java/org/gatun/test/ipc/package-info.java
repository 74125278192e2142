/** Tests of a running engine's IPC server: access control and misbehaving clients. */
package org.gatun.test.ipc;
