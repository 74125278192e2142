package org.gatun.tools.store;

import java.util.List;
import java.util.stream.Stream;
import org.gatun.coordination.Store;
import org.gatun.coordination.StoreAdmin;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.ToolOutput;
import org.gatun.tools.text.Json;
import picocli.CommandLine.Command;

/** The tools for sessions and their locks. */
final class SessionTools {
    private SessionTools() {}

    private static Json json(final StoreAdmin.Session session) {
        return new Json()
                .put("id", session.id())
                .put("node", session.process().nodeId())
                .put("pid", session.process().pid());
    }

    /** Returns a row that ends with the node, the process id and the id of a session. */
    private static List<String> row(final StoreAdmin.Session session, final String... first) {
        return Stream.concat(
                        Stream.of(first),
                        Stream.of(
                                ToolOutput.unsigned(session.process().nodeId()),
                                ToolOutput.unsigned(session.process().pid()),
                                session.id()))
                .toList();
    }

    @Command(description = "Shows the holders and waiters of all locks and elections.")
    static final class Locks extends ClientTool {
        @Override
        void call(final Store store) {
            final List<StoreAdmin.LockRequest> requests = store.admin().locks();
            final Stream<Json> objects = requests.stream()
                    .map(request -> new Json()
                            .put("lock", request.lock())
                            .put("role", role(request))
                            .put("fencing_token", request.fencingToken())
                            .put("session", json(request.session())));
            final Stream<List<String>> rows = requests.stream()
                    .map(request -> row(
                            request.session(), request.lock(), role(request), Long.toString(request.fencingToken())));
            print(
                    new Json().put("locks", objects),
                    table(List.of("LOCK", "ROLE", "TOKEN", "NODE", "PID", "SESSION"), rows));
        }

        private static String role(final StoreAdmin.LockRequest request) {
            return request.isHolder() ? "holder" : "waiter";
        }
    }

    @Command(description = "Shows the sessions and their processes.")
    static final class Sessions extends ClientTool {
        @Override
        void call(final Store store) {
            final List<StoreAdmin.Session> sessions = store.admin().sessions();
            print(
                    new Json().put("sessions", sessions.stream().map(SessionTools::json)),
                    table(List.of("NODE", "PID", "SESSION"), sessions.stream().map(SessionTools::row)));
        }
    }

    @Command(
            description = {
                "Ends a session.",
                "Its locks pass on when its process has released them or its lease has expired, so there are never two holders."
            })
    static final class Revoke extends ClientTool {
        private String session;

        @Override
        protected void declare(final OptionTable options) {
            super.declare(options);
            options.operand("<session>", "The id that the commands locks and sessions show.", text -> session = text);
        }

        @Override
        void call(final Store store) {
            if (!store.admin().revoke(session)) {
                throw failure(EXIT_NEGATIVE, "the session " + session + " does not exist");
            }
            print(new Json().put("revoked", session), "revoked " + session + "; its locks pass on within one lease");
        }
    }
}
