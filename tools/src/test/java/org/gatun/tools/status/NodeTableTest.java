package org.gatun.tools.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.gatun.client.CmapValue;
import org.gatun.engine.service.MemberReport;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.observe.LinkMatrix;
import org.junit.jupiter.api.Test;

class NodeTableTest {
    /** Renders a ring in which node 3 sends no report, and node 2 has one link down and one degraded. */
    private static List<String> table(final int count, final String name, final int width) {
        return table(count, name, width, "300000:41");
    }

    @Test
    void shouldGiveNoFiguresOfALinkThatWasMeasuredInAnOutage() {
        assertEquals(
                "Link 0 from node 2 to node 1 is DEGRADED: up now, but failed its last test",
                table(3, "n", 80, "0:100").getLast());
    }

    private static List<String> table(final int count, final String name, final int width, final String degraded) {
        final EngineState state = new EngineState(
                0,
                new TreeMap<>(),
                new TreeMap<>(),
                Optional.empty(),
                /* isQuorate= */ true,
                new TreeSet<>(),
                1,
                Map.of(),
                List.of());
        for (int id = 1; id <= count; id++) {
            state.members().add(id);
            state.settings().put("nodelist.node." + id + ".nodeid", CmapValue.ofU32(id));
            state.settings().put("nodelist.node." + id + ".name", CmapValue.ofString(name + id));
            final String links = IntStream.rangeClosed(1, count)
                    .mapToObj(to -> to + ":0:UP:250:0 " + to + ":1:UP:12345:2")
                    .collect(Collectors.joining(" "));
            final String faulty = links.replace(" 3:1:UP:12345:2", " 3:1:DOWN:-1:-1")
                    .replaceFirst("^1:0:UP:250:0", "1:0:DEGRADED:" + degraded);
            state.statistics().put(MemberReport.LINKS.key(id), CmapValue.ofString(id == 2 ? faulty : links));
        }
        state.statistics().remove(MemberReport.LINKS.key(3));
        return NodeTable.of(state, new LinkMatrix(state), width).stream()
                .map(row -> row.text().stripTrailing())
                .toList();
    }

    @Test
    void shouldShowTheFiguresOfEachLinkThatIsUp() {
        assertEquals("""
            NODE  NAME  STATE    LINK     TO 1     TO 2     TO 3
               1  n1    local       0        -  0.25 0%  0.25 0%
                                    1        -  12.3 2%  12.3 2%
               2  n2    member      0 DEGRADED        -  0.25 0%
                                    1  12.3 2%        -     DOWN
               3  n3    member      0  UNKNOWN  UNKNOWN        -
                                    1  UNKNOWN  UNKNOWN        -
            Each link from row to column: round trip in ms, and ping loss
            Link 0 from node 2 to node 1 is DEGRADED: 300 ms, 41% loss""", String.join("\n", table(3, "n", 80)));
    }

    @Test
    void shouldFitThirtyTwoNodesIntoEightyColumns() {
        final List<String> lines = table(32, "hypervisor.example.com-", 80);
        assertEquals("""
                                                   11111111112222222222333
            NODE  NAME            STATE   12345678901234567890123456789012  MAX ms LOSS
               1  hypervi~.com-1  local   -...............................    12.3   2%
               2  hypervi~.com-2  member  !-o.............................     300  41%
               3  hypervi~.com-3  member  ??-?????????????????????????????""", String.join("\n", lines.subList(0, 5)));
        assertTrue(lines.stream().allMatch(line -> line.length() <= 80), lines::toString);
    }

    @Test
    void shouldShowMoreDetailInAWiderTerminal() {
        assertTrue(table(8, "n", 80).get(2).contains(" ! - o . "));
        assertTrue(table(8, "n", 110).get(3).contains(" DEGRADED        -  0.25 0% "));
    }
}
