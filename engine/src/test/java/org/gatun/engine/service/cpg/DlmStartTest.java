package org.gatun.engine.service.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.gatun.engine.service.TestNode;
import org.gatun.engine.service.TestRing;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DlmStartTest {
    /** dlm_controld counts the terminator in the name of its group. */
    @ParameterizedTest
    @ValueSource(strings = {"dlm:controld\0", "dlm:controld"})
    void shouldRefuseOnlyDlmDuringAnIncompleteAddressChange(final String group) {
        final TestRing ring = new TestRing();
        final TestNode node = new TestNode(ring, 1, new CpgService());
        ring.install(1);
        ring.run();
        final CpgClient dlm = new CpgClient(node, 100);
        node.setIncompleteAddressChange("on node 1, link 0 to node 2");
        assertEquals(CsError.FAILED_OPERATION, dlm.join(group));
        assertEquals(CsError.OK, new CpgClient(node, 101).join("pacemakerd"));
        node.setIncompleteAddressChange("");
        assertEquals(CsError.OK, dlm.join(group));
    }
}
