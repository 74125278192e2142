/**
 * Shared support for all bindings: function linking, errno capture and loading of optional libraries. Not exported.
 * Thread-safe.
 */
package org.gatun.natives.link;
