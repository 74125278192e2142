package org.gatun.test.engines;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TestPrerequisite;

/**
 * Builds the project's C test programs against the C client libraries. Those in {@code src/test/c} are built once per
 * JVM.
 */
public final class CPrograms {
    private static Path apiDriver;
    private static Path cpgRecorder;
    private static Path crowd;
    private static Path garbage;
    private static Path hostile;
    private static Path ipcAbuse;
    private static Path netSwitch;
    private static Path quorumWriter;
    private static Path voteDevice;

    private CPrograms() {}

    /** Returns the API driver built from {@code api/}, linked with all client libraries. */
    public static synchronized Path apiDriver() {
        if (apiDriver == null) {
            TestPrerequisite.require(
                    TestPrerequisite.C_COMPILER,
                    TestPrerequisite.LIBCFG,
                    TestPrerequisite.LIBCMAP,
                    TestPrerequisite.LIBCPG,
                    TestPrerequisite.LIBQUORUM,
                    TestPrerequisite.LIBSAM,
                    TestPrerequisite.LIBVOTEQUORUM);
            final List<Path> sources = Stream.of("main", "cfg", "cmap", "cpg", "quorum", "sam", "votequorum")
                    .map(name -> CheckoutPaths.cSources().resolve("api/" + name + ".c"))
                    .toList();
            apiDriver = build("apidriver", sources, "-lcfg", "-lcmap", "-lcpg", "-lquorum", "-lsam", "-lvotequorum");
        }
        return apiDriver;
    }

    /** Returns the load client built from {@code cpgrecorder.c}. */
    public static synchronized Path cpgRecorder() {
        if (cpgRecorder == null) {
            TestPrerequisite.require(TestPrerequisite.C_COMPILER, TestPrerequisite.LIBCPG, TestPrerequisite.LIBQUORUM);
            cpgRecorder = build("cpgrecorder", "-lcpg", "-lquorum", "-lpthread");
        }
        return cpgRecorder;
    }

    static synchronized Path crowd() {
        if (crowd == null) {
            TestPrerequisite.require(
                    TestPrerequisite.C_COMPILER,
                    TestPrerequisite.LIBCFG,
                    TestPrerequisite.LIBCMAP,
                    TestPrerequisite.LIBCPG,
                    TestPrerequisite.LIBQUORUM,
                    TestPrerequisite.LIBVOTEQUORUM);
            crowd = build("crowd", "-lcfg", "-lcmap", "-lcpg", "-lquorum", "-lvotequorum");
        }
        return crowd;
    }

    static synchronized Path garbage() {
        if (garbage == null) {
            TestPrerequisite.require(TestPrerequisite.C_COMPILER);
            garbage = build("garbage");
        }
        return garbage;
    }

    /** Returns the misbehaving IPC client built from {@code ipcabuse.c}. */
    public static synchronized Path ipcAbuse() {
        if (ipcAbuse == null) {
            TestPrerequisite.require(TestPrerequisite.C_COMPILER, TestPrerequisite.LIBCPG, TestPrerequisite.LIBQUORUM);
            ipcAbuse = build("ipcabuse", "-lcpg", "-lquorum");
        }
        return ipcAbuse;
    }

    static synchronized Path hostile() {
        if (hostile == null) {
            TestPrerequisite.require(TestPrerequisite.C_COMPILER, TestPrerequisite.LIBCPG);
            hostile = build("hostile", "-lcpg");
        }
        return hostile;
    }

    /** Returns the switch built from {@code netswitch.c}. */
    public static synchronized Path netSwitch() {
        if (netSwitch == null) {
            TestPrerequisite.require(TestPrerequisite.C_COMPILER);
            netSwitch = build("netswitch");
        }
        return netSwitch;
    }

    static synchronized Path quorumWriter() {
        if (quorumWriter == null) {
            TestPrerequisite.require(TestPrerequisite.C_COMPILER, TestPrerequisite.LIBCPG, TestPrerequisite.LIBQUORUM);
            quorumWriter = build("quorumwriter", "-lcpg", "-lquorum");
        }
        return quorumWriter;
    }

    /** Returns the quorum device built from {@code votedevice.c}. */
    public static synchronized Path voteDevice() {
        if (voteDevice == null) {
            TestPrerequisite.require(TestPrerequisite.C_COMPILER, TestPrerequisite.LIBVOTEQUORUM);
            voteDevice = build("votedevice", "-lvotequorum");
        }
        return voteDevice;
    }

    /** Builds {@code source} against libcpg and returns the path of the program. */
    public static Path buildLibcpgProgram(final Path source) {
        TestPrerequisite.require(TestPrerequisite.C_COMPILER, TestPrerequisite.LIBCPG);
        return build(source, "-lcpg", "-lm");
    }

    private static Path build(final String name, final String... libraries) {
        return build(CheckoutPaths.cSources().resolve(name + ".c"), libraries);
    }

    private static Path build(final Path source, final String... libraries) {
        return build(source.getFileName().toString().replaceFirst("[.]c$", ""), List.of(source), libraries);
    }

    private static Path build(final String name, final List<Path> sources, final String... libraries) {
        final Path program = CheckoutPaths.work("c").resolve(name);
        // Another JVM may be running the program, so it is replaced atomically.
        final Path output =
                program.resolveSibling(name + "." + ProcessHandle.current().pid());
        final List<String> command = new ArrayList<>(
                List.of("gcc", "-O2", "-Wall", "-Wextra", "-Wno-unused-parameter", "-Werror", "-o", output.toString()));
        sources.forEach(source -> command.add(source.toString()));
        command.addAll(List.of(libraries));
        CommandRunner.run(command, "").orThrow();
        CommandRunner.run("mv", output.toString(), program.toString()).orThrow();
        return program;
    }
}
