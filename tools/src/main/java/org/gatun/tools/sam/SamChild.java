package org.gatun.tools.sam;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.gatun.ipc.message.SamMessages;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.ProcessSyscalls;

/** A supervised child process, which inherits the supervisor's standard streams. Thread-safe. */
record SamChild(Process process) {
    /** The prefix under which {@code launch.sh} saves the environment variables that it overrides. */
    private static final String SAVED_PREFIX = "GATUN_HOST_";

    /** Starts the command, passing the supervisor's socket name in its environment. */
    static SamChild start(final List<String> command, final String socketName) throws IOException {
        final ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        restoreHostVariables(builder.environment());
        builder.environment().put(SamMessages.SOCKET_VARIABLE, socketName);
        return new SamChild(builder.start());
    }

    /**
     * Restores the variables that the launcher overrode for this JVM, so that the child gets the original environment.
     */
    static void restoreHostVariables(final Map<String, String> environment) {
        for (final String name : List.copyOf(environment.keySet())) {
            if (name.startsWith(SAVED_PREFIX)) {
                final String value = environment.remove(name);
                final String original = name.substring(SAVED_PREFIX.length());
                if (value.isEmpty()) {
                    environment.remove(original);
                } else {
                    environment.put(original, value);
                }
            }
        }
    }

    /** Registers an action to run when the process exits. */
    @SuppressWarnings("FutureReturnValueIgnored") // Nothing waits for the action.
    void onExit(final Runnable action) {
        process.onExit().thenRun(action);
    }

    int pid() {
        return (int) process.pid();
    }

    /** Sends a signal, unless the process has exited. */
    void signal(final int number) {
        if (number == LinuxAbi.SIGKILL) {
            process.destroyForcibly();
        } else if (process.isAlive()) {
            ProcessSyscalls.kill(pid(), number);
        }
    }

    /** Returns the exit status of the terminated process, or 128 + the signal number if it was killed. */
    int status() {
        return process.exitValue();
    }
}
