package org.gatun.engine.config;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.parser.ConfigurationException;

/**
 * Rejects link changes that a reload cannot apply. Such a link must be removed by one reload and added back by another.
 */
final class LinkChangeValidator {
    private LinkChangeValidator() {}

    /**
     * Compares the current settings with the new ones.
     *
     * @throws ConfigurationException if a change cannot be applied
     */
    static void check(final TotemSettings before, final TotemSettings after) throws ConfigurationException {
        final List<String> problems = new ArrayList<>();
        for (final LinkSettings old : before.links()) {
            for (final LinkSettings link : after.links()) {
                if (link.link() == old.link() && link.knetSctp() != old.knetSctp()) {
                    problems.add("New config has different knet transport for link " + old.link() + '.');
                }
            }
        }
        for (final NodeEntry old : before.nodes()) {
            for (final NodeEntry node : after.nodes()) {
                if (node.nodeId() == old.nodeId()) {
                    compareAddresses(old, node, problems);
                }
            }
        }
        if (after.links().stream().noneMatch(link -> link.bindAddress() != null)) {
            problems.add("New config has no address for this node.");
        }
        if (!problems.isEmpty()) {
            final String others = problems.size() == 1 ? "" : " (and " + (problems.size() - 1) + " more)";
            throw new ConfigurationException(problems.getFirst() + others
                            + " Nothing was changed. Remove the link with one reload and add it again with a second one,"
                            + " while another link carries the ring");
        }
    }

    private static void compareAddresses(final NodeEntry before, final NodeEntry after, final List<String> problems) {
        for (int link = 0; link < before.addresses().size(); link++) {
            final InetAddress old = before.addresses().get(link);
            final InetAddress now = after.addresses().get(link);
            if (old != null && now != null && !old.equals(now)) {
                problems.add("New config has different address for link " + link + ": it would change from "
                        + IpAddressFormatter.of(old) + " to "
                        + IpAddressFormatter.of(now) + '.');
            }
        }
    }
}
