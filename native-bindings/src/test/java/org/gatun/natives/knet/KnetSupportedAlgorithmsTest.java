package org.gatun.natives.knet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the models of the installed libknet. Debian's build includes all of them. */
@Tag("interop")
class KnetSupportedAlgorithmsTest {
    @Test
    void shouldListCryptoModels() {
        assertEquals(
                List.of("nss", "openssl"),
                KnetSupportedAlgorithms.crypto().stream().sorted().toList());
    }

    @Test
    void shouldListCompressionModels() {
        assertTrue(
                KnetSupportedAlgorithms.compression().containsAll(List.of("zlib", "lz4", "lzma", "bzip2", "zstd")),
                () -> "" + KnetSupportedAlgorithms.compression());
    }
}
