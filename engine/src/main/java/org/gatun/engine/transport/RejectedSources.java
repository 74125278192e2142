package org.gatun.engine.transport;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.gatun.engine.config.model.IpAddressFormatter;

/**
 * The recent reasons for which a transport has dropped the datagrams of configured nodes, with their source addresses.
 * {@code gatun status} uses them to explain a missing node. Senders are not authenticated, so an entry is a diagnostic
 * hint only.
 *
 * <p>There is at most one entry per node and reason, which is renewed at most once per second. A flood therefore causes
 * neither growth nor an allocation per datagram. The ring thread records, and any thread may call {@link #format}.
 */
public final class RejectedSources {
    /** The statistic whose value is the result of {@link #format}. */
    public static final String KEY = "stats.engine.rejected_sources";

    /** How long an entry is reported. A node that tries to join sends several datagrams per token timeout. */
    static final long RETENTION_NS = 30_000_000_000L;
    /** The maximum number of entries, which keeps the text within the size limit of a cmap value. */
    static final int CAPACITY = 128;

    private static final long RENEWAL_NS = 1_000_000_000L;
    private static final Pattern ENTRY = Pattern.compile("\\b(\\d{1,10}) (WRONG_KEY|UNLISTED_ADDRESS) ([^ ,]+)");

    /** Why a datagram was dropped. */
    public enum Reason {
        /** It came from the node's address, but was protected with another key, cipher or hash, or with none. */
        WRONG_KEY,
        /** It named the node as its sender, but came from an address that the nodelist does not give for it. */
        UNLISTED_ADDRESS
    }

    /**
     * The latest rejection of a node for one reason.
     *
     * @param address the source IP address
     */
    public record Rejection(int nodeId, Reason reason, String address) {}

    private record Entry(Rejection rejection, long atNs) {
        boolean isFor(final int nodeId, final Reason reason) {
            return rejection.nodeId() == nodeId && rejection.reason() == reason;
        }
    }

    private volatile List<Entry> entries = List.of();

    private boolean isDue(final int nodeId, final Reason reason, final long nowNs) {
        final List<Entry> current = entries;
        for (int i = 0; i < current.size(); i++) {
            if (current.get(i).isFor(nodeId, reason)) {
                return nowNs - current.get(i).atNs() >= RENEWAL_NS;
            }
        }
        return current.size() < CAPACITY || nowNs - current.getFirst().atNs() >= RETENTION_NS;
    }

    /** Records the rejection of a node in the nodelist. Allocates only if an entry is added or renewed. */
    public void record(final int nodeId, final Reason reason, final UdpEndpoint source, final long nowNs) {
        if (isDue(nodeId, reason, nowNs)) {
            final String address = IpAddressFormatter.of(source.address().getAddress());
            final List<Entry> next = new ArrayList<>(entries);
            next.removeIf(entry -> entry.isFor(nodeId, reason) || nowNs - entry.atNs() >= RETENTION_NS);
            next.add(new Entry(new Rejection(nodeId, reason, address), nowNs));
            entries = next;
        }
    }

    /** Returns the recent rejections as text, such as {@code 2 WRONG_KEY 10.0.0.2, 3 UNLISTED_ADDRESS 10.0.1.3}. */
    public String format(final long nowNs) {
        return entries.stream()
                .filter(entry -> nowNs - entry.atNs() < RETENTION_NS)
                .map(Entry::rejection)
                .map(one -> Integer.toUnsignedString(one.nodeId()) + ' ' + one.reason() + ' ' + one.address())
                .collect(Collectors.joining(", "));
    }

    /** Parses the result of {@link #format}, and skips entries with an unknown reason. */
    public static List<Rejection> parse(final String text) {
        return ENTRY.matcher(text)
                .results()
                .map(found -> new Rejection(
                        (int) Long.parseLong(found.group(1)), Reason.valueOf(found.group(2)), found.group(3)))
                .toList();
    }
}
