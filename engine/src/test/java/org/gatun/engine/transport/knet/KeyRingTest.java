package org.gatun.engine.transport.knet;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import org.gatun.engine.config.CryptoSettings;
import org.gatun.engine.transport.Sealing;
import org.gatun.engine.transport.libknet.KnetNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyRingTest {
    @TempDir
    Path directory;

    private int made;
    private final CryptoLibrary library = new CryptoLibrary() {
        private final CryptoLibrary java = new JavaCrypto(null);

        @Override
        public BlockCipher cipher(final boolean encrypts, final byte[] key) throws GeneralSecurityException {
            made++;
            return java.cipher(encrypts, key);
        }

        @Override
        public Mac hash(final String name, final byte[] key) throws GeneralSecurityException {
            made++;
            return java.hash(name, key);
        }
    };

    private CryptoSettings settings(final String totem) {
        return KnetNode.settings(directory, 1, 2, 5405, totem).knet().crypto();
    }

    /** The first use of a crypto provider may block on disk I/O, which the ring thread must never do. */
    @Test
    void shouldAskTheLibraryForNothingWhenSettingsWerePrepared() throws GeneralSecurityException {
        final KeyRing sealing = new KeyRing(new FakeNetwork().ports(1, library), settings(""));
        sealing.prepare(settings(KnetNode.SEALED));
        assertEquals(3, made);
        assertEquals(Sealing.Load.LOADED, sealing.load(settings(KnetNode.SEALED)));
        sealing.activate();
        sealing.prepare(settings(KnetNode.SEALED));
        assertEquals(Sealing.Load.SAME, sealing.load(settings(KnetNode.SEALED)));
        assertEquals(3, made);

        sealing.prepare(settings(""));
        assertEquals(Sealing.Load.LOADED, sealing.load(settings(KnetNode.SEALED.replace("aes256", "aes128"))));
        assertEquals(6, made);
    }
}
