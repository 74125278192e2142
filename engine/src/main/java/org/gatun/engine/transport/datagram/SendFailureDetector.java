package org.gatun.engine.transport.datagram;

import java.util.function.LongSupplier;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.log.Loggers;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Errno;
import org.slf4j.Logger;

/**
 * Reports the destinations for which the kernel has refused every datagram for two seconds. It judges each by itself,
 * because datagrams for a host that is switched off wait for address resolution, and count as sent even on a hung card.
 *
 * <p>Confined to the ring thread. Allocates once in two seconds per failing destination.
 */
public final class SendFailureDetector {
    private static final Logger LOG = Loggers.get("TOTEM");
    private static final long MIN_DURATION_NS = 2_000_000_000L;
    /** Sends may be seconds apart, so fewer refusals may be chance. */
    private static final int MIN_REFUSALS = 3;
    /** How long a failure is reported. A destination is logged again only after a break of this length. */
    private static final long RETENTION_NS = 30_000_000_000L;
    /** How long it is reported after a successful send, which even a hung card allows during address resolution. */
    private static final long RETENTION_AFTER_SEND_NS = 5_000_000_000L;

    private record Failure(SocketEndpoint to, String text, long atNs) {}

    private final LongSupplier clock;
    private Failure latest;

    /** Creates a detector that reads nanoseconds from the clock, but only for a refused datagram. */
    public SendFailureDetector(final LongSupplier clock) {
        this.clock = clock;
    }

    /** Records the result of a send call, which is a count or -errno. */
    public void onResult(final SocketEndpoint to, final long result) {
        if (result >= 0) {
            to.refusals = 0;
        } else if (result != -LinuxAbi.EMSGSIZE) {
            final long nowNs = clock.getAsLong();
            to.refusedSinceNs = to.refusals++ == 0 ? nowNs : to.refusedSinceNs;
            if (to.refusals >= MIN_REFUSALS && nowNs - to.refusedSinceNs >= MIN_DURATION_NS) {
                to.refusedSinceNs = nowNs;
                report(to, cause(result), nowNs);
            }
        }
    }

    private void report(final SocketEndpoint to, final String cause, final long nowNs) {
        final String address = IpAddressFormatter.of(to.address().getAddress());
        if (nowNs >= to.quietUntilNs) {
            LOG.warn("This host cannot send to {}: {}", address, cause);
        }
        to.quietUntilNs = nowNs + RETENTION_NS;
        latest = new Failure(to, address + ": " + cause, nowNs);
    }

    private static String cause(final long result) {
        final String advice = switch (UdpSockets.resultOf(result)) {
            case BACK_PRESSURED -> "The transmit queue stays full: check the network card and its driver";
            case BLOCKED -> "Check this host's firewall";
            default -> "Check this host's interfaces, addresses and routes";
        };
        return Errno.describe("send", result) + ". " + advice;
    }

    /** Returns the address and the cause of the latest failure, or an empty string if there is no recent one. */
    public String describe() {
        final Failure failure = latest;
        final long ageNs = failure == null ? RETENTION_NS : clock.getAsLong() - failure.atNs();
        return ageNs < RETENTION_AFTER_SEND_NS || (ageNs < RETENTION_NS && failure.to().refusals > 0)
                ? failure.text()
                : "";
    }
}
