/** Low-level clients for the services of the local engine. Each type documents its threading rules. */
@NullMarked
package org.gatun.client;

import org.jspecify.annotations.NullMarked;
