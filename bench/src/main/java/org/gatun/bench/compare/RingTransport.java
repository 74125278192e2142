package org.gatun.bench.compare;

import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;

/** The transport and encryption of a benchmarked ring. */
enum RingTransport {
    UDPU("udpu", ClusterSettings.DEFAULT.withTransport(ClusterTransport.UDPU_IPV4)),
    KNET("knet, not encrypted", ClusterSettings.DEFAULT.withTransport(ClusterTransport.KNET_IPV4)),
    /** Encrypted knet, as with {@code secauth: on}. */
    ENCRYPTED("knet, aes256 and sha256 by nss", KNET.settings.with(ClusterSettings.crypto("nss", "aes256", "sha256")));

    final String description;
    final ClusterSettings settings;

    RingTransport(final String description, final ClusterSettings settings) {
        this.description = description;
        this.settings = settings;
    }
}
