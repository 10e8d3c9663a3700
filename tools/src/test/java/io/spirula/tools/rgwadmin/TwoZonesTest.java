package io.spirula.tools.rgwadmin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.http.message.Headers;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.admin.GatewayMetadataBackup;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.MemoryStore;
import io.spirula.rgw.store.file.FileStore;
import io.spirula.rgw.sync.MultisiteAgent;
import io.spirula.rgw.sync.OpenZone;
import io.spirula.rgw.sync.SyncLimits;
import io.spirula.rgw.sync.ZoneTransport;
import io.spirula.rgw.zone.SyncBacklog;
import io.spirula.rgw.zone.SyncStatus;
import io.spirula.rgw.zone.ZoneConfigStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests commands that call another zone. The zones answer calls, but run no background tasks, so they are behind. */
class TwoZonesTest {
    private static final String KEY = " --access-key=A --secret=sync-secret";
    private static final String COMMIT = "period update --commit";
    private static final String PULL = "realm pull --url=http://east" + KEY;
    private static final String CREATE = "zone create --rgw-zone=west --endpoints=http://west" + KEY;
    private static final String REMOVE = "zonegroup remove --rgw-zone=west";
    private static final String NEW_USER = "user create --uid=late --display-name=Late";

    private final StoppedTime time = new StoppedTime();
    private final Random random = new Random(1);
    private final Map<String, GatewayStorageLayer> reachable = new HashMap<>();
    private final GatewayStorageLayer east = start("http://east");
    private final GatewayStorageLayer west = start("http://west");

    private record StoppedTime() implements Reactor, Clock {
        @Override
        public Clock clock() {
            return this;
        }

        @Override
        public Instant now() {
            return Instant.parse("2026-03-01T12:30:00Z");
        }

        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public Timer schedule(Duration delay, Runnable task) {
            return () -> {};
        }

        @Override
        public boolean isCurrent() {
            return true;
        }
    }

    TwoZonesTest() {
        run(
                east,
                "user create --uid=sync --display-name=Sync --system" + KEY,
                "realm create --rgw-realm=earth",
                "zonegroup create --rgw-zonegroup=world --master",
                "zone create --rgw-zone=east --master --endpoints=http://east" + KEY,
                COMMIT);
        run(west, "user create --uid=sync --display-name=Sync --system" + KEY, PULL, CREATE, COMMIT);
        open(west)
                .store()
                .put(ZoneConfigStore.COPIED, open(west).membership().period().id())
                .join();
    }

    private GatewayStorageLayer start(String endpoint) {
        return start(endpoint, new MemoryStore());
    }

    private GatewayStorageLayer start(String endpoint, GatewayStore store) {
        GatewayStorageLayer gateway = GatewayStorageLayer.open(
                        store, time, random, Duration.ZERO, EncryptionSettings.DEFAULT)
                .join();
        reachable.put(endpoint, gateway);
        return gateway;
    }

    private MultisiteAgent open(GatewayStorageLayer zone) {
        return connect(zone).site();
    }

    private OpenZone connect(GatewayStorageLayer zone) {
        return OpenZone.open(zone, time, (url, header, body, timeout) -> post(url, header, body), SyncLimits.DEFAULT)
                .join();
    }

    private CompletableFuture<ZoneTransport.Reply> post(String endpoint, String authorization, Bytes body) {
        GatewayStorageLayer zone = reachable.get(endpoint);
        if (zone == null) {
            return CompletableFuture.failedFuture(new ConnectException("Connection refused"));
        }
        Headers headers = new Headers().set("authorization", authorization);
        return open(zone)
                .handle(new Request("POST", ZoneTransport.PATH, "", headers, ByteSource.of(body), "192.0.2.7", false))
                .thenCompose(response -> ByteAccumulator.all(response.body(), size -> {})
                        .thenApply(all -> new ZoneTransport.Reply(response.status(), all)));
    }

