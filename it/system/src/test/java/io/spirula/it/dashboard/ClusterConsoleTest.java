package io.spirula.it.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.value.InvalidValueException;
import io.spirula.common.value.Sizes;
import io.spirula.it.interop.Await;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.ClusterAccess;
import io.spirula.rbd.Image;
import io.spirula.rbd.Rbd;
import io.spirula.rbd.SnapshotInfo;
import io.spirula.rgw.console.ConsoleClient;
import io.spirula.rgw.console.ConsoleGateway;
import io.spirula.testing.InProcessCluster;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Operates the console's cluster pages in Chromium, by keyboard. */
@SystemTest
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag(Tier.Nightly.BROWSER)
class ClusterConsoleTest {
    private static final String HOSTILE = "<img src=x onerror=alert(1)> \"%2F+?#&";

    private static ManagedCluster cluster;
    private static Browser browser;
    private static ConsoleUser user;

    @BeforeAll
    static void start(@TempDir Path profile) throws IOException {
        browser = Browser.start(profile, ConsoleUser.WIDTH, ConsoleUser.HEIGHT);
        user = new ConsoleUser(browser);
        cluster = ManagedCluster.start(InProcessCluster.builder().osds(4).mds(1).poolPlacementGroups(4));
        cluster.spreadOverHosts();
        cluster.rados().createPool("photos");
        run("{'prefix':'osd pool application enable','pool':'photos','app':'rgw'}");
        for (int i = 0; i < 20; i++) {
            cluster.rados().ioCtx("photos").writeFull("photo" + i, new byte[100_000]);
        }
        browser.go(cluster.url());
        user.awaitText("Log in to your cluster");
        user.inspect("login");
        user.logIn(ManagedCluster.ADMIN, ManagedCluster.PASSWORD);
    }

    @AfterAll
    static void stop() {
        try (var _ = cluster;
                var _ = browser) {
            // Closes those that have started.
        }
    }

    @AfterEach
    void thereIsNoScriptErrorAndNoSeriousFinding() {
        user.assertNoProblems();
    }

    private static String run(String command) {
        return cluster.run(command.replace('\'', '"'), "");
    }

    private static OsdMap map() {
        return ClusterAccess.latestOsdMap(cluster.rados());
    }

    private static PgPool pool(String name) {
        return Objects.requireNonNull(map().pool(map().poolId(name)));
    }

    private static void create(String kind, String name) {
        user.press("Create " + kind);
        user.fill("Name", name);
        user.submit("Create");
    }

    private static void delete(String button, String name) {
        user.press(button);
        user.fill("Type the name to confirm", name);
        user.submit("Delete");
    }

    private static void inspect(String name, String text) {
        user.awaitText(text);
        user.inspect(name);
    }

