package io.spirula.it.rules;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static io.spirula.it.rules.ForbiddenConditions.BE_PUBLIC_AND_MUTABLE;
import static io.spirula.it.rules.ForbiddenConditions.DRAW_RANDOM_NUMBERS;
import static io.spirula.it.rules.ForbiddenConditions.READ_A_CLOCK;
import static io.spirula.it.rules.ForbiddenConditions.USE_THREADS;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import io.spirula.it.support.Tier;
import io.spirula.mds.rank.Rank;
import io.spirula.rgw.storage.GatewayStorageLayer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the allowed dependencies between packages, and that protocol code performs no I/O itself. docs/ARCHITECTURE.md
 * gives the reasons.
 */
@Tag(Tier.CI)
class ArchitectureTest {
    private static final JavaClasses ALL = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages("io.spirula");

    /** The classes for protocols and state, which must not use threads, clocks, random numbers or I/O directly. */
    private static final DescribedPredicate<JavaClass> PURE = resideInAnyPackage(
                    "io.spirula.crush..",
                    "io.spirula.erasure..",
                    "io.spirula.common..",
                    "io.spirula.mon..",
                    "io.spirula.mgr..",
                    "io.spirula.osd..",
                    "io.spirula.mds..",
                    "io.spirula.librados..",
                    "io.spirula.rbd..",
                    "io.spirula.mgr.plan..",
                    "io.spirula.rgw..")
            .and(not(resideInAnyPackage(
                    "io.spirula.common.msgr.netty..",
                    "io.spirula.common.config..",
                    "io.spirula.common.admin..",
                    "io.spirula.rgw.http..",
                    "io.spirula.rgw.kafka..",
                    "io.spirula.rgw.imports..",
                    "io.spirula.common.http",
                    "io.spirula.common.http.client..",
                    "io.spirula.rgw.store.file..",
                    "io.spirula.common.daemon..",
                    "io.spirula.rgw.daemon..")))
            // The programs, and the threads and processes that only they start. The simulator runs the rest of a
            // daemon.
            .and(not(HasName.Predicates.nameMatching(
                    ".*\\.daemon\\.(\\w+Main|OsdRunner|MonMkfs|CommitThread|CrushLocationHookProcess)(\\$.*)?")))
            .and(not(HasName.Predicates.name("io.spirula.osd.device.SmartCollector")))
            // The manager's blocking clients, and the lock of a page that the threads of requests share.
            .and(not(resideInAPackage("io.spirula.mgr..client..")))
            .and(not(HasName.Predicates.nameMatching("io\\.spirula\\.mgr\\.prometheus\\.MetricsResponseCache")))
            // The driver for Vault.
            .and(not(HasName.Predicates.nameMatching("io\\.spirula\\.common\\.kms\\.Vault(Transit|TokenRenewal)")))
            // The real devices of the stores. The simulator has others.
            .and(not(resideInAPackage("io.spirula.osd.store.rocks..")))
            .and(not(HasName.Predicates.nameMatching("io\\.spirula\\.mon\\.store\\.Rocks.*")))
            // Starts a reactor for a client that was not given one, and has threads of applications wait for it.
            .and(not(HasName.Predicates.nameMatching("io\\.spirula\\.librados\\.Rados(Client|Environment)")))
            // Only reads and restores the interrupt flag of the calling thread.
            .and(not(HasName.Predicates.name("io.spirula.librados.call.Interrupts")))
            // Has no threads in the simulator.
            .and(not(HasName.Predicates.name("io.spirula.librados.call.CallbackExecutor")))
            .as("pure cores");

