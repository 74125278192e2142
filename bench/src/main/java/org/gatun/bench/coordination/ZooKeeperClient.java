package org.gatun.bench.coordination;

import static org.gatun.bench.coordination.CoordinationMember.CLIENT_HOST;
import static org.gatun.bench.coordination.CoordinationMember.CLIENT_PORT;

import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.FourLetterWordMain;

/** ZooKeeper through Curator, with its default timeouts. */
final class ZooKeeperClient implements CoordinationClient {
    /** Ensemble tracking is off, because it could move the client to another node's server. */
    private final CuratorFramework curator = CuratorFrameworkFactory.builder()
            .connectString(CLIENT_HOST + ":" + CLIENT_PORT)
            .retryPolicy(new ExponentialBackoffRetry(1000, 3))
            .ensembleTracker(false)
            .build();

    private final String path;

    ZooKeeperClient(final String key) throws Exception {
        path = "/" + key;
        curator.start();
        curator.blockUntilConnected();
        curator.create().orSetData().forPath(path);
    }

    @Override
    public void put(final byte[] value) throws Exception {
        curator.setData().forPath(path, value);
    }

    /** A plain read may be stale. The server answers this one after the sync, so the client need not wait for both. */
    @Override
    public byte[] get() throws Exception {
        final ZooKeeper session = curator.getZookeeperClient().getZooKeeper();
        session.sync(path, (_, _, _) -> {}, null);
        return session.getData(path, false, null);
    }

    @Override
    public Release lock(final String name) throws Exception {
        final InterProcessMutex mutex = new InterProcessMutex(curator, "/locks/" + name);
        mutex.acquire();
        return mutex::release;
    }

    @Override
    public boolean leads() throws Exception {
        return FourLetterWordMain.send4LetterWord(CLIENT_HOST, CLIENT_PORT, "srvr")
                .contains("Mode: leader");
    }
}
