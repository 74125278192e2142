package org.gatun.engine.transport.knet.port;

import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import org.gatun.engine.transport.DatagramBatch;
import org.gatun.engine.transport.SendResult;
import org.gatun.engine.transport.UdpEndpoint;

/** The sending side of one link's socket. Confined to the ring thread; no method blocks. */
public interface DatagramPort {
    /** Returns a destination for this port: the peer's address with the link's UDP port. */
    UdpEndpoint endpoint(InetAddress peer);

    /** Sends the first {@code length} bytes as one datagram, ahead of a back-pressured batch. */
    SendResult send(UdpEndpoint to, MemorySegment bytes, int length);

    /** Returns how many datagrams a batch for this many destinations may hold without losing any to back pressure. */
    int batchCapacity(int destinations);

    /**
     * Sends a batch: first its broadcast datagrams to each destination, then the others to their targets. Datagrams
     * that the host refuses are reported to {@link DatagramBatch#onFailure} and skipped.
     *
     * @return false if back-pressured. The batch then stays unchanged, and the next call continues where this one
     *     stopped, unless {@link #discardBatch} is called first
     */
    boolean send(DatagramBatch batch);

    /** Abandons the rest of a back-pressured batch. */
    void discardBatch();

    /** Suspends segmentation offload after a loss, because some kernels corrupt segmented datagrams. */
    void disableSegmentation();

    /** Closes the socket and abandons a back-pressured batch. */
    void close();
}
