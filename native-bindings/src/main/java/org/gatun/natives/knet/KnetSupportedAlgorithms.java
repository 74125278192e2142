package org.gatun.natives.knet;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.gatun.natives.knet.generated.LibKnet;
import org.gatun.natives.knet.generated.knet_compress_info;
import org.gatun.natives.knet.generated.knet_crypto_info;
import org.gatun.natives.link.TypedFunction;

/**
 * Lists the crypto and compression models that the installed libknet supports, in libknet's order and named as in
 * {@code corosync.conf}. Stateless and thread-safe.
 */
public final class KnetSupportedAlgorithms {
    private static final TypedFunction CRYPTO = KnetHandle.LIBRARY.withErrno("knet_get_crypto_list", LibKnet.class);
    private static final TypedFunction COMPRESSION =
            KnetHandle.LIBRARY.withErrno("knet_get_compress_list", LibKnet.class);
    /** libknet's upper limit for the number of models of either kind. */
    private static final int MODELS_MAX = 256;

    private KnetSupportedAlgorithms() {}

    /** Returns the supported values of {@code crypto_model}. */
    public static List<String> crypto() {
        return names(CRYPTO, knet_crypto_info.sizeof(), knet_crypto_info.name$offset());
    }

    /** Returns the supported values of {@code knet_compression_model}. */
    public static List<String> compression() {
        return names(COMPRESSION, knet_compress_info.sizeof(), knet_compress_info.name$offset());
    }

    @SuppressWarnings("restricted")
    private static List<String> names(final TypedFunction list, final long size, final long name) {
        final List<String> names = new ArrayList<>();
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment infos = arena.allocate(size * MODELS_MAX, Long.BYTES);
            final MemorySegment count = arena.allocate(ValueLayout.JAVA_LONG);
            if (list.result(infos, count) == 0) {
                for (int i = 0; i < count.get(ValueLayout.JAVA_LONG, 0); i++) {
                    names.add(infos.get(ValueLayout.ADDRESS, size * i + name)
                            .reinterpret(Long.MAX_VALUE)
                            .getString(0, StandardCharsets.US_ASCII));
                }
            }
        }
        return names;
    }
}
