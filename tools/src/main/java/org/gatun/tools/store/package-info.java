/** The commands {@code gatun store} and {@code gatun dev}, on top of the public API of the store. */
package org.gatun.tools.store;
