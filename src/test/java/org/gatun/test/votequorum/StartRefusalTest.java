package org.gatun.test.votequorum;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that Gatun and C corosync both exit at startup, with the same status, when the quorum options conflict. */
@Tag("interop")
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StartRefusalTest {
    /** Corosync's exit status when a service fails to initialize. */
    private static final int SERVICE_FAILED = 20;

    private static final String DEVICE = "device {\n        model: net\n";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "two_node: 1\n    " + DEVICE + "        votes: 1\n    }",
                "last_man_standing: 1\n    " + DEVICE + "        votes: 1\n    }",
                "auto_tie_breaker: 1\n    wait_for_all: 1\n    " + DEVICE + "        votes: 1\n    }",
                "allow_downscale: 1\n    " + DEVICE + "        votes: 1\n    }",
                "auto_tie_breaker: 1\n    last_man_standing: 1",
                "expected_votes: 4\n    " + DEVICE + "    }",
                "expected_votes: 4\n    " + DEVICE + "        votes: 3\n    }"
            })
    void shouldExitAtStartupWhenQuorumOptionsConflict(final String lines) {
        try (VoteCluster ring = new VoteCluster(new EngineMix("CGC"), "", lines)) {
            ring.start("1 2");
            for (int id = 1; id <= 2; id++) {
                final EngineUnderTest engine = ring.engine(id);
                Await.untilTrue(engine + " ends", () -> !engine.isRunning(), ring::diagnosis);
                assertEquals(SERVICE_FAILED, engine.exitStatus(), ring::diagnosis);
            }
        }
    }
}
