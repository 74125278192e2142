/** The membership history that each node records locally. Other nodes request it over the ring. */
package org.gatun.engine.service.history;
