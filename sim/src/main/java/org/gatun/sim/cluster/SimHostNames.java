package org.gatun.sim.cluster;

import java.net.InetAddress;
import java.util.List;
import org.gatun.engine.config.HostResolver;
import org.gatun.sim.plan.ClusterPlan;

/** The name and address of a simulated host, by which its engine finds itself in the nodelist. Immutable. */
record SimHostNames(int nodeId) implements HostResolver {
    @Override
    public String nodeName() {
        return "node" + nodeId;
    }

    @Override
    public List<InetAddress> interfaceAddresses() {
        return List.of(ClusterPlan.address(nodeId, 0));
    }

    @Override
    public List<InetAddress> resolve(final String name) {
        return List.of(InetAddress.ofLiteral(name));
    }

    @Override
    public String nameOf(final InetAddress address) {
        return null;
    }
}
