/**
 * The service framework: executive message headers, dispatch, synchronisation and client requests. Services access the
 * ring only through {@link org.gatun.engine.totem.TotemGroupSender} and clients only through
 * {@link org.gatun.ipc.server.ConnectedClient}.
 */
package org.gatun.engine.service;
