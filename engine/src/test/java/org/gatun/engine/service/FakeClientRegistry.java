package org.gatun.engine.service;

import java.util.ArrayList;
import java.util.List;
import org.gatun.ipc.server.RequestRateLimit;

/** A fake IPC server that records the calls made to it. */
public final class FakeClientRegistry implements ClientRegistry {
    private final List<String> calls = new ArrayList<>();
    private final RequestRateLimit[] rates = new RequestRateLimit[64];

    @Override
    public void setRate(final int serviceId, final RequestRateLimit rate) {
        rates[serviceId] = rate;
    }

    @Override
    public void open(final int serviceId, final String socketName) {
        calls.add("open " + serviceId + ' ' + socketName);
    }

    @Override
    public void close(final int serviceId) {
        calls.add("close " + serviceId);
    }

    public List<String> calls() {
        return calls;
    }

    public RequestRateLimit rate(final int serviceId) {
        return rates[serviceId];
    }
}
