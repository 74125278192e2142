package org.gatun.tools.store;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.gatun.GatunException;
import org.gatun.coordination.Store;
import org.gatun.coordination.server.DirectoryBackup;
import org.gatun.ipc.api.CsError;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.cli.ToolOutput;
import org.gatun.tools.text.Json;
import picocli.CommandLine.Command;

/** The tools that act on a store as a whole. */
final class MaintenanceTools {
    /** For an operation that may copy the store to other servers. */
    private static final Duration TRANSFER_TIMEOUT = Duration.ofMinutes(2);

    private MaintenanceTools() {}

    private static void printAvailable(final ClientTool tool, final Store store) {
        final long revision = store.admin().usage().revision();
        tool.print(
                new Json().put("revision", revision),
                "store " + tool.storeName + " is available at revision " + revision);
    }

    @Command(
            description = {
                "Creates an empty store, unless it exists.",
                "All its servers must be running. They never create it by themselves, because a first start looks like the loss of all their directories."
            })
    static final class Create extends ClientTool {
        @Override
        void call(final Store store) {
            store.admin().create();
            printAvailable(this, store);
        }
    }

    @Command(
            description = {
                "Continues a lost store from the most recent copy that a server has.",
                "All voters must run a server. If hosts are gone for good, see \"backup --directory\".",
                "The last writes may be missing, so its clients fail and must be restarted. Does nothing if the store is intact."
            })
    static final class Recover extends ClientTool {
        Recover() {
            super(TRANSFER_TIMEOUT);
        }

        @Override
        void call(final Store store) {
            store.admin().recover();
            printAvailable(this, store);
        }
    }

    @Command(
            description = {
                "Writes the keys of one revision to a file.",
                "Writes continue meanwhile. Sessions and locks are left out.",
                "With --directory, it reads the copy of a stopped server instead, which may lack the last writes. That needs neither an engine nor a majority."
            })
    static final class Backup extends ClientTool {
        private interface Source {
            long writeTo(Path file) throws IOException;
        }

        private Path file;
        private Path directory;

        @Override
        protected void declare(final OptionTable options) {
            super.declare(options);
            options.operand("<file>", "The file, which is replaced atomically.", text -> file = Path.of(text));
            options.value(
                    "--directory",
                    "<directory>",
                    "The directory of a stopped server, which is only read.",
                    text -> directory = Path.of(text));
        }

        @Override
        void perform() throws InterruptedException {
            // The backup is renamed to the file, which would replace /dev/null or the link /dev/stdout.
            if (file.toString().equals("-")
                    || Files.isSymbolicLink(file)
                    || (Files.exists(file) && !Files.isRegularFile(file))) {
                throw failure(1, "cannot replace " + file + ": not a regular file");
            }
            if (directory == null) {
                super.perform();
                return;
            }
            final DirectoryBackup copy;
            try {
                copy = new DirectoryBackup(directory, storeName);
            } catch (final IOException e) {
                throw failure(1, "cannot read " + directory + ": " + ToolFailure.reason(e));
            }
            write(copy::writeTo);
        }

        @Override
        void call(final Store store) {
            write(store.admin()::backup);
        }

        private void write(final Source source) {
            try {
                final long revision = source.writeTo(file);
                print(new Json().put("revision", revision), "wrote revision " + revision + " to " + file);
            } catch (final IOException e) {
                throw failure(1, "cannot write " + file + ": " + ToolFailure.reason(e));
            }
        }
    }

    @Command(
            description = {
                "Replaces a store that is lost or not created with a backup.",
                "All its servers must be running. Its clients fail and must be restarted. An intact store is never replaced."
            })
    static final class Restore extends ClientTool {
        private Path file;

        Restore() {
            super(TRANSFER_TIMEOUT);
        }

        @Override
        protected void declare(final OptionTable options) {
            super.declare(options);
            options.operand("<file>", "The backup.", text -> file = Path.of(text));
        }

        @Override
        void call(final Store store) {
            try {
                store.admin().restore(file);
            } catch (final EOFException e) {
                throw failure(1, "cannot read the backup " + file + ": it is truncated");
            } catch (final IOException e) {
                throw failure(1, "cannot read the backup " + file + ": " + ToolFailure.reason(e));
            }
            printAvailable(this, store);
        }
    }

    @Command(
            description = {
                "Shows or replaces the nodes of whose servers a majority is needed.",
                "Start the server of a new voter before, and stop that of a former one afterwards."
            })
    static final class Voters extends ClientTool {
        private static final long MAX_NODE_ID = 0xffff_ffffL;

        private final Set<Integer> voters = new TreeSet<>(Integer::compareUnsigned);

        @Override
        protected void declare(final OptionTable options) {
            super.declare(options);
            options.operands(
                    "<node>",
                    OptionTable.UNLIMITED,
                    "The node ids of all voters after the change.",
                    text -> voters.add((int) number(text, 1, MAX_NODE_ID, name() + ": not a node id: " + text)));
        }

        private void change(final Store store) {
            try {
                store.admin().changeVoters(voters);
            } catch (final GatunException e) {
                if (e.error() != CsError.TIMEOUT) {
                    throw e;
                }
                throw failure(EXIT_TIMEOUT, "timed out: each new voter needs a server that has caught up");
            }
        }

        @Override
        void call(final Store store) throws InterruptedException {
            // Fails with the cause if the store is unavailable, in which case the reports may be outdated.
            store.admin().usage();
            if (voters.isEmpty()) {
                voters.addAll(StoreStatusTool.voters(store.admin().servers()));
            } else {
                change(store);
            }
            print(
                    new Json().put("voters", voters),
                    voters.stream().map(ToolOutput::unsigned).collect(Collectors.joining(" ")));
        }
    }
}
