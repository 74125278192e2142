package org.gatun.engine.transport.libknet;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.gatun.engine.config.model.TotemSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Verifies that 1000 starts and stops in one process leak no libknet threads, file descriptors or memory. */
@Tag("full")
@Timeout(900)
class KnetLeakTest {
    private static final int PORT = 25_405;
    private static final int CONCURRENCY = 20;
    private static final int WARMUP_RUNS = 200;
    private static final int TOTAL_RUNS = 1000;
    /** Tolerance for threads that the JVM starts by itself. A leaked handle would add seven. */
    private static final int JVM_THREAD_TOLERANCE = 7;
    /** Tolerance for the JVM's own memory growth, in KiB. A leaked handle would add 33 MiB. */
    private static final long GROWTH_KIB_MAX = 16 * 1024;
    /** The number of fields in {@code struct mallinfo2}. The next two constants are field indexes. */
    private static final int MALLINFO_FIELDS = 10;

    private static final int MAPPED = 4;
    private static final int IN_USE = 7;

    @TempDir
    Path directory;

    @Test
    void shouldNotLeakThreadsDescriptorsOrMemory() throws Exception {
        final List<TotemSettings> settings = new ArrayList<>();
        for (int id = 1; id <= CONCURRENCY; id++) {
            settings.add(KnetNode.settings(
                    directory,
                    id,
                    CONCURRENCY,
                    PORT,
                    "crypto_cipher: aes256\ncrypto_hash: sha256\nkey: " + "0123456789abcdef".repeat(10)));
        }
        startAndStop(settings, WARMUP_RUNS);
        final long threads = count("task");
        final long descriptors = count("fd");
        final long memory = allocatedKib();
        startAndStop(settings, TOTAL_RUNS - WARMUP_RUNS);
        assertTrue(
                count("fd") <= descriptors, () -> "descriptors before, and now: " + descriptors + ", " + count("fd"));
        // A native thread briefly outlives its terminated Java thread.
        KnetNode.await(() -> count("task") < threads + JVM_THREAD_TOLERANCE);
        final long growth = allocatedKib() - memory;
        assertTrue(growth < GROWTH_KIB_MAX, () -> "allocated KiB before, and growth: " + memory + ", " + growth);
    }

    private static void startAndStop(final List<TotemSettings> settings, final int times) throws Exception {
        try (ExecutorService threads = Executors.newFixedThreadPool(CONCURRENCY)) {
            final List<Future<?>> runs = new ArrayList<>();
            for (final TotemSettings node : settings) {
                runs.add(threads.submit(() -> {
                    for (int i = 0; i < times / CONCURRENCY; i++) {
                        try (KnetNode started = new KnetNode(node)) {
                            KnetNode.await(() -> !started.reports.isEmpty(), started);
                        }
                    }
                }));
            }
            for (final Future<?> run : runs) {
                run.get();
            }
        }
    }

    private static long count(final String what) {
        try (Stream<Path> entries = Files.list(Path.of("/proc/self", what))) {
            return entries.count();
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the allocated native memory in KiB. Excludes malloc's free lists, which fluctuate by 100 MiB. */
    @SuppressWarnings("restricted")
    private static long allocatedKib() {
        // Frees the segments of automatic arenas.
        System.gc();
        final Linker linker = Linker.nativeLinker();
        final MethodHandle mallinfo = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("mallinfo2"),
                FunctionDescriptor.of(MemoryLayout.structLayout(
                        MemoryLayout.sequenceLayout(MALLINFO_FIELDS, ValueLayout.JAVA_LONG))));
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment info = (MemorySegment) mallinfo.invokeExact((SegmentAllocator) arena);
            return (info.getAtIndex(ValueLayout.JAVA_LONG, MAPPED) + info.getAtIndex(ValueLayout.JAVA_LONG, IN_USE))
                    / 1024;
        } catch (final Throwable t) {
            throw new AssertionError(t);
        }
    }
}
