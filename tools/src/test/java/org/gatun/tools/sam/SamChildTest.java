package org.gatun.tools.sam;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SamChildTest {
    @Test
    void shouldRestoreVariablesSavedByLauncher() {
        final Map<String, String> environment = new HashMap<>(Map.of(
                "PATH",
                "/bin",
                "LC_ALL",
                "C.UTF-8",
                "GATUN_HOST_LC_ALL",
                "",
                "GATUN_HOST_JAVA_TOOL_OPTIONS",
                "-Xmx1g"));
        SamChild.restoreHostVariables(environment);
        assertEquals(Map.of("PATH", "/bin", "JAVA_TOOL_OPTIONS", "-Xmx1g"), environment);
    }
}