    /** Returns a command's output, followed by an equals sign and its exit code. */
    private String answer(GatewayStorageLayer zone, String line) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(said, true, UTF_8);
        int code = RadosgwAdmin.run(
                List.of(line.split(" ")),
                Map.of(),
                out,
                out,
                (config, arguments, command) -> command.accept(connect(zone)));
        return said.toString(UTF_8) + "= " + code;
    }

    private void run(GatewayStorageLayer zone, String... lines) {
        for (String line : lines) {
            assertThat(answer(zone, line)).as(line).endsWith("= 0");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"zone promote", "zone modify --master;" + COMMIT, "zone modify --master;period commit"})
    void aPlannedSwitchLosesNoUser(String commands) {
        run(east, NEW_USER);
        run(west, commands.split(";"));
        assertThat(answer(west, "sync status")).contains("zone is master");
        assertThat(answer(west, "user list")).contains("late");
    }

    /** Replaces the master by a backup from before the user "late", which only the other zone then has. */
    private GatewayStorageLayer restoredMaster() {
        var backup = GatewayMetadataBackup.take(east.store().table(GatewayMetadata.ROOT))
                .join();
        run(west, NEW_USER);
        GatewayStorageLayer restored = start("http://east");
        backup.restore(restored.metadata(), restored.storage(), restored.ids()).join();
        return restored;
    }

    @Test
    void aMasterFromABackupTakesNoUserFromTheOtherZones() {
        GatewayStorageLayer restored = restoredMaster();
        assertThat(answer(west, "user create --uid=next --display-name=Next")).contains("from a backup");
        assertThat(answer(restored, "zone promote"))
                .contains("promote another zone")
                .endsWith("= 22");

        run(west, "zone promote");

        assertThat(answer(west, "user list")).contains("late");
        assertThat(answer(restored, "zone promote")).contains("has not caught up");
        assertThat(answer(restored, "user list")).contains("late");
    }

    @Test
    void aStandaloneMasterThatResumesFromABackupTakesNoUserFromTheOtherZones(@TempDir Path directory)
            throws IOException {
        try (FileStore store = FileStore.open(directory, time, false)) {
            GatewayStorageLayer restored = start("http://east", store);
            GatewayMetadataBackup.take(east.store().table(GatewayMetadata.ROOT))
                    .join()
                    .restore(restored.metadata(), restored.storage(), restored.ids())
                    .join();
            open(restored).store().remove(ZoneConfigStore.RESTORED).join(); // A copy of the files has no such mark.
        }
        Files.createFile(directory.resolve("sync-paused"));
        try (FileStore store = FileStore.open(directory, time, false)) {
            GatewayStorageLayer restored = start("http://east", store);

            assertThat(answer(restored, "sync resume")).contains("This zone was the master");

            assertThat(answer(west, NEW_USER)).contains("from a backup");
            run(west, "zone promote", NEW_USER);
        }
    }

    @Test
    void aForcedPromotionMakesABackupTheTruth() {
        run(restoredMaster(), "zone promote --yes-i-really-mean-it");
        run(west, "zone promote");
        assertThat(answer(west, "user list")).doesNotContain("late");
    }

    @Test
    void onlyTheMasterZoneIsProvisioned(@TempDir Path temp) throws IOException {
        String command = "provision --infile=" + Files.writeString(temp.resolve("s3.yaml"), "users: {late: }");
        assertThat(answer(west, command)).contains("master zone").endsWith("= 22");
        assertThat(answer(east, command)).isEqualTo("user late: create\nmade 1 change\n= 0");
    }

    @Test
    void anOldMasterLearnsOfItsSuccessorBeforeItIsPromoted() {
        reachable.remove("http://east");
        run(west, "zone promote");
        assertThat(answer(east, "zone promote")).contains("has not caught up").endsWith("= 22");
    }

    @Test
    void aZoneLearnsOfItsRemovalBeforeItIsPromoted() {
        run(east, REMOVE, COMMIT);
        assertThat(answer(west, "zone promote")).contains("no zone in the period");
        assertThat(answer(west, NEW_USER)).contains("goes on alone after 'realm delete'");
        run(west, "realm delete", NEW_USER);
    }

    @Test
    void aRemovedZoneThatWasPromotedGivesWayAndJoinsAgain() {
        run(east, REMOVE, COMMIT);
        run(west, "zone promote --yes-i-really-mean-it");
        assertThat(answer(west, PULL)).contains("--yes-i-really-mean-it");
        run(west, "period pull --url=http://east --yes-i-really-mean-it", CREATE, COMMIT);
        assertThat(answer(east, "sync status")).contains("zone is master", "to west");
    }

    @Test
    void aRemovedZoneWithBucketsJoinsAgainOnlyByForce() {
        createBucket(east, "");
        run(west, "zone promote");
        run(west, "zonegroup remove --rgw-zone=east", COMMIT);
        run(east, "period pull --url=http://west");
        String again = "zone create --rgw-zone=east --endpoints=http://east" + KEY;
        assertThat(answer(east, again)).contains("would bring back the objects").doesNotEndWith("= 0");
        run(east, again + " --yes-i-really-mean-it", COMMIT);
    }

    @Test
    void commandsReachTheMasterWhileItsFirstGatewayIsDown() {
        run(west, "zone modify --rgw-zone=east --endpoints=http://down,http://east", COMMIT);
        run(west, NEW_USER, "period pull", COMMIT);
    }

    @Test
    void aCommitGoesToTheUrlThatItNames() {
        reachable.clear();
        reachable.put("http://moved", east);
        run(west, "zone modify --rgw-zone=east --endpoints=http://moved", COMMIT + " --url=http://moved", NEW_USER);
    }

    @Test
    void aRebuiltSiteIsToldHowToGetItsOldName() {
        GatewayStorageLayer rebuilt = start("http://west");
        run(rebuilt, PULL);
        assertThat(answer(rebuilt, CREATE)).contains(REMOVE).endsWith("= 17");
        run(rebuilt, REMOVE, CREATE, COMMIT, NEW_USER);
    }

    private static Bucket createBucket(GatewayStorageLayer zone, String region) {
        Bucket draft =
                new Bucket("", "photos", "", "sync", Instant.EPOCH, Versioning.OFF, false, Bytes.EMPTY, Map.of());
        return requireNonNull(zone.buckets()
                .create(zone.metadata().multisite().callbacks().locate(draft, region))
                .join());
    }

    @Test
    void aClusterWithUsersJoinsOnlyByForce() {
        GatewayStorageLayer used = start("http://used");
        run(used, "user create --uid=admin --display-name=First", NEW_USER);
        assertThat(answer(used, PULL)).contains("has users, such as late").doesNotEndWith("= 0");
        run(used, PULL + " --yes-i-really-mean-it", PULL);
    }

    private void addEurope() {
        GatewayStorageLayer paris = start("http://paris");
        run(
                paris,
                PULL,
                "zonegroup create --rgw-zonegroup=europe",
                "zone create --rgw-zone=paris --rgw-zonegroup=europe --endpoints=http://paris" + KEY,
                COMMIT);
    }

    @Test
    void aBucketOfAnotherZoneGroupIsNotTakenForEmpty() {
        addEurope();
        createBucket(east, "europe");
        run(east, "user create --uid=anna --display-name=Anna");

        assertThat(List.of("bucket stats --bucket=photos", "bucket chown --bucket=photos --uid=anna"))
                .allSatisfy(line -> assertThat(answer(east, line))
                        .contains("another zone group")
                        .endsWith("= 22"));
        assertThat(answer(east, "bucket stats")).contains("photos").doesNotContain("usage", "anna");
    }

    @Test
    void aUserIsNotRemovedWhileItOwnsAnUnlinkedBucket() {
        createBucket(east, "");
        run(
                east,
                "user create --uid=anna --display-name=Anna",
                "bucket link --bucket=photos --uid=anna",
                "bucket unlink --bucket=photos --uid=anna");

        assertThat(List.of("user rm --uid=anna", "user rm --uid=anna --purge-data"))
                .allSatisfy(line -> assertThat(answer(east, line))
                        .contains("unlinked bucket photos")
                        .endsWith("= 17"));
        run(east, "bucket link --bucket=photos --uid=sync", "user rm --uid=anna");
    }

    @Test
    void aZoneGroupWithBucketsIsDeletedOnlyByForce() {
        addEurope();
        run(east, "zonegroup delete --rgw-zonegroup=europe");
        createBucket(east, "europe");

        assertThat(answer(east, COMMIT))
                .contains("europe has the objects of bucket photos")
                .endsWith("= 22");
        run(east, COMMIT + " --yes-i-really-mean-it", "bucket rm --bucket=photos");
    }

    @Test
    void aZoneThatDoesNotAnswerIsNotSaidToHaveCaughtUp() {
        long nowMs = time.now().toEpochMilli();
        SyncBacklog none = new SyncBacklog(nowMs, 0, 0, 0, 0, List.of(), List.of());
        SyncStatus.PeerZoneSyncStatus peer =
                new SyncStatus.PeerZoneSyncStatus(open(west).membership().self().id(), "no answer", "", "", 0, 0, none);
        open(east)
                .store()
                .put(ZoneConfigStore.STATUS, new SyncStatus("g", nowMs, nowMs, new TreeMap<>(), List.of(peer)))
                .join();
        assertThat(answer(east, "sync status")).contains("to west: nothing to send", "no answer");
    }
}
