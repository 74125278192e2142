package org.gatun.engine.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.gatun.engine.config.ConfigSectionDoc.Key;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.TotemNumericOption;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.parser.KeyTypes;
import org.junit.jupiter.api.Test;

/** Checks that the key documentation in {@code keys.txt} matches the engine. */
class ConfigSectionDocTest {
    private final Map<String, Key> keys = new TreeMap<>();

    ConfigSectionDocTest() {
        for (final ConfigSectionDoc section : ConfigSectionDoc.all()) {
            section.keys().forEach(key -> keys.put(section.name() + '.' + key.name(), key));
        }
    }

    @Test
    void shouldDocumentTotemNumbersWithTheirDefaults() {
        for (final TotemNumericOption number : TotemNumericOption.values()) {
            final String name = "totem." + number.key;
            final long defaultValue = number.readFrom(new ConfigMap());
            // 0 means a derived default, unless the documented default is 0 itself.
            final String described = keys.get(name).defaultValue();
            if (defaultValue != 0 || described.equals("0")) {
                assertEquals(Long.toString(defaultValue), described, name);
            }
        }
    }

    @Test
    void shouldDocumentAllowedValues() {
        final List<String> closed = keys.keySet().stream()
                .filter(name -> KeyTypes.allowedValues(name) != null)
                .toList();
        assertFalse(closed.isEmpty());
        for (final String name : closed) {
            assertEquals(
                    String.join(", ", KeyTypes.allowedValues(name)),
                    keys.get(name).values(),
                    name);
        }
    }

    @Test
    void shouldDocumentGatunKeys() {
        assertEquals(
                GatunSettings.keys().stream().sorted().toList(),
                keys.keySet().stream().filter(name -> name.startsWith("gatun.")).toList());
    }

    @Test
    void shouldDocumentEveryNumericKey() {
        final String all = keys.values().stream().map(Key::description).collect(Collectors.joining(" "));
        for (final String path : KeyTypes.paths()) {
            final String name = path.substring(path.lastIndexOf('.') + 1);
            assertFalse(!keys.containsKey(path) && !all.contains('`' + name + '`'), path);
        }
    }

    @Test
    void shouldRecognizeFullyQualifiedKeys() {
        final List<ConfigSectionDoc> all = ConfigSectionDoc.all();
        for (final String key : List.of(
                "totem.interface.3.mcastport",
                "nodelist.node.0.ring2_addr",
                "totem.token",
                "logging.logger_subsys.CPG.debug",
                "resources.system.load_15min.max",
                "totem.rrp_token_expired_timeout",
                "uidgid.config.uid.1000",
                "quorum.device.net.host")) {
            assertTrue(ConfigSectionDoc.isListed(all, key), key);
        }
        for (final String key : List.of("totem.tokn", "nodelist.node.0.token", "tokens.token")) {
            assertFalse(ConfigSectionDoc.isListed(all, key), key);
        }
    }
}
