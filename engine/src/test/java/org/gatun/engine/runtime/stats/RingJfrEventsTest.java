package org.gatun.engine.runtime.stats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.config.model.TotemParametersBuilder;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.srp.state.RingState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RingJfrEventsTest {
    @TempDir
    Path directory;

    @Test
    void shouldEmitJfrEventsForLoggedRingEvents() throws IOException {
        final TotemParameters parameters = new TotemParametersBuilder(2).build(7);
        final RingEventLogger log = new RingEventLogger(() -> parameters, new MembershipHistory(), () -> {});
        final Path file = directory.resolve("ring.jfr");
        try (Recording recording = new Recording()) {
            recording.start();
            log.tokenLost(RingState.OPERATIONAL);
            log.retransmitList(new int[] {5, 6, 0}, 2);
            log.membershipFormed(new RingId(7, 12), new int[] {7, 8}, new int[] {8}, new int[0], new int[0]);
            RingJfrEvents.enginePaused(900, "Why.");
            recording.stop();
            recording.dump(file);
        }
        final List<RecordedEvent> events = RecordingFile.readAllEvents(file).stream()
                .filter(event -> event.getEventType().getName().startsWith("org.gatun."))
                .toList();
        assertEquals(
                List.of("Token Lost", "Messages Missing", "Membership Changed", "Engine Paused"),
                events.stream().map(event -> event.getEventType().getLabel()).toList());
        assertEquals(Duration.ofMillis(parameters.token()), events.get(0).getDuration("timeout"));
        assertEquals(2, events.get(1).getInt("count"));
        assertEquals(7, events.get(2).getLong("node"));
        assertEquals("7 8", events.get(2).getString("members"));
        assertEquals("8", events.get(2).getString("joined"));
        assertEquals("Why.", events.get(3).getString("cause"));
    }
}
