/** The typed, validated settings from which the engine runs. */
package org.gatun.engine.config.model;
