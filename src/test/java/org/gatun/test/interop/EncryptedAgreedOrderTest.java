package org.gatun.test.interop;

import java.util.stream.Stream;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the agreed-order tests over knet with encryption. */
@Tag("interop")
@ParameterizedClass(name = "{0}", allowZeroInvocations = true)
@MethodSource("mixes")
class EncryptedAgreedOrderTest extends AgreedOrderTest {
    static Stream<EngineMix> mixes() {
        return EngineMix.selected("GCC", "CGG", "LCL");
    }

    @Test
    @Tag("full")
    @Override
    void shouldDeliverSameSequenceWhenNetworkReordersAndDuplicates() {
        super.shouldDeliverSameSequenceWhenNetworkReordersAndDuplicates();
    }

    /** Returns a low loss rate, because a knet frame spans up to 47 packets that must all arrive. */
    @Override
    double loss() {
        return 0.002;
    }

    @Override
    ClusterSettings settings() {
        return super.settings()
                .withTransport(ClusterTransport.KNET_IPV4)
                .with(ClusterSettings.crypto("openssl", "aes256", "sha256"));
    }
}
