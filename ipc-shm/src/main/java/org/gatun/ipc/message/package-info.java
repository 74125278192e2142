/** Wire formats and codecs of the IPC messages between client libraries and the engine, with one class per service. */
package org.gatun.ipc.message;