    @ParameterizedTest
    @CsvSource({
        "crush,   'console,common,librados,mon,mgr,osd,rgw,mds,host,tools,testing,simulator,it,erasure'",
        "erasure, 'console,common,librados,mon,mgr,osd,rgw,mds,host,tools,testing,simulator,it,crush'",
        "common,  'console,librados,mon,mgr,osd,rgw,mds,host,tools,testing,simulator,it,erasure'",
        "console, 'librados,rbd,mon,mgr,osd,rgw,mds,host,tools,testing,simulator,it,erasure'",
        "librados,'console,rbd,mon,mgr,osd,rgw,mds,host,tools,testing,simulator,it,erasure'",
        "rbd,     'console,mon,mgr,osd,rgw,mds,host,tools,testing,simulator,it,erasure'",
        "mon,     'console,librados,mgr,osd,rgw,mds,host,tools,testing,simulator,it'",
        "mgr,     'mon,osd,rgw,mds,host,tools,testing,simulator,it'",
        "osd,     'console,librados,mon,mgr,rgw,mds,host,tools,testing,simulator,it'",
        "rgw,     'mon,mgr,osd,mds,host,tools,testing,simulator,it,erasure'",
        "mds,     'console,mon,mgr,osd,rgw,host,tools,testing,simulator,it,erasure'",
        "host,    'tools,testing,simulator,it'",
        "tools,   'testing,simulator,it'",
        "testing, 'simulator,it'",
        "testing.rados, 'console,rbd,mgr,rgw,tools'",
        "simulator, 'tools,it'",
    })
    void modulesKnowOnlyWhatLiesBelowThem(String module, String strangers) {
        String[] packages = java.util.Arrays.stream(strangers.split(","))
                .map(s -> "io.spirula." + s.strip() + "..")
                .toArray(String[]::new);
        check(noClasses()
                .that()
                .resideInAPackage("io.spirula." + module + "..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(packages));
    }

    @Test
    void noPackageIsInACycle() {
        check(slices().matching("io.spirula.(**)").should().beFreeOfCycles());
    }

    @Test
    void crushAndErasureNeedNothingButTheJdk() {
        check(classes()
                .that()
                .resideInAnyPackage("io.spirula.crush..", "io.spirula.erasure..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage("io.spirula.crush..", "io.spirula.erasure..", "java..", "jdk..", "org.jspecify.."));
    }

    @Test
    void onlyTheLauncherAndTheInProcessClusterWireDaemons() {
        check(noClasses()
                .that()
                .resideOutsideOfPackages(
                        "..daemon..",
                        "io.spirula.host..",
                        "io.spirula.tools..",
                        "io.spirula.testing..",
                        "io.spirula.simulator..",
                        "io.spirula.it..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("..daemon.."));
    }

    @Test
    void onlyTheSimulatorUsesSimulatedDevices() { // The OSD's jar lacks them.
        check(noClasses()
                .that()
                .resideOutsideOfPackages("io.spirula.osd.store.simulated", "io.spirula.simulator..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.spirula.osd.store.simulated"));
    }

    @Test
    void onlyTheNetworkDriversKnowNetty() {
        check(noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.spirula.common.admin.http..",
                        "io.spirula.common.msgr.netty..",
                        "io.spirula.rgw.http..",
                        "io.spirula.common.http",
                        "io.spirula.common.http.client..",
                        "io.spirula.it.bench..") // A benchmark runs its HTTP clients on the gateway's reactors.
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.netty.."));
    }

    @Test
    void logsNeedOnlyTheFirstVersionOfSlf4j() { // Applications choose the version. Use common.env.Logs instead.
        check(noClasses().should().dependOnClassesThat().haveSimpleName("LoggingEventBuilder"));
    }

    @Test
    void thereIsOneJsonMapper() { // Use common.json.Jackson instead.
        check(noClasses()
                .that()
                .resideOutsideOfPackage("io.spirula.common.json")
                .should()
                .callConstructor(ObjectMapper.class)
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(JsonMapper.class));
    }

    @Test
    void theGatewayLoadsWithoutKafkasLibrary() {
        check(noClasses()
                .that()
                .haveNameNotMatching("io\\.spirula\\.rgw\\.kafka\\.(BlockingProducer|UnverifiedSslEngineFactory)")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.kafka.."));
    }

    @Test
    void onlyTheStoresKnowRocksDb() {
        check(noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.spirula.common.store.repair..",
                        "io.spirula.common.store.rocks..",
                        "io.spirula.mon.store..",
                        "io.spirula.osd.store..",
                        "io.spirula.rgw.store.file..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.rocksdb.."));
    }

    @Test
    void pureCoresReadNoClock() { // Use common.env.Clock instead.
        check(noClasses().that(PURE).should(READ_A_CLOCK));
    }

    @Test
    void pureCoresDrawNoRandomNumberOfTheirOwn() { // Take a RandomGenerator instead.
        check(noClasses().that(PURE).should(DRAW_RANDOM_NUMBERS));
    }

    @Test
    void pureCoresStartNoThread() { // Use a common.env.Reactor instead.
        check(noClasses().that(PURE).should(USE_THREADS));
    }

    @Test
    void theMdsHasNoPublicMutableFields() { // Its methods check the invariants.
        check(noFields()
                .that()
                .areDeclaredInClassesThat()
                .resideInAPackage("io.spirula.mds..")
                .should(BE_PUBLIC_AND_MUTABLE));
    }

    @Test
    void thePartsOfARankDoNotFindEachOtherThroughIt() { // Its constructor passes each part what it needs.
        check(noClasses()
                .that()
                .resideInAPackage("io.spirula.mds..")
                .and()
                .haveNameNotMatching(".*\\.(Rank|RankCommands|MdsDaemon)(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName(Rank.class.getName()));
    }

    @Test
    void onlyTheWiringOfAGatewayKnowsItsWholeStorageLayer() { // It passes each part what it needs.
        String ofDaemon = "GatewayStorageLayer|OpenZone|RgwMain|GatewayProvisioning|GatewayServer|S3Service|Routes";
        String ofTools = "RadosgwAdmin|AdminInvocation|S3Import";
        check(noClasses()
                .that()
                .resideOutsideOfPackages("io.spirula.simulator..", "io.spirula.testing..", "io.spirula.it..")
                .and()
                .haveNameNotMatching(".*\\.(" + ofDaemon + "|" + ofTools + ")(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName(GatewayStorageLayer.class.getName()));
    }

    @ParameterizedTest
    @CsvSource({
        "CallSeries,      rbd",
        "IoCtxRuntime,    rbd",
        "RawOperations,   rbd|rgw.store.rados|tools.rados",
        "ClientBootstrap, mgr.client|mgr.volumes.client|rgw.daemon|testing|tools",
        "ClusterAccess,   mgr.plan|rbd|rgw.daemon|rgw.migration|rgw.store.rados|testing|tools",
    })
    void eachInternalClassOfTheClientHasItsOwnUsers(String name, String users) { // Others use the public API.
        check(classes()
                .that()
                .haveFullyQualifiedName("io.spirula.librados." + name)
                .should()
                .onlyHaveDependentClassesThat()
                .haveNameMatching("io.spirula.(librados|simulator|it|" + users + ")\\..*"));
    }

    /** Fails also if a rule selects no class, for example because a package has been renamed. */
    private static void check(ArchRule rule) {
        rule.check(ALL);
    }
}
