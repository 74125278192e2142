package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.gatun.natives.abi.LinuxAbi;
import org.junit.jupiter.api.Test;

class SyslogTest {
    private static final int STDERR = 2;

    @Test
    void shouldNotInterpretFormatSpecifiersInMessage() {
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment pipe = arena.allocate(8, 4);
            assertEquals(0, FileSyscalls.pipe2(pipe, LinuxAbi.O_NONBLOCK));
            final int saved = FixtureSyscalls.dup(STDERR);
            assertEquals(STDERR, FixtureSyscalls.dup2(pipe.get(ValueLayout.JAVA_INT, 4), STDERR));
            try {
                Syslog.openlog("gatun-test", LinuxAbi.LOG_PERROR, LinuxAbi.LOG_USER);
                Syslog.syslog(LinuxAbi.LOG_DEBUG, "100%s %n sure");
                FixtureSyscalls.closelog();
            } finally {
                FixtureSyscalls.dup2(saved, STDERR);
                FileSyscalls.close(saved);
            }
            final MemorySegment text = arena.allocate(4096);
            assertTrue(FileSyscalls.read(pipe.get(ValueLayout.JAVA_INT, 0), text, 0, 4095) > 0);
            assertTrue(text.getString(0).contains("gatun-test: 100%s %n sure"), text.getString(0));
            FileSyscalls.close(pipe.get(ValueLayout.JAVA_INT, 0));
            FileSyscalls.close(pipe.get(ValueLayout.JAVA_INT, 4));
        }
    }
}
