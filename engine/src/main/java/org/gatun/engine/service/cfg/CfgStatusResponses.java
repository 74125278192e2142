package org.gatun.engine.service.cfg;

import java.lang.foreign.MemorySegment;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.gatun.engine.service.MessageReader;
import org.gatun.engine.service.MessageWriter;
import org.gatun.engine.service.NodeDirectory;
import org.gatun.engine.service.ServiceContext;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CfgMessages;
import org.gatun.ipc.server.ConnectedClient;

/** Answers the cfg requests for the local node id, interfaces, node addresses and link status. Not thread-safe. */
final class CfgStatusResponses {
    private final ServiceContext context;
    private final Supplier<Set<Integer>> members;
    private final MessageWriter writer = new MessageWriter();

    CfgStatusResponses(final ServiceContext context, final Supplier<Set<Integer>> members) {
        this.context = context;
        this.members = members;
    }

    void localNodeId(final ConnectedClient client) {
        writer.begin(CfgMessages.LOCAL_GET_RESPONSE_LENGTH)
                .putInt(CfgMessages.LOCAL_GET_NODE_ID, context.localNodeId())
                .reply(client, CfgMessages.LOCAL_GET_RESPONSE, CsError.OK);
    }

    void ringStatus(final ConnectedClient client) {
        final List<NodeDirectory.Interface> interfaces = context.nodes().interfaces();
        final int count = Math.min(interfaces.size(), CfgMessages.RINGS_MAX);
        writer.begin(CfgMessages.RING_STATUS_RESPONSE_LENGTH).putInt(CfgMessages.RING_COUNT, count);
        for (int i = 0; i < count; i++) {
            final NodeDirectory.Interface ring = interfaces.get(i);
            putElement(CfgMessages.RING_NAMES, CfgMessages.RING_NAME_CAPACITY, i, ring.name());
            putElement(CfgMessages.RING_STATES, CfgMessages.RING_STATE_CAPACITY, i, ring.status());
        }
        writer.reply(client, CfgMessages.RING_STATUS_RESPONSE, CsError.OK);
    }

    private void putElement(final int array, final int capacity, final int index, final String text) {
        writer.putText(array + (long) index * capacity, capacity, text);
    }

    void nodeAddresses(final ConnectedClient client, final MessageReader request) {
        final int nodeId = request.getInt(CfgMessages.ARGUMENT);
        final List<InetAddress> addresses = context.nodes().addresses(nodeId == 0 ? context.localNodeId() : nodeId);
        final int count = Math.min(addresses.size(), CfgMessages.LINKS_MAX);
        writer.begin(CfgMessages.ADDRESSES + count * CfgMessages.ADDRESS_LENGTH);
        writer.putInt(CfgMessages.ADDRESS_COUNT, count);
        for (int i = 0; i < count; i++) {
            final MemorySegment address = MemorySegment.ofArray(addresses.get(i).getAddress());
            writer.putBytes(CfgMessages.ADDRESSES + (long) i * CfgMessages.ADDRESS_LENGTH, address);
        }
        if (count > 0) {
            final boolean isIpv4 = addresses.getFirst() instanceof Inet4Address;
            writer.putInt(CfgMessages.ADDRESS_FAMILY, isIpv4 ? CfgMessages.FAMILY_INET : CfgMessages.FAMILY_INET6);
        }
        writer.reply(client, CfgMessages.NODE_ADDRESSES_RESPONSE, count > 0 ? CsError.OK : CsError.NOT_EXIST);
    }

    void nodeStatus(final ConnectedClient client, final MessageReader request) {
        final int nodeId = request.getInt(CfgMessages.ARGUMENT);
        final boolean isSupported = request.getInt(CfgMessages.NODE_STATUS_VERSION) == CfgMessages.NODE_STATUS_V1;
        final NodeDirectory.Status status =
                isSupported ? context.nodes().status(nodeId, members.get().contains(nodeId)) : null;
        if (status == null) {
            final CsError error = isSupported ? CsError.FAILED_OPERATION : CsError.NOT_SUPPORTED;
            writer.begin(CfgMessages.NODE_STATUS_ERROR_LENGTH).reply(client, CfgMessages.NODE_STATUS_RESPONSE, error);
            return;
        }
        // The remote and external flags and the on-wire versions stay 0.
        writer.begin(CfgMessages.NODE_STATUS_RESPONSE_LENGTH)
                .putInt(CfgMessages.STATUS_VERSION, CfgMessages.NODE_STATUS_V1)
                .putInt(CfgMessages.STATUS_NODE_ID, nodeId)
                .putU8(CfgMessages.STATUS_REACHABLE, status.reachable() ? 1 : 0);
        for (final NodeDirectory.Link link : status.links()) {
            if (link.number() < CfgMessages.LINKS_MAX) {
                putLink(link);
            }
        }
        writer.reply(client, CfgMessages.NODE_STATUS_RESPONSE, CsError.OK);
    }

    private void putLink(final NodeDirectory.Link link) {
        final long at = CfgMessages.STATUS_LINKS + (long) link.number() * CfgMessages.LINK_LENGTH;
        writer.putU8(at + CfgMessages.LINK_ENABLED, link.enabled() ? 1 : 0)
                .putU8(at + CfgMessages.LINK_CONNECTED, link.connected() ? 1 : 0)
                .putU8(at + CfgMessages.LINK_DYNAMICALLY_CONNECTED, link.dynamicallyConnected() ? 1 : 0)
                .putInt(at + CfgMessages.LINK_MTU, link.mtu())
                .putText(at + CfgMessages.LINK_SOURCE, CfgMessages.LINK_ADDRESS_CAPACITY, link.source())
                .putText(at + CfgMessages.LINK_DESTINATION, CfgMessages.LINK_ADDRESS_CAPACITY, link.destination());
    }
}
