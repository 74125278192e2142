/** Low-level clients for the services of the local engine. Each type documents its threading rules. */
package org.gatun.client;
