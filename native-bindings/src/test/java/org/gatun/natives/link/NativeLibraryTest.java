package org.gatun.natives.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class NativeLibraryTest {
    @Test
    void shouldNameThePackageWhenALibraryIsMissing() {
        final Error error = assertThrows(
                UnsatisfiedLinkError.class, () -> NativeLibrary.load("libnothere1", "1.25", "libnothere.so.1"));
        assertEquals(
                "the library libnothere.so.1 cannot be loaded: install version 1.25 or later of libnothere1",
                error.getMessage());
    }

    @Test
    void shouldNameThePackageWhenALibraryIsTooOld() {
        final NativeLibrary library = NativeLibrary.load("libc6", "99", "libc.so.6");
        final Error error = assertThrows(UnsatisfiedLinkError.class, () -> library.function("of_the_future"));
        assertEquals(
                "the library libc.so.6 lacks of_the_future: install version 99 or later of libc6", error.getMessage());
    }
}
