package org.gatun.test.interop;

import java.util.stream.Stream;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the membership tests over knet with encryption. */
@Tag("interop")
@ParameterizedClass(name = "{0}", allowZeroInvocations = true)
@MethodSource("mixes")
class EncryptedMembershipTest extends MembershipTest {
    static Stream<EngineMix> mixes() {
        return EngineMix.selected("CGG");
    }

    @Override
    ClusterSettings settings() {
        return super.settings()
                .withTransport(ClusterTransport.KNET_IPV4)
                .with(ClusterSettings.crypto("openssl", "aes256", "sha256"));
    }
}
