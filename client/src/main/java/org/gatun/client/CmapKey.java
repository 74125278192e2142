package org.gatun.client;

import org.jspecify.annotations.Nullable;

/**
 * An entry returned by iterating over a map.
 *
 * @param type the type of the value, or {@code null} if the type code is unknown
 * @param length the length of the value in bytes; for a string in the statistics map, its maximum length
 */
public record CmapKey(String name, @Nullable CmapType type, long length) {}
