/** The journal that each node keeps, and its file. Other nodes request it over the ring. */
package org.gatun.engine.journal;
