package org.gatun.ipc.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.gatun.natives.linux.ProcessSyscalls;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class PeerCredentialsTest {
    @Test
    void shouldProveNothingWithoutPid() {
        assertFalse(new PeerCredentials(0, 0, 0).hasExited());
    }

    @Test
    void shouldCountZombieAndReapedProcessAsExited() throws IOException, InterruptedException {
        final Process parent = new ProcessBuilder("sh", "-c", "sleep 30 & echo $!; exec cat").start();
        try {
            final PeerCredentials child =
                    new PeerCredentials(Integer.parseInt(parent.inputReader().readLine()), 0, 0);
            // The echo shows that the shell, which would wait for its child, is gone.
            parent.outputWriter().append('\n').flush();
            parent.inputReader().readLine();
            assertFalse(child.hasExited());

            ProcessHandle.of(child.pid()).orElseThrow().destroyForcibly();
            while (!child.hasExited()) {
                Thread.sleep(1);
            }
            assertEquals(0, ProcessSyscalls.kill(child.pid(), 0));
        } finally {
            parent.destroyForcibly().waitFor();
        }
        assertTrue(new PeerCredentials((int) parent.pid(), 0, 0).hasExited());
    }
}
