package org.gatun.engine.transport.knet.crypto;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Random;
import org.gatun.engine.config.model.CryptoSettings;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.transport.KeyRotation;
import org.gatun.engine.transport.libknet.KnetNode;
import org.gatun.natives.crypto.CryptoProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyRingTest {
    @TempDir
    Path directory;

    private int created;
    private final CryptoProvider provider = new CryptoProvider() {
        private final CryptoProvider java = new JcaCryptoProvider(null);

        @Override
        public Aead aead(final Direction direction, final MemorySegment key) {
            throw new UnsupportedOperationException();
        }

        @Override
        public BlockCipher cipher(final Direction direction, final MemorySegment key) throws GeneralSecurityException {
            created++;
            return java.cipher(direction, key);
        }

        @Override
        public Mac hash(final String name, final MemorySegment key) throws GeneralSecurityException {
            created++;
            return java.hash(name, key);
        }
    };

    private CryptoSettings settings(final String totem) {
        return KnetNode.settings(directory, 1, 2, 5405, totem).knet().crypto();
    }

    /** The first use of a crypto provider may block on disk I/O, which the ring thread must never do. */
    @Test
    void shouldNotCallProviderOnLoadWhenSettingsWerePrepared() throws GeneralSecurityException {
        final KeyRing keys = new KeyRing(provider, new Random(1)::nextBytes, settings(""), SessionSettings.Mode.OFF);
        keys.prepare(settings(KnetNode.ENCRYPTED));
        assertEquals(3, created);
        assertEquals(KeyRotation.LoadResult.LOADED, keys.load(settings(KnetNode.ENCRYPTED)));
        keys.activate();
        keys.prepare(settings(KnetNode.ENCRYPTED));
        assertEquals(KeyRotation.LoadResult.SAME, keys.load(settings(KnetNode.ENCRYPTED)));
        assertEquals(3, created);

        keys.prepare(settings(""));
        assertEquals(
                KeyRotation.LoadResult.LOADED, keys.load(settings(KnetNode.ENCRYPTED.replace("aes256", "aes128"))));
        assertEquals(6, created);
    }
}
