package io.spirula.it.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import io.spirula.it.interop.Await;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.DiskOrder;
import io.spirula.mgr.plan.HostReport;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.testing.InProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Gives a real manager the orders for hosts and OSDs in Chromium. The test sends the reports of node2's server, which
 * stops no daemon, so that each job lasts until it is cancelled.
 */
@SystemTest
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag(Tier.Nightly.BROWSER)
class ServerConsoleTest {
    private static final String HOST = "node2";
    private static final String PAGE = "/osds/host/" + HOST;
    private static final String RUNNING = "1.0.0+1";
    private static final String FORCE = "Proceed even if clients have to wait";
    private static final int CONFLICT = 409;

    private static ManagedCluster cluster;
    private static Browser browser;
    private static ConsoleUser user;
    private static Rados server;
    private static ScheduledExecutorService reports;
    private static volatile String installed = RUNNING;
    private static volatile Map<Integer, DiskOrder.Outcome> outcomes = Map.of();

    @BeforeAll
    static void start(@TempDir Path profile) throws IOException {
        browser = Browser.start(profile, ConsoleUser.WIDTH, ConsoleUser.HEIGHT);
        user = new ConsoleUser(browser);
        cluster = ManagedCluster.start(
                InProcessCluster.builder().osds(4).poolSize(2).poolPlacementGroups(4));
        cluster.spreadOverHosts();
        cluster.rados().createPool("photos");
        for (int osd : List.of(2, 3)) {
            var uuid = ClusterAccess.latestOsdMap(cluster.rados()).osd(osd).uuid();
            ClusterCommand record = new KnownDisk(osd, uuid, HOST, "sd" + osd, "/ceph/osd/ceph-" + osd).register();
            run("{'prefix':'config-key set','key':'%s','val':'%s'}"
                    .formatted(record.arguments().get("key"), record.arguments().get("val")));
        }
        String name = HostReport.keyOf(HOST).toString();
        String key = ManagedCluster.json(run(
                        "{'prefix':'auth get-or-create-key','entity':'%s','caps':['mon','allow *','mgr','allow *'],'format':'json'}"
                                .formatted(name)))
                .path("key")
                .asText();
        server = cluster.cluster().client().name(name).key(key).connect();
        reports = Executors.newSingleThreadScheduledExecutor();
        var _ = reports.scheduleWithFixedDelay(ServerConsoleTest::report, 0, 1, TimeUnit.SECONDS);
        cluster.cluster().awaitHealthy();
        awaitDescription("\"version\":\"1.0.0\"");
        browser.go(cluster.url());
        user.logIn(ManagedCluster.ADMIN, ManagedCluster.PASSWORD);
    }

    @AfterAll
    static void stop() {
        try (var _ = cluster;
                var _ = browser;
                var _ = server;
                var _ = reports) {
            // Closes those that have started.
        }
    }

    private static String run(String command) {
        return cluster.run(command.replace('\'', '"'), "");
    }

    /** Waits until the manager no longer asks to try an order again, as it does while PGs have yet to report. */
    private static void awaitAnswer(String order, int result) {
        Await.that(order, () -> Integer.toString(toManager(order).code()), Integer.toString(result)::equals);
    }

    private static void awaitDescription(String part) {
        Await.that(part, () -> toManager("{'prefix':'orch describe'}").output().utf8(), text -> text.contains(part));
    }

    private static CommandResult toManager(String command) {
        return cluster.rados().mgrCommand(command.replace('\'', '"'), Bytes.EMPTY);
    }

    private static void report() {
        var disk = new HostReport.Device("sdx", 1L << 40, "Model", "S1", true, HostReport.Device.FREE, "", true);
        new HostReport(
                        HOST,
                        "127.0.0.1",
                        List.of(),
                        new HostReport.Release(RUNNING, installed, "1.0.0"),
                        new HostReport.Abilities(false, true, false),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>(outcomes),
                        List.of(),
                        List.of(),
                        new HostReport.Scan(0, List.of(disk), List.of()),
                        System.currentTimeMillis())
                .send(server.async());
    }

    private static void confirm(String button) {
        user.press(button);
        user.submit(button);
    }

    @Test
    @Order(1)
    void aFreeDiskIsOrderedAndTheAnswerOfTheServerAppears() {
        user.open("/osds");
        user.awaitText("1.0.0");
        user.inspect("servers");
        user.press(HOST);
        user.awaitPage(PAGE);
        user.press("Add OSD /dev/sdx");
        user.inspect("add-osd");
        user.submit("Add");
        user.awaitText("prepares /dev/sdx");
        outcomes = Map.of(1, new DiskOrder.Outcome(List.of(), List.of(), "/dev/sdx has a file system"));
        user.awaitText("/dev/sdx has a file system");
        user.inspect("server");
        user.assertNoProblems();
    }

    @Test
    @Order(2)
    void aRefusedMaintenanceShowsTheReasonAndCanBeForced() {
        run("{'prefix':'osd pool set','pool':'photos','var':'min_size','val':'2'}");
        awaitAnswer("{'prefix':'orch host maintenance enter','hostname':'node2','dry_run':true}", -Errno.EBUSY);
        user.open(PAGE);
        user.press("Enter maintenance");
        user.press("Enter maintenance");
        user.awaitText("node2 cannot enter maintenance: ");
        user.toggle(FORCE);
        user.submit("Enter maintenance");
        user.awaitText("in maintenance");
        confirm("Exit maintenance");
        user.awaitText("leaving maintenance");
        user.awaitNoText("leaving maintenance");
        run("{'prefix':'osd pool set','pool':'photos','var':'min_size','val':'1'}");
        user.assertNoProblems(CONFLICT);
    }

    @Test
    @Order(3)
    void aDrainAndARemovalAreCancelled() {
        awaitAnswer("{'prefix':'orch host drain','hostname':'node2','dry_run':true}", 0);
        user.open(PAGE);
        confirm("Drain");
        user.awaitText("osd.3 is being removed");
        confirm("Cancel drain");
        user.awaitNoText("is being removed");

        awaitAnswer("{'prefix':'orch osd rm','osd_id':['3'],'dry_run':true}", 0);
        user.open("/osds/3");
        user.press("Remove");
        user.fill("Type the name to confirm", "osd.3");
        user.submit("Remove");
        user.awaitText("osd.3 is being removed");
        user.inspect("osd-removal");
        confirm("Cancel removal");
        user.awaitNoText("is being removed");
        user.assertNoProblems();
    }

    @Test
    @Order(4)
    void anOsdRestartsAndAnUpgradePauses() {
        user.open("/osds/3");
        user.press("Restart");
        user.toggle(FORCE);
        user.submit("Restart");
        user.awaitText("osd.3 restarts");
        installed = "1.1.0+2";
        awaitDescription(installed);
        user.open("/osds");
        confirm("Pause");
        user.awaitText("paused");
        user.inspect("upgrade");
        confirm("Resume");
        user.awaitNoText("paused");
        user.assertNoProblems();
    }

    @Test
    @Order(5)
    void aReaderSeesTheServerAndHasNoButtons() {
        user.press("Log out");
        user.logIn(ManagedCluster.READER, ManagedCluster.PASSWORD);
        user.open(PAGE);
        user.awaitText("/dev/sdx");
        assertThat(List.of("Enter maintenance", "Drain", "Remove", "Add OSD")).noneMatch(user::canPress);
        user.assertNoProblems();
    }
}
