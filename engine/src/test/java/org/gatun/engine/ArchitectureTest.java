package org.gatun.engine;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.ValueLayout;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.DigestException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.util.Calendar;
import java.util.Collections;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.Timer;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.totem.srp.ordering.McastSender;
import org.gatun.engine.totem.srp.wire.OrfToken;
import org.gatun.natives.crypto.CryptoProvider;
import org.gatun.natives.memory.SegmentView;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks the engine's package dependencies, the APIs that the Totem core and the knet protocol must avoid to stay
 * deterministic, and which classes may write the ring's state.
 */
final class ArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("org.gatun.engine");
    private static final String CONFIG = "org.gatun.engine.config..";
    private static final String LOG = "org.gatun.engine.log..";
    private static final String TOTEM = "org.gatun.engine.totem..";
    private static final String TRANSPORT = "org.gatun.engine.transport..";
    private static final String KNET = "org.gatun.engine.transport.knet";
    private static final String SERVICE = "org.gatun.engine.service..";
    private static final String RUNTIME = "org.gatun.engine.runtime..";

    private static final DescribedPredicate<JavaClass> KNET_PROTOCOL =
            resideInAnyPackage(KNET + "..").and(not(resideInAnyPackage(KNET + ".host")));
    private static final DescribedPredicate<JavaClass> DETERMINISTIC =
            resideInAnyPackage(TOTEM).or(KNET_PROTOCOL);

    private static final DescribedPredicate<JavaClass> CORE_MAY_USE = resideInAnyPackage(
                    TOTEM,
                    "java.lang",
                    "java.lang.foreign",
                    "java.lang.invoke",
                    "java.lang.runtime",
                    "java.util",
                    "java.util.function",
                    "java.util.stream",
                    "java.nio",
                    "java.nio.charset")
            .or(describe("segment views", type -> type.getBaseComponentType().isEquivalentTo(SegmentView.class)))
            .or(describe("the ring's parameters", type -> type.isEquivalentTo(TotemParameters.class)))
            .or(describe(
                    "hash functions",
                    type -> type.isEquivalentTo(MessageDigest.class)
                            || type.isEquivalentTo(NoSuchAlgorithmException.class)
                            || type.isEquivalentTo(DigestException.class)))
            .or(describe(
                    "arrays of primitives",
                    type -> type.isArray() && type.getBaseComponentType().isPrimitive()))
            .or(describe("primitives", JavaClass::isPrimitive));

    private static final ArchRule CORE_IS_PURE =
            classes().that().resideInAPackage(TOTEM).should().onlyDependOnClassesThat(CORE_MAY_USE);

    private static final DescribedPredicate<JavaClass> KNET_MAY_USE = resideInAnyPackage(
                    CONFIG,
                    LOG,
                    "org.gatun.engine.totem",
                    "org.gatun.engine.transport",
                    "org.gatun.engine.transport.noise",
                    "org.slf4j",
                    "java.lang",
                    "java.lang.invoke",
                    "java.lang.runtime",
                    "java.util",
                    "java.util.function",
                    "java.util.stream",
                    "java.util.zip",
                    "io.airlift.compress..",
                    "org.tukaani.xz",
                    "javax.crypto..")
            .or(KNET_PROTOCOL)
            .or(belongToAnyOf(
                    CryptoProvider.class,
                    Arena.class,
                    MemorySegment.class,
                    SegmentView.class,
                    SegmentAllocator.class,
                    ValueLayout.class,
                    InetAddress.class,
                    Inet6Address.class,
                    InetSocketAddress.class,
                    GeneralSecurityException.class,
                    Charset.class,
                    StandardCharsets.class,
                    DigestException.class,
                    MessageDigest.class,
                    Provider.class,
                    IOException.class,
                    InputStream.class,
                    OutputStream.class,
                    ByteArrayInputStream.class,
                    ByteArrayOutputStream.class))
            .or(describe("primitives", JavaClass::isPrimitive));

    private static final ArchRule KNET_IS_PURE = classes()
            .that(KNET_PROTOCOL)
            .should()
            .onlyDependOnClassesThat(
                    describe(KNET_MAY_USE.getDescription(), type -> KNET_MAY_USE.test(type.getBaseComponentType())));

    private static final ArchRule KNET_LAYERS_IMPORT_ONE_WAY = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("host")
            .definedBy(KNET + ".host")
            .layer("protocol")
            .definedBy(KNET)
            .layer("session")
            .definedBy(KNET + ".session")
            .layer("link")
            .definedBy(KNET + ".link")
            .layer("crypto")
            .definedBy(KNET + ".crypto")
            .layer("frame")
            .definedBy(KNET + ".frame")
            .layer("port")
            .definedBy(KNET + ".port")
            .whereLayer("host")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("session")
            .mayOnlyAccessLayers("link", "crypto", "frame")
            .whereLayer("link")
            .mayOnlyAccessLayers("crypto", "frame", "port")
            .whereLayer("crypto")
            .mayOnlyAccessLayers("frame")
            .whereLayer("frame")
            .mayNotAccessAnyLayer()
            .whereLayer("port")
            .mayNotAccessAnyLayer();

    private static final ArchRule CORE_USES_NO_THREADS_OR_RANDOMNESS = noClasses()
            .that(DETERMINISTIC)
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(
                    Thread.class,
                    ThreadLocal.class,
                    Runtime.class,
                    ProcessBuilder.class,
                    UUID.class,
                    SplittableRandom.class,
                    IdentityHashMap.class,
                    WeakHashMap.class,
                    Random.class,
                    Date.class,
                    Calendar.class,
                    GregorianCalendar.class,
                    Timer.class)
            .orShould()
            .dependOnClassesThat()
            .resideInAnyPackage("java.time..", "java.util.random")
            .orShould()
            .callMethod(Math.class, "random")
            .orShould()
            .callMethod(StrictMath.class, "random")
            .orShould()
            .callMethod(Collections.class, "shuffle", List.class);

    private static final ArchRule CORE_READS_NO_CLOCK_AND_NO_ENVIRONMENT = noClasses()
            .that(DETERMINISTIC.or(resideInAnyPackage(LOG)))
            .should()
            .accessTargetWhere(describe(
                    "owner is System, except for copies of arrays",
                    (final JavaAccess<?> call) -> call.getTargetOwner().isEquivalentTo(System.class)
                            && !call.getName().equals("arraycopy")));

    private static final ArchRule CORE_HAS_DETERMINISTIC_ITERATION_ORDER = noClasses()
            .that(DETERMINISTIC)
            .should()
            .callMethodWhere(describe(
                    "owner is Set or Map and the order changes from run to run",
                    (final JavaMethodCall call) -> (call.getTargetOwner().isEquivalentTo(Set.class)
                                    || call.getTargetOwner().isEquivalentTo(Map.class))
                            && Set.of("of", "ofEntries", "copyOf").contains(call.getName())));

    private static final ArchRule EACH_FIELD_OF_THE_RING_HAS_ONE_WRITER = fields().that()
            .areNotFinal()
            .and()
            .areDeclaredInClassesThat(describe(
                    "are the ring's, but neither its counters nor contents of a frame",
                    (final JavaClass type) -> type.getPackageName().startsWith("org.gatun.engine.totem.srp")
                            && !Set.of("RingCounters", "OrfToken", "CommitToken", "JoinMessage")
                                    .contains(type.getSimpleName())))
            .should()
            .bePrivate();

    private static final ArchRule SEQ_OF_THE_TOKEN_HAS_ONE_WRITER = noClasses()
            .that()
            .doNotBelongToAnyOf(McastSender.class, OrfToken.class)
            .should()
            .setField(OrfToken.class, "seq");

    private static final ArchRule CONFIG_USES_NO_OTHER_PART = noClasses()
            .that()
            .resideInAPackage(CONFIG)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(TOTEM, TRANSPORT, SERVICE, RUNTIME);

    private static final ArchRule LOG_USES_NO_OTHER_PART = noClasses()
            .that()
            .resideInAPackage(LOG)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(CONFIG, TOTEM, TRANSPORT, SERVICE, RUNTIME);

    /** Otherwise the test kit cannot keep the line out of an application's log. */
    private static final ArchRule LOGGERS_HAVE_ONE_SOURCE = noClasses()
            .that()
            .resideOutsideOfPackages(LOG, "org.gatun.engine.runtime.daemon", "org.gatun.engine.runtime.logging")
            .should()
            .dependOnClassesThat()
            .haveNameMatching("org.slf4j.(Logger|Marker)Factory");

    private static final ArchRule TRANSPORT_KNOWS_NO_SERVICE = noClasses()
            .that()
            .resideInAPackage(TRANSPORT)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(SERVICE, RUNTIME, "org.gatun.engine.totem.srp..", "org.gatun.engine.totem.pg..");

    private static final ArchRule SERVICE_KNOWS_NO_SOCKET = noClasses()
            .that()
            .resideInAPackage(SERVICE)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(TRANSPORT, RUNTIME);

    static Stream<ArchRule> rules() {
        return Stream.of(
                CORE_IS_PURE,
                KNET_IS_PURE,
                KNET_LAYERS_IMPORT_ONE_WAY,
                CORE_USES_NO_THREADS_OR_RANDOMNESS,
                CORE_READS_NO_CLOCK_AND_NO_ENVIRONMENT,
                CORE_HAS_DETERMINISTIC_ITERATION_ORDER,
                EACH_FIELD_OF_THE_RING_HAS_ONE_WRITER,
                SEQ_OF_THE_TOKEN_HAS_ONE_WRITER,
                CONFIG_USES_NO_OTHER_PART,
                LOG_USES_NO_OTHER_PART,
                LOGGERS_HAVE_ONE_SOURCE,
                TRANSPORT_KNOWS_NO_SERVICE,
                SERVICE_KNOWS_NO_SOCKET);
    }

    @ParameterizedTest
    @MethodSource("rules")
    void shouldSatisfyArchitectureRule(final ArchRule rule) {
        rule.check(CLASSES);
    }
}
