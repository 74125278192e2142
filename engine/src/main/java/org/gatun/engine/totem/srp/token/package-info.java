/** The token's visits, the reservations that replace them under light load, and the acknowledgements of messages. */
package org.gatun.engine.totem.srp.token;
