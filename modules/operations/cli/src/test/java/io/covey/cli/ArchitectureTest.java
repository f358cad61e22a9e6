package io.covey.cli;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaConstructorCall;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import io.covey.config.Key;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** Rules about the use of modules and libraries that Maven's scopes cannot express. */
@AnalyzeClasses(packages = "io.covey", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("gate")
class ArchitectureTest {
    private static final String[] CORE = {
        "io.covey.protocol..",
        "io.covey.routing..",
        "io.covey.bucket..",
        "io.covey.connection..",
        "io.covey.control..",
        "io.covey.exclusion..",
        "io.covey.broker.."
    };

    @ArchTest
    static final ArchRule theCoreKnowsNoLibraryOfTheOutside = noClasses()
            .that()
            .resideInAnyPackage(CORE)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.vertx..",
                    "io.netty..",
                    "com.hazelcast..",
                    "io.micrometer..",
                    "org.slf4j..",
                    "java.net..",
                    "java.nio.file..");

    @ArchTest
    static final ArchRule theCoreHasNoThreadsLocksOrFutures = noClasses()
            .that()
            .resideInAnyPackage(CORE)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.util.concurrent..")
            .orShould()
            .dependOnClassesThat()
            .belongToAnyOf(Thread.class, ThreadLocal.class);

    @ArchTest
    static final ArchRule theCoreReadsNoClockAndDrawsNothing = noClasses()
            .that()
            .resideInAnyPackage(CORE)
            .or()
            .resideInAnyPackage("io.covey.rules..", "io.covey.payload..")
            .should()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(Instant.class, "now")
            .orShould()
            .callMethod(UUID.class, "randomUUID")
            .orShould()
            .callMethod(Math.class, "random")
            .orShould()
            .dependOnClassesThat()
            .belongToAnyOf(Random.class, ThreadLocalRandom.class, Clock.class);

    @ArchTest
    static final ArchRule thePluginApiNeedsOnlyTheJdk = classes()
            .that()
            .resideInAPackage("io.covey.plugin")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("io.covey.plugin", "java..", "org.jspecify..");

    @ArchTest
    static final ArchRule vertxMqttIsKnownToTheWireOnly = noClasses()
            .that()
            .resideOutsideOfPackage("io.covey.wire..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.vertx.mqtt..", "io.netty.handler.codec.mqtt..");

    @ArchTest
    static final ArchRule rpcDoesNotDependOnHttp = noClasses()
            .that()
            .resideInAPackage("io.covey.rpc..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.vertx.core.http..", "io.vertx.ext.web..", "io.covey.management..");

    @ArchTest
    static final ArchRule hazelcastIsKnownToTheClusterOnly = noClasses()
            .that()
            .resideOutsideOfPackages("io.covey.cluster..", "io.covey.grid..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("com.hazelcast..", "io.vertx.spi.cluster..");

    /** The buckets of a node that runs alone, and their disk, are understood without Hazelcast. */
    @ArchTest
    static final ArchRule aNodeAloneNeedsNoHazelcast = noClasses()
            .that()
            .resideInAnyPackage("io.covey.local..", "io.covey.storage..")
            .should()
            .transitivelyDependOnClassesThat()
            .resideInAnyPackage("com.hazelcast..", "io.covey.cluster..", "io.covey.grid..");

    /** Only the package grid uses classes of Hazelcast that may change in any release. It lists what to check. */
    @ArchTest
    static final ArchRule hazelcastsInnerWorkingsAreKnownToTheGridOnly = noClasses()
            .that()
            .resideOutsideOfPackage("io.covey.grid..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("com.hazelcast..internal..", "com.hazelcast..impl..");

    /** These packages share a module with packages that build on them, so Maven does not limit their dependencies. */
    @ArchTest
    static final ArchRule lowerPackagesOfAModuleDoNotUseTheUpperOnes = CompositeArchRule.of(List.of(
            usesOnly("tls", "config"),
            usesOnly("storage", "protocol", "routing", "bucket"),
            usesOnly("grid", "protocol"),
            usesOnly("payload", "protocol"),
            usesOnly(
                    "access",
                    "protocol",
                    "routing",
                    "bucket",
                    "connection",
                    "config",
                    "reload",
                    "redaction",
                    "tls",
                    "outbound"),
            usesOnly("redaction"),
            usesOnly("targets", "protocol", "rules", "config", "redaction", "tls", "dns", "outbound")));

    /** A dependency on a module makes all of its packages visible. These are meant for the listed users only. */
    @ArchTest
    static final ArchRule upperPackagesOfAModuleHaveFewUsers = CompositeArchRule.of(List.of(
            isUsedOnlyBy("outbound", "access", "auth", "targets"),
            isUsedOnlyBy("local", "cluster", "server"),
            isUsedOnlyBy("grid", "cluster", "server"),
            isUsedOnlyBy("auth", "admin", "management", "pluginhost", "server", "cli"),
            isUsedOnlyBy("admin", "management", "server", "cli"),
            isUsedOnlyBy("sink", "management", "server"),
            isUsedOnlyBy("source", "management", "server")));

    @ArchTest
    static final ArchRule onlyTheServerEndsTheProcess = noClasses()
            .that()
            .resideOutsideOfPackages("io.covey.server..", "io.covey.cli..")
            .should()
            .callMethod(System.class, "exit", int.class);

    @ArchTest
    static final ArchRule onlyTheCommandLineUsesPicocli = noClasses()
            .that()
            .resideOutsideOfPackage("io.covey.cli..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("picocli..", "io.covey.cli..");

    @ArchTest
    static final ArchRule onlyEntryPointsUseTheServer = noClasses()
            .that()
            .resideOutsideOfPackages("io.covey.server..", "io.covey.cli..", "io.covey.embedded..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.covey.server..");

    /** A class that received one of these could reach all of their components, like a service locator. */
    @ArchTest
    static final ArchRule onlyTheWiringKnowsShardAndShardConnection = classes()
            .that()
            .haveNameMatching("io\\.covey\\.broker\\.(\\w+\\.)?Shard(Connection)?")
            .should()
            .onlyHaveDependentClassesThat()
            .haveNameMatching(".*\\.(Node|Shard|broker\\.session\\.\\w+)(\\$.*)?");

    /** Two swapped numbers would compile. Such settings have a builder or {@code with} methods. */
    @ArchTest
    static final ArchRule settingsAreNotBuiltFromLongListsOfNumbers = noClasses()
            .should()
            .callConstructorWhere(DescribedPredicate.describe(
                    "passes more than four numbers to another class's settings", ArchitectureTest::passesManyNumbers));

    /** A key that no code reads would be accepted and documented, but have no effect. */
    @ArchTest
    static final ArchRule everyConfigurationKeyIsRead = fields().that()
            .haveRawType(Key.class)
            .and()
            .arePublic()
            .should(ArchCondition.from(DescribedPredicate.<JavaField>describe(
                    "be read",
                    field -> field.getAccessesToSelf().stream()
                            .anyMatch(access -> access.getAccessType() == JavaFieldAccess.AccessType.GET))));

    /** ClusterManager and TrustManager are allowed, because they are named after their supertypes. */
    @ArchTest
    static final ArchRule namesSayWhatDiffers = noClasses()
            .should()
            .haveNameMatching(".*(Impl|(?<!Cluster|Trust)Manager|Helper|Utils?)")
            .orShould()
            .haveNameMatching(".*\\.I[A-Z][a-z].*");

    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching("io.covey.(**)").should().beFreeOfCycles();

    private static ArchRule usesOnly(String name, String... others) {
        return noClasses()
                .that()
                .resideInAnyPackage(packages(name))
                .should()
                .dependOnClassesThat(
                        resideInAPackage("io.covey..").and(resideOutsideOfPackages(packages(name, others))));
    }

    private static ArchRule isUsedOnlyBy(String name, String... others) {
        return noClasses()
                .that()
                .resideOutsideOfPackages(packages(name, others))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(packages(name));
    }

    private static String[] packages(String first, String... others) {
        return Stream.concat(Stream.of(first), Stream.of(others))
                .map(name -> "io.covey." + name + "..")
                .toArray(String[]::new);
    }

    private static boolean passesManyNumbers(JavaConstructorCall call) {
        String target = call.getTargetOwner().getName();
        long numbers = call.getTarget().getRawParameterTypes().stream()
                .filter(type -> type.isPrimitive() && !type.isEquivalentTo(boolean.class))
                .count();
        return numbers > 4
                && target.matches("io\\.covey\\..*(Settings|Limits).*")
                && !call.getOriginOwner().getName().startsWith(target);
    }
}