    private static void awaitFirstRow(String text) {
        browser.await("document.querySelector('tbody tr')?.innerText.includes(" + ConsoleUser.literal(text) + ")");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0", "7 B", "4k", "1.7K", ".5G", "1.5T", " 1 GB ", "10 GiB", "2Mi", "3 pib", "1.5", "0.5 B", "0.0001K",
                "1,5G", "-1G", "1 iB", "1X", "G", ""
            })
    void aFormReadsASizeAsTheServerDoes(String text) {
        long expected;
        try {
            expected = Sizes.bytes(text);
        } catch (InvalidValueException e) {
            expected = -1;
        }
        String parse = "import('/ui/format.js').then(format => format.parseBytes(%s)).catch(() => -1)"
                .formatted(ConsoleUser.literal(text));
        assertThat(browser.evaluate(parse).asLong()).isEqualTo(expected);
    }

    @Test
    @Order(1)
    void theOverviewShowsTheFiguresAndWhyAnOsdIsDown() {
        user.open("/overview");
        user.awaitText("OSDs up\n4 of 4");
        user.awaitText("Objects\n20");
        user.awaitText("Monitors\n1 of 1");
        user.awaitText("with 3 copies");
        assertThat(browser.evaluate("document.querySelectorAll('.chart canvas').length")
                        .asInt())
                .isEqualTo(4);
        cluster.cluster().stopOsd(2);
        try {
            inspect("overview", "osd.2 is down");
            user.awaitText("It has marked itself down");
            user.press("osd.2");
            inspect("osd-down", "PGs that belong on it");
            assertThat(browser.text()).containsPattern("PGs that belong on it\\s+[1-4]");
            user.press("OSD_DOWN");
            user.awaitText("systemctl");
            user.press("give it more memory");
            user.awaitPage("/docs/operate/server?at=memory");
            browser.await("scrollY > 0");
            user.open("/health");
            inspect("health", "1 osds down");
            user.open("/pgs?state=!clean");
            inspect("pgs", "Acting OSDs");
            user.open("/pgs/1.0");
            inspect("pg", "pg 1.0 is ");
            user.open("/osds");
            user.fill("Filter CRUSH tree", "osd down");
            awaitFirstRow("osd.2");
        } finally {
            cluster.cluster().startOsd(2);
        }
        user.awaitText("Nothing matches"); // Only the periodic refresh can show that.
        assertThat(browser.evaluate("document.activeElement.value").asText()).isEqualTo("osd down");
        user.open("/monitors");
        inspect("monitors", "in quorum");
        user.open("/gateways");
        inspect("gateways", "No gateway has reported yet");
        user.open("/disks");
        inspect("disks", "Disks of the OSDs");
    }

    @Test
    @Order(2)
    void anOsdIsTakenOutOnlyAfterItsPreview() {
        cluster.cluster().awaitHealthy();
        user.open("/osds");
        user.inspect("osds");
        user.press("Take out osd.3");
        inspect("what-if", "No PG loses redundancy");
        assertThat(browser.text()).containsPattern("Data to move\\s+[0-9.]+ [KM]iB in [1-4] PG");
        assertThat(map().isIn(3)).isTrue();
        user.submit("Apply");
        assertThat(map().isIn(3)).isFalse();

        user.press("node1");
        inspect("host", "host node1");
        user.press("Take out");
        user.awaitText("4 PGs would stop serving");
        user.awaitText("4 PGs could not regain full redundancy");
        browser.press(Browser.Key.ESCAPE);
        browser.await("document.activeElement.ariaLabel === 'Take out'");
        assertThat(map().isIn(0)).isTrue();

        user.open("/osds/3");
        user.inspect("osd");
        user.press("Reweight");
        user.fill("Reweight", "1");
        user.submit("Preview");
        user.submit("Apply");
        assertThat(map().isIn(3)).isTrue();
    }

    @Test
    @Order(3) // The pools of a file system would sort first.
    void aPoolAndAnImageAreCreatedAndDeletedAndTheirNamesStayText() {
        user.open("/pools");
        user.press("Create pool");
        user.fill("Name", "disks");
        user.fill("Placement groups", "2");
        user.inspect("create-pool");
        user.submit("Create");
        user.press("Name");
        awaitFirstRow("disks");
        user.inspect("pools");
        user.press("Name");
        awaitFirstRow("photos");

        user.open("/images");
        user.press("Create image");
        user.fill("Name", HOSTILE);
        user.fill("Size", "20");
        user.press("Create");
        user.awaitText("Add a unit to the size");
        user.fill("Size", "10 GiB");
        user.submit("Create");
        inspect("images", HOSTILE);
        user.press(HOSTILE);
        create("snapshot", HOSTILE);
        awaitFirstRow(HOSTILE);
        user.inspect("image");
        assertThat(browser.evaluate("document.querySelector('[onerror]') === null")
                        .asBoolean())
                .isTrue();
        Rbd rbd = Rbd.of(cluster.rados().ioCtx("disks"));
        try (Image image = rbd.openReadOnly(HOSTILE)) {
            assertThat(image.size()).isEqualTo(10L << 30);
            assertThat(image.snapshots()).extracting(SnapshotInfo::name).containsExactly(HOSTILE);
        }
        delete("Delete " + HOSTILE, HOSTILE);
        delete("Delete", HOSTILE);
        Await.that("the removal of the image", () -> rbd.list().toString(), "[]"::equals);

        user.open("/log?channel=audit");
        user.inspect("log");
        user.fill("Filter Latest entries", "dashboard.admin rbd snap rm finished");
        awaitFirstRow("onerror");

        user.open("/pools/disks");
        user.inspect("pool");
        user.press("Change Copies");
        user.fill("Copies", "2");
        user.submit("Preview");
        user.awaitText("2 PGs would lose redundancy");
        user.awaitText("The min_size of disks would stay 2. A PG would pause while 1 of its OSDs is down.");
        assertThat(pool("disks").size()).isEqualTo(3);
        user.submit("Apply");
        assertThat(pool("disks").size()).isEqualTo(2);

        user.press("Delete");
        user.fill("Type the name to confirm", "photos");
        user.press("Delete");
        inspect("delete-pool", "The name does not match");
        user.awaitText("All images in the pool are lost");
        assertThat(map().poolNames()).containsValue("disks");
        user.fill("Type the name to confirm", "disks");
        user.submit("Delete");
        assertThat(map().poolNames()).doesNotContainValue("disks");
        user.assertNoProblems(404); // A periodic refresh may coincide with a deletion.
    }

    @Test
    void onlyLayoutsThatFitAreOfferedAndAButtonCorrectsAnother() {
        user.open("/pools");
        user.press("Create pool");
        user.awaitText("only the layouts that this cluster can hold");
        assertThat(browser.evaluate("document.querySelector('[name=layout]').textContent")
                        .asText())
                .contains("4 copies", "2+2")
                .doesNotContain("5 copies", "4+2");
        browser.press(Browser.Key.ESCAPE);
        run("{'prefix':'osd pool create','pool':'wide','pg_num':1,'size':5}");
        user.open("/overview");
        user.awaitText("only 4 of its 5 copies");
        user.press("Keep 4 copies");
        user.submit("Apply");
        user.awaitNoText("cannot hold the layout");
        user.open("/pools/wide");
        delete("Delete", "wide");
        user.assertNoProblems(404); // A periodic refresh may coincide with the deletion.
    }

    @Test
    void aForgottenFlagIsClearedFromTheOverview() {
        run("{'prefix':'osd set','key':'pause'}");
        user.open("/overview");
        inspect("overview-paused", "All clients wait");
        user.press("Clear pause");
        user.submit("Apply");
        assertThat(run("{'prefix':'osd dump'}")).doesNotContain("pause");
    }

    @Test
    void theConsoleKeepsAKeyForItselfAndTakesAnotherIfThatIsGone() throws Exception {
        try (ConsoleGateway gateway = new ConsoleGateway(null);
                HttpClient http = HttpClient.newHttpClient()) {
            String own = ConsoleGateway.ACCESS_KEY;
            cluster.run(
                    "{\"prefix\":\"dashboard connect-rgw\",\"url\":\"" + gateway.s3Url() + "\"}",
                    "{\"access_key\":\"gone\",\"secret_key\":\"gone\"}");
            user.open("/buckets");
            inspect("key-gone", "dashboard connect-rgw " + gateway.s3Url());
            user.press("Use another key");
            user.fill("Access key", own);
            user.fill("Secret key", ConsoleGateway.SECRET_KEY);
            user.submit("Save");
            user.awaitText("There are no buckets");

            user.open("/s3-users/admin");
            user.press("Delete");
            user.awaitText("If you delete the user");
            browser.evaluate("document.querySelector('#toasts .alert-danger button').click()");
            user.press("Delete " + own);
            user.awaitText("Create another key for this user first");
            user.submit("Close");
            user.press("Create key");
            user.submit("Create");
            user.submit("Close");
            browser.await("document.querySelectorAll('td code').length === 2");
            delete("Delete " + own, own);
            user.awaitNoText(own);
            var admin = new ConsoleClient(http, cluster.url(), "").logIn(ManagedCluster.ADMIN, ManagedCluster.PASSWORD);
            assertThat(ConsoleClient.ok(admin.admin("GET", "user", "uid=admin")))
                    .doesNotContain(own);
            user.assertNoProblems(403);
        }
    }

    @Test
    void aFileSystemGetsASubvolumeWithASnapshot() {
        user.open("/file-systems");
        create("file system", "shared");
        inspect("file-systems", "active");
        user.press("shared");
        create("group", "team");
        user.awaitText("team");
        user.choose("Group", "team");
        user.awaitText("Delete group");
        create("subvolume", "home");
        inspect("file-system", "home");
        user.press("home");
        create("snapshot", "monday");
        for (String request : List.of(
                "'api/cephfs', { name: 'shared' }",
                "'api/cephfs/subvolume/group', { vol_name: 'shared', group_name: 'team' }",
                "'api/cephfs/subvolume/snapshot',"
                        + " { vol_name: 'shared', group_name: 'team', subvol_name: 'home', snap_name: 'monday' }")) {
            String script = "import('./api.js').then(api => api.post(" + request + ")).catch(error => error.message)";
            assertThat(browser.evaluate(script).asText()).endsWith("exists already");
        }
        user.assertNoProblems(409);
        user.press("Change quota");
        user.fill("Quota", "2G");
        user.submit("Save");
        user.awaitText("/volumes/team/home/");
        inspect("subvolume", "2 GiB");
        delete("Delete monday", "monday");
        user.awaitText("The subvolume has no snapshots");
        delete("Delete", "home");
        user.awaitText("This group has no subvolumes");
        delete("Delete group", "team");
        user.awaitNoText("team");
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void theTreeShowsLinkedHostsAndStrayOsds() {
        run("{'prefix':'osd crush add-bucket','name':'second','type':'root'}");
        run("{'prefix':'osd crush link','name':'node1','args':['root=second']}");
        run("{'prefix':'osd create'}");
        user.open("/osds");
        user.awaitText("5 OSDs on ");
        user.open("/osds/4");
        user.awaitText("Device class");
    }

    @Test
    void anOptionIsSetAndReset() {
        user.open("/options");
        user.inspect("options");
        user.fill("Filter All options", "osd_max_backfills");
        user.press("Set osd_max_backfills");
        user.fill("For", "osd/host:node1");
        user.fill("Value", "7");
        user.submit("Save");
        assertThat(run("{'prefix':'config dump'}")).containsPattern("host:node1.*osd_max_backfills +7");
        user.press("Reset osd_max_backfills for osd/host:node1");
        user.submit("Reset");
        assertThat(run("{'prefix':'config dump'}")).doesNotContain("osd_max_backfills");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aReadOnlyAccountGetsNoButtonsAndTheServerRefusesItsChanges() {
        user.open("/accounts");
        user.press("Create account");
        user.fill("User", "cleo");
        user.fill("Password", ManagedCluster.PASSWORD);
        user.submit("Create");
        inspect("accounts", "cleo");
        user.press("Dark mode");
        user.press("Log out");
        user.logIn("cleo", ManagedCluster.PASSWORD);

        user.open("/options");
        user.awaitText("Your role does not permit this page");
        user.open("/osds");
        assertThat(user.canPress("osd.0")).isTrue();
        assertThat(user.canPress("Take out osd.0")).isFalse();
        assertThat(browser.evaluate("fetch('api/pool/photos', { method: 'DELETE' }).then(r => r.status)")
                        .asInt())
                .isEqualTo(403);

        browser.resize(390, ConsoleUser.HEIGHT);
        user.press("Menu");
        user.press("Overview");
        browser.resize(ConsoleUser.WIDTH, ConsoleUser.HEIGHT);
        inspect("overview-dark", "Throughput");
        user.assertNoProblems(401, 403); // A periodic refresh may coincide with the logout.
    }
}
