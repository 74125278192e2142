package org.gatun.tools.check;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.gatun.engine.config.KeyConsistencyRule;
import org.gatun.tools.check.ComparableSettings.Setting;

/** Finds the differences between the configuration files of several nodes. Stateless. */
final class ConfigFileComparison {
    /** Maximum number of locations listed for a value. Further ones are only counted. */
    private static final int MAX_LOCATIONS = 3;

    private ConfigFileComparison() {}

    /** Returns one finding for each setting that differs. {@link KeyConsistencyRule} determines its severity. */
    static List<CheckFinding> compare(final List<NodeConfigFiles> files) {
        final TreeSet<String> names = new TreeSet<>();
        files.forEach(file -> names.addAll(file.settings().keySet()));
        final List<CheckFinding> findings = new ArrayList<>();
        for (final String name : names) {
            final Map<String, List<String>> locations = new LinkedHashMap<>();
            Setting any = null;
            boolean isSet = false;
            for (final NodeConfigFiles file : files) {
                final Setting setting = file.settings().get(name);
                if (setting == null && name.equals(NodeConfigFiles.KEY)) {
                    // The key is missing or not needed on that node, which is reported separately.
                    continue;
                }
                isSet |= setting != null && file.sets(setting);
                any = setting == null ? any : setting;
                locations
                        .computeIfAbsent(setting == null ? "unset" : setting.text(), text -> new ArrayList<>())
                        .add(setting == null ? file.name() : file.where(setting));
            }
            if (isSet && locations.size() > 1) {
                findings.add(difference(name, KeyConsistencyRule.of(any.key()), locations));
            }
        }
        return findings;
    }

    private static CheckFinding difference(
            final String name, final KeyConsistencyRule rule, final Map<String, List<String>> locations) {
        final String values = locations.entrySet().stream()
                .map(entry -> entry.getKey() + " in " + shown(entry.getValue()))
                .collect(Collectors.joining("; "));
        return switch (rule.agreement()) {
            case NEEDED -> CheckFinding.error(name, values + ": " + rule.whenNodesDiffer());
            case WANTED -> CheckFinding.warning(name, values + ": " + rule.whenNodesDiffer());
            case FREE -> CheckFinding.note(name, values);
        };
    }

    private static String shown(final List<String> locations) {
        final String first = locations.stream().limit(MAX_LOCATIONS).collect(Collectors.joining(", "));
        return locations.size() <= MAX_LOCATIONS
                ? first
                : first + " and " + (locations.size() - MAX_LOCATIONS) + " more";
    }
}
