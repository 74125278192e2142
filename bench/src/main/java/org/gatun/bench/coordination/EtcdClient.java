package org.gatun.bench.coordination;

import static org.gatun.bench.coordination.CoordinationMember.CLIENT_HOST;
import static org.gatun.bench.coordination.CoordinationMember.CLIENT_PORT;
import static org.gatun.bench.coordination.CoordinationMember.ETCD_LEASE_S;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.etcd.jetcd.support.Observers;
import java.nio.charset.StandardCharsets;

/** etcd and its lock service through jetcd. All locks of a process share one lease. */
final class EtcdClient implements CoordinationClient {
    private static final String ENDPOINT = "http://" + CLIENT_HOST + ":" + CLIENT_PORT;

    private final Client client = Client.builder().endpoints(ENDPOINT).build();
    private final ByteSequence key;
    private final long lease;

    EtcdClient(final String key) throws Exception {
        this.key = bytes(key);
        lease = client.getLeaseClient().grant(ETCD_LEASE_S).get().getID();
        client.getLeaseClient().keepAlive(lease, Observers.observer(_ -> {}));
    }

    private static ByteSequence bytes(final String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    @Override
    public void put(final byte[] value) throws Exception {
        client.getKVClient().put(key, ByteSequence.from(value)).get();
    }

    @Override
    public byte[] get() throws Exception {
        return client.getKVClient()
                .get(key)
                .get()
                .getKvs()
                .getFirst()
                .getValue()
                .getBytes();
    }

    @Override
    public Release lock(final String name) throws Exception {
        final ByteSequence held =
                client.getLockClient().lock(bytes(name), lease).get().getKey();
        return () -> client.getLockClient().unlock(held).get();
    }

    @Override
    public boolean leads() throws Exception {
        final StatusResponse status =
                client.getMaintenanceClient().statusMember(ENDPOINT).get();
        return status.getLeader() == status.getHeader().getMemberId();
    }
}
