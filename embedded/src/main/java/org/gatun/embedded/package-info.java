/** Runs a complete engine inside an application's process; see {@link org.gatun.embedded.GatunEngine}. */
package org.gatun.embedded;
