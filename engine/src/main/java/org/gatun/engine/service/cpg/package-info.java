/**
 * The closed process group (cpg) service: the replicated process list, local clients, and totally ordered messages and
 * membership events.
 */
package org.gatun.engine.service.cpg;
