/** The pload load generator: all nodes multicast until a given number of messages has been delivered, then exit. */
package org.gatun.engine.service.pload;
