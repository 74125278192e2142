package org.gatun.natives.knet;

import java.lang.foreign.GroupLayout;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import org.gatun.natives.knet.generated.knet_handle_stats;
import org.gatun.natives.knet.generated.knet_link_status;

/**
 * A buffer for one of libknet's statistics structs. Fields are read by their names in {@code libknet.h}. Not
 * thread-safe.
 */
public final class KnetStats {
    private static final String STATS = "stats";

    private final GroupLayout layout;
    private final MemorySegment segment;

    private KnetStats(final GroupLayout layout, final SegmentAllocator allocator) {
        this.layout = layout;
        this.segment = allocator.allocate(layout);
    }

    /** Allocates a {@code struct knet_link_status} for {@link KnetHandle#linkStatus}. */
    public static KnetStats ofLink(final SegmentAllocator allocator) {
        return new KnetStats(knet_link_status.layout(), allocator);
    }

    /** Allocates a {@code struct knet_handle_stats} for {@link KnetHandle#statistics}. */
    public static KnetStats ofHandle(final SegmentAllocator allocator) {
        return new KnetStats(knet_handle_stats.layout(), allocator);
    }

    /**
     * Returns a numeric field, including those in a link's nested {@code stats}. Fields narrower than 64 bits are read
     * as unsigned.
     *
     * @throws IllegalArgumentException if there is no such numeric field
     */
    public long number(final String name) {
        final MemoryLayout.PathElement field = MemoryLayout.PathElement.groupElement(name);
        final MemoryLayout.PathElement[] path = hasMember(name)
                ? new MemoryLayout.PathElement[] {field}
                : new MemoryLayout.PathElement[] {MemoryLayout.PathElement.groupElement(STATS), field};
        final long offset = layout.byteOffset(path);
        return switch (layout.select(path)) {
            case ValueLayout.OfByte b -> Byte.toUnsignedLong(segment.get(b, offset));
            case ValueLayout.OfInt i -> Integer.toUnsignedLong(segment.get(i, offset));
            case ValueLayout.OfLong l -> segment.get(l, offset);
            default -> throw new IllegalArgumentException("not a numeric field: field=" + name);
        };
    }

    /** Returns a NUL-terminated string field. */
    public String text(final String name) {
        final MemoryLayout.PathElement field = MemoryLayout.PathElement.groupElement(name);
        return segment.asSlice(layout.byteOffset(field), layout.select(field).byteSize())
                .getString(0, StandardCharsets.US_ASCII);
    }

    MemorySegment segment() {
        return segment;
    }

    private boolean hasMember(final String name) {
        return layout.memberLayouts().stream()
                .anyMatch(member -> member.name().filter(name::equals).isPresent());
    }
}
