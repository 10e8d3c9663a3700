package io.spirula.tools.rgwadmin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.stream.ByteSource;
import io.spirula.it.support.Tier;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.NewObjectMetadata;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.store.MemoryStore;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.sync.MultisiteAgent;
import io.spirula.rgw.sync.OpenZone;
import io.spirula.rgw.sync.SyncLimits;
import io.spirula.rgw.sync.ZoneTransport;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.SyncBacklog;
import io.spirula.rgw.zone.SyncStatus;
import io.spirula.rgw.zone.ZoneConfigStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Repeats commands whose answers were recorded from upstream Ceph 16.2.15. A recording has the command after a dollar
 * sign, its output as compact JSON, the lines of standard error after exclamation marks and the exit code after an
 * equals sign. Random keys, ids, times and numbers of shards are replaced on both sides. The commands that Ceph accepts
 * without doing what they say are in {@link IgnoredOptionsTest}.
 */
class UpstreamAnswersTest {
    private static final Pattern WORD = Pattern.compile("(?:[^\\s\"']|\"[^\"]*\"|'[^']*')+");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Clock clock = new Clock() {
        @Override
        public Instant now() {
            return Instant.parse("2026-03-01T12:30:00Z");
        }

        @Override
        public long nanoTime() {
            return 0;
        }
    };

    private final GatewayStorageLayer gateway = GatewayStorageLayer.open(
                    new MemoryStore(), clock, new Random(1), Duration.ZERO, EncryptionSettings.DEFAULT)
            .join();

    private final OpenZone zone = OpenZone.open(gateway, new NoTimers(clock), new NoZones(), SyncLimits.DEFAULT)
            .join();
    private final MultisiteAgent site = zone.site();

    /** A single zone starts no timer. */
    private record NoTimers(Clock clock) implements Reactor {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public Timer schedule(Duration delay, Runnable task) {
            throw new AssertionError();
        }

        @Override
        public boolean isCurrent() {
            return true;
        }
    }

    private record NoZones() implements ZoneTransport {
        @Override
        public CompletableFuture<Reply> post(String endpoint, String authorization, Bytes body, Duration timeout) {
            throw new AssertionError();
        }
    }

    private String run(String line) throws IOException {
        List<String> words = new ArrayList<>();
        Matcher matcher = WORD.matcher(line);
        while (matcher.find()) {
            words.add(matcher.group().replaceAll("[\"']", ""));
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = RadosgwAdmin.run(
                words,
                Map.of(),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                (config, arguments, command) -> command.accept(zone));
        StringBuilder answer = new StringBuilder();
        String text = out.toString(StandardCharsets.UTF_8);
        if (!text.startsWith("{") && !text.startsWith("[")) {
            answer.append(text);
        } else {
            answer.append(JSON.writeValueAsString(JSON.readTree(out.toByteArray())))
                    .append('\n');
        }
        err.toString(StandardCharsets.UTF_8)
                .lines()
                .forEach(l -> answer.append("! ").append(l).append('\n'));
        return answer + (code == 0 ? "" : "= " + code + "\n");
    }

    private static String withoutChance(String answer) {
        return answer.replaceAll(
                        "\"(tag|id|marker|bucket_id|zonegroup|ver|master_ver|max_marker|mtime|creation_time"
                                + "|last_stats_sync|last_stats_update)\":\"(?!u:)[^\"]*\"",
                        "\"$1\":\"*\"")
                .replaceAll("\"secret_key\":\"\\w{40}\"", "\"secret_key\":\"*\"")
                .replaceAll("\"access_key\":\"\\w{20}\"", "\"access_key\":\"*\"")
                .replaceAll("\"(num_shards|pool|epoch|objects_per_shard|ver)\":\\d+", "\"$1\":0");
    }

    /** Zones have other pools here, and no fixed number of shards. The notes are Spirula's own. */
    private static String withoutIds(String answer) {
        return answer.replaceAll("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", "*")
                .replaceAll("\"(domain_root|\\w+_pool)\":\"[^\"]*\"", "\"$1\":\"*\"")
                .replaceAll("\"val\":\\d+", "\"val\":0")
                .replaceAll("! NOTE: .*\n", "");
    }

    private void replay(String recording, UnaryOperator<String> mask) throws IOException {
        String text;
        try (InputStream in = UpstreamAnswersTest.class.getResourceAsStream(recording)) {
            text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        SoftAssertions softly = new SoftAssertions();
        for (String block : text.substring(2).split("\n\\$ ")) {
            int end = block.indexOf('\n');
            String command = end < 0 ? block : block.substring(0, end);
            String answer = end < 0 ? "" : block.substring(end + 1).strip();
            softly.assertThat(mask.apply(run(command)).strip()).as(command).isEqualTo(answer);
        }
        softly.assertAll();
    }

    @Test
    void commandsForUsersAnswerAsUpstream() throws IOException {
        replay("users.txt", UpstreamAnswersTest::withoutChance);
    }

    @Test
    void commandsForBucketsAnswerAsUpstream() throws IOException {
        run("user create --uid=u --display-name=U");
        run("user create --uid=v --display-name=V");
        bucket("bk1");
        bucket("bk2");
        store("bk1", "k0");
        store("bk1", "k1");
        replay("buckets.txt", UpstreamAnswersTest::withoutChance);
    }

    @Test
    void commandsKeepDeletedDataAsLongAsTheOptionSays() {
        List<Duration> delays = new ArrayList<>();
        try (NettyReactor reactor = NettyReactor.start("admin")) {
            RadosgwAdmin.run(
                    List.of("gc", "list", "--rgw-gc-obj-min-wait", "86400"),
                    Map.of(),
                    System.out,
                    System.err,
                    (config, _, _) -> RadosgwAdmin.runOn(
                            new MemoryStore(),
                            reactor,
                            config,
                            opened -> delays.add(opened.gateway().storage().garbageDelay())));
        }
        assertThat(delays).containsExactly(Duration.ofDays(1));
    }

    @Test
    void lifecyclesAreListedAndProcessed() throws IOException {
        run("user create --uid=u --display-name=U");
        bucket("logs");
        Bucket logs = gateway.buckets().find("", "logs").join();
        gateway.buckets()
                .update(
                        logs,
                        b -> b.withDocument(
                                "lifecycle",
                                "<LifecycleConfiguration><Rule><ID>r</ID><Prefix></Prefix><Status>Enabled</Status>"
                                        + "<Expiration><Days>1</Days></Expiration></Rule></LifecycleConfiguration>"))
                .join();
        assertThat(run("lc list")).contains("\"bucket\":\":logs:", "\"status\":\"UNINITIAL\"");
        assertThat(run("lc process")).isEmpty();
        assertThat(run("lc list")).contains("\"status\":\"COMPLETE\"");
    }

    /** Upstream Ceph prints the same errors, but its exit code is 0. */
    @Test
    void failuresHaveAnExitCode() throws IOException {
        run("user create --uid=u --display-name=U");
        bucket("full");
        store("full", "k");
        assertThat(run("bucket rm --bucket=full")).contains("non-empty bucket full", "= 39");
        assertThat(run("quota enable --bucket=missing")).contains("could not get bucket info", "= 2");
    }

    @Test
    void theHelpNamesTheOptions() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        RadosgwAdmin.run(
                List.of("user", "rm", "--help"),
                Map.of(),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                System.err);
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("--uid ID", "--purge-data");
    }

    @Test
    void listsOfNamesHavePages() throws IOException {
        for (String id : List.of("a", "b", "c")) {
            run("user create --display-name=x --uid=" + id);
        }
        for (String list : List.of("user list", "metadata list user")) {
            assertThat(run(list)).isEqualTo("[\"a\",\"b\",\"c\"]\n");
            assertThat(run(list + " --max-entries=2"))
                    .isEqualTo("{\"keys\":[\"a\",\"b\"],\"truncated\":\"true\",\"count\":2,\"marker\":\"b\"}\n");
            assertThat(run(list + " --max-entries=2 --marker=b"))
                    .isEqualTo("{\"keys\":[\"c\"],\"truncated\":\"false\",\"count\":1}\n");
            assertThat(run(list + " --max-entries=-1"))
                    .isEqualTo("{\"keys\":[],\"truncated\":\"true\",\"count\":0,\"marker\":\"\"}\n");
        }
    }

    private void store(String bucket, String key) {
        NewObjectMetadata draft = new NewObjectMetadata("u", "STANDARD", 5000, Bytes.EMPTY, Map.of(), Map::of);
        gateway.storage()
                .objects(gateway.buckets().find("", bucket).join())
                .put(Bytes.of(key), draft, ByteSource.of(Bytes.of("x".repeat(5000))), before -> {})
                .join();
    }

    private void bucket(String name) {
        gateway.buckets()
                .create(new Bucket("", name, "", "u", Instant.EPOCH, Versioning.OFF, false, Bytes.EMPTY, Map.of()))
                .join();
    }

    @Test
    void outputIsIndentedAsUpstream() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        RadosgwAdmin.run(
                List.of("global", "quota", "get", "--format=xml"),
                Map.of(),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                System.err,
                (config, arguments, command) -> command.accept(zone));
        assertThat(out.toString(StandardCharsets.UTF_8)).startsWith("""
                <period_config>
                 <user quota>
                  <enabled>false</enabled>
                """);
    }

    @Test
    void aStorageClassGetsAPool() throws IOException {
        String cold = " --placement-id default-placement --storage-class COLD";
        Supplier<StorageClassPlacement> stored = () -> StorageClassPlacement.of(
                gateway.settings().list(GatewayMetadata.GLOBAL, "", 10).join());

        assertThat(run("zone placement add --data-pool ec" + cold))
                .contains("\"COLD\":{\"data_pool\":\"ec\"},\"STANDARD\"");
        assertThat(run("zone placement add" + cold)).endsWith("= 22\n");
        assertThat(run("zone placement rm --storage-class COLD")).endsWith("= 22\n");
        assertThat(stored.get().pools()).isEqualTo(Map.of("COLD", "ec"));
        run("zone placement rm" + cold);
        assertThat(stored.get().pools()).isEmpty();
    }

    /** Ceph has accounts since version 19, so there is no recording. */
    @Test
    void anAccountIsRemovedAfterItsUsers() throws IOException {
        String id = " --account-id=RGW00000000000000007";
        String created = run("account create --account-name=team" + id);
        assertThat(run("account get --account-name=team")).isEqualTo(created).contains("\"max_users\":1000");
        assertThat(run("user create --uid=r --display-name=R --account-root" + id))
                .contains("\"type\":\"root\"");
        assertThat(run("user create --uid=s --display-name=R" + id)).endsWith("= 17\n");
        assertThat(run("user list --max-entries=1")).contains("[\"r\"]").doesNotContain("RGW");
        assertThat(run("account list")).contains("[\"RGW00000000000000007\"]");
        assertThat(run("account rm" + id)).endsWith("= 1\n");
        run("user rm --uid=r");
        assertThat(run("account rm" + id)).isEmpty();
        assertThat(run("account get" + id)).endsWith("= 2\n");
    }

    /** Upstream Ceph accepts this name. Here it stands for the zone of a cluster that has not joined yet. */
    @Test
    void noZoneOfARealmIsNamedDefault() throws IOException {
        run("realm create --rgw-realm=earth");
        run("zonegroup create --rgw-zonegroup=world --master");
        assertThat(run("zone create --rgw-zone=default --master")).contains("cannot have the name default");
        run("zone create --rgw-zone=east --master");
        run("period update --commit");
        assertThat(run("sync status --format=json"))
                .isEqualTo("{\"realm\":\"earth\",\"zone\":\"east\",\"master_zone\":\"east\"}\n");
    }

    /**
     * The recordings lack the lines of upstream Ceph's log, and its warnings about zones that are not committed yet.
     */
    @Test
    @Tag(Tier.CI)
    void commandsForRealmsAndPoliciesAnswerAsUpstream() throws IOException {
        replay("realm.txt", UpstreamAnswersTest::withoutIds);
        addWest();
        replay("policies.txt", UpstreamAnswersTest::withoutIds);
    }

    /** Upstream Ceph can create a second zone in the same cluster. */
    private void addWest() {
        Period draft = site.store().draft().join();
        Period.Zone west = new Period.Zone("w", "west", List.of("http://127.0.0.1:4"));
        site.store()
                .put(ZoneConfigStore.DRAFT, draft.with(draft.masterGroup().with(west)))
                .join();
    }

    /** These are the steps of Ceph's guide "Migrating a Single Site System to Multi-Site". */
    private void migrate() throws IOException {
        for (String step : List.of(
                "realm create --rgw-realm=earth --default",
                "zonegroup rename --rgw-zonegroup default --zonegroup-new-name=world",
                "zone rename --rgw-zone default --zone-new-name east --rgw-zonegroup=world",
                "zonegroup modify --rgw-realm=earth --rgw-zonegroup=world --endpoints http://a:80 --master --default",
                "zone modify --rgw-realm=earth --rgw-zonegroup=world --rgw-zone=east --endpoints http://a:80"
                        + " --access-key=A --secret=S --master --default",
                "zonegroup remove --rgw-zonegroup=default --rgw-zone=default",
                "period update --commit")) {
            assertThat(run(step)).as(step).doesNotContain("! ");
        }
    }

    /** Gives this cluster the period that {@code realm pull} would get from a master zone east. */
    private void pull() {
        Period.ZoneGroup world =
                Period.ZoneGroup.named("g", "world").with(new Period.Zone("e", "east", List.of("http://a")));
        site.store()
                .put(ZoneConfigStore.PERIOD, Period.first("r", "earth", "p").with(world))
                .join();
    }

    @Test
    void theStatusNamesTheStepThatAJoiningClusterHasLeftOut() throws IOException {
        pull();
        assertThat(run("sync status"))
                .contains("see 'zone create'", "nothing is replicated")
                .doesNotContain("is master", "NOTE");
        run("zone create --rgw-zone=west");
        assertThat(run("sync status")).contains("! NOTE: changes of the period wait for");
    }

    @Test
    void aJoiningClusterTakesBackItsClaimToBeTheMaster() throws IOException {
        pull();
        run("zone create --rgw-zone=west --master --default");
        assertThat(run("period update --commit")).contains("--master=false");
        run("zone modify --master=false");
        assertThat(site.store().draft().join().master()).isEqualTo("e");

        run("zonegroup create --rgw-zonegroup=moon --master");
        run("zonegroup modify --rgw-zonegroup=moon --master=false");
        assertThat(site.store().draft().join().master()).isEqualTo("e");
    }

    @Test
    void aCommandForAnotherZoneIsRefused() throws IOException {
        migrate();
        addWest();
        run("user create --uid=u --display-name=U");
        for (String command : List.of("user rm --uid=u", "sync status", "zone placement list")) {
            assertThat(run(command + " --rgw-zone=west")).startsWith("! ERROR: this cluster is zone east, not west");
        }
        assertThat(run("user list --rgw-zone=east")).isEqualTo("[\"u\"]\n");
    }

    @Test
    void stepsOfCephsGuidesThatDoNotApplyAreExplained() throws IOException {
        migrate();
        assertThat(run("zone delete --rgw-zone=default"))
                .startsWith("! NOTE: do not delete the pools")
                .doesNotContain("\n= ");
        for (String command : List.of("sync error list", "metadata sync status", "data sync init", "bucket sync run")) {
            assertThat(run(command)).contains("'sync status' shows what waits").endsWith("= 1\n");
        }
        assertThat(run("zone modify --endpoints=http://a:74800")).contains("is not an endpoint");
    }

    /** Scripts for Ceph wait for these words. */
    @Test
    void aZoneThatHasCaughtUpSaysSoInCephsWords() throws IOException {
        migrate();
        addWest();
        run("period update --commit");
        assertThat(run("sync status")).doesNotContain("caught up");
        site.store()
                .put(
                        ZoneConfigStore.BACKLOG + "w",
                        new SyncBacklog(clock.now().toEpochMilli(), 0, 0, 0, 0, List.of(), List.of()))
                .join();
        assertThat(run("sync status")).contains("from west: data is caught up with source");
    }

    private SyncBacklog nothingToSend(Duration ahead) {
        return new SyncBacklog(clock.now().plus(ahead).toEpochMilli(), 0, 0, 0, 0, List.of(), List.of());
    }

    /** Makes a realm with the bucket photos, and stores what the gateways of both zones have found. */
    private void report(SyncStatus.PeerZoneSyncStatus west, SyncBacklog incoming) throws IOException {
        migrate();
        addWest();
        run("period update --commit");
        bucket("photos");
        long nowMs = clock.now().toEpochMilli();
        site.store()
                .put(ZoneConfigStore.STATUS, new SyncStatus("g", nowMs, nowMs, new TreeMap<>(), List.of(west)))
                .join();
        site.store().put(ZoneConfigStore.BACKLOG + "w", incoming).join();
    }

    @Test
    void theStatusNamesTheLagTheBucketsTheCausesAndTheNextAttempt() throws IOException {
        long nowMs = clock.now().toEpochMilli();
        SyncBacklog.BucketBacklog photos =
                new SyncBacklog.BucketBacklog("photos", 1, nowMs - 93_000, "cat: the pool is full");
        SyncBacklog backlog = new SyncBacklog(nowMs, 1, 5000, photos.oldestMs(), 0, List.of(photos), List.of());
        report(
                new SyncStatus.PeerZoneSyncStatus("w", "", "two masters", "it is slow", 3_600_000, 0, backlog),
                nothingToSend(Duration.ofMinutes(59)));
        store("photos", "cat");
        assertThat(run("sync status"))
                .contains(
                        "to west: 93 s behind, with 1 change and 5000 bytes to send",
                        "two masters\n",
                        "it is slow\n",
                        "its clock is 3600 s ahead",
                        "bucket photos: 1 change, 93 s behind; cat: the pool is full; tried again within 10 s",
                        "from west: no news for 60 s");
        assertThat(run("sync status --format=json")).contains("\"behind_seconds\":93", "cat: the pool is full");
        assertThat(run("bucket sync status --bucket=photos")).contains("written 0 s ago; the pool is full");
    }

    /** A gateway that starts while the link is down knows neither the other clock nor, at first, its own logs. */
    @Test
    void nothingHasCaughtUpWithoutACountOfKnownAge() throws IOException {
        report(
                new SyncStatus.PeerZoneSyncStatus("w", "no answer", "", "", 0, 0, SyncBacklog.UNKNOWN),
                nothingToSend(Duration.ofHours(1)));
        assertThat(run("sync status")).contains("no answer; tried again").doesNotContain("caught up");
        assertThat(run("bucket sync status --bucket=photos")).doesNotContain("caught up");
    }

    @Test
    void nothingHasCaughtUpThatIsNotReplicated() throws IOException {
        SyncBacklog none = nothingToSend(Duration.ZERO);
        report(new SyncStatus.PeerZoneSyncStatus("w", "", "", "", 0, 0, none), none);
        assertThat(run("bucket sync status --bucket=photos")).contains("to west: caught up", "from west: caught up");
        run("bucket sync disable --bucket=photos");
        assertThat(run("bucket sync status --bucket=photos")).doesNotContain("caught up");

        run("sync group create --group-id=g --status=enabled");
        run("sync group flow create --group-id=g --flow-id=f --flow-type=directional"
                + " --source-zone=east --dest-zone=west");
        run("sync group pipe create --group-id=g --pipe-id=p --source-zones=* --dest-zones=*");
        run("period update --commit");
        assertThat(run("sync status")).contains("to west: caught up", "from west: off, because the sync policy");
    }

    @Test
    void aRefusedPromotionIsNotLeftForTheNextCommit() throws IOException {
        pull();
        run("zone create --rgw-zone=west");
        site.store().put(ZoneConfigStore.PERIOD, site.store().draft().join()).join();
        site.store().remove(ZoneConfigStore.DRAFT).join();
        assertThat(run("zone promote")).contains("cannot become the master");
        assertThat(site.store().read(ZoneConfigStore.DRAFT).join()).isNull();
    }

    @Test
    void aClusterBecomesARealmAndLeavesItAgain() throws IOException {
        migrate();
        assertThat(run("sync status")).contains("(earth)", "(world)", "(east)");
        addWest();
        run("period update --commit");
        assertThat(run("realm delete")).contains("zone west is in the realm, too");
        run("zone delete --rgw-zone=west");
        run("period update --commit");

        assertThat(run("realm delete --rgw-realm=earth")).isEmpty();
        assertThat(run("zone list")).contains("[\"default\"]");
    }

    @Test
    void anEditedZoneGroupIsTakenAsAWholeOrNotAtAll(@TempDir Path directory) throws IOException {
        migrate();
        Path file = directory.resolve("group.json");
        String edited = run("zonegroup get")
                .replace("http://a:80", "https://b")
                .replace("\"read_only\":\"false\"", "\"read_only\":\"true\"");
        Files.writeString(file, edited.replace("\"hostnames\":[]", "\"hostnames\":[\"b\"]"));
        assertThat(run("zonegroup set --infile=" + file))
                .isEqualTo("! ERROR: /hostnames cannot be changed with this command\n= 95\n");
        Files.writeString(file, edited);
        assertThat(run("zonegroup set --infile=" + file)).isEqualTo(edited);

        Files.writeString(file, run("zone get").replace("\"S\"", "\"T\""));
        run("zone set --infile=" + file);
        assertThat(run("zone get")).contains("\"secret_key\":\"T\"");
        run("period update --commit");
        assertThat(gateway.metadata().multisite().callbacks().isReadOnly()).isTrue();
        run("zone promote");
        assertThat(gateway.metadata().multisite().callbacks().isReadOnly()).isFalse();
    }

    @Test
    void aSourceStaysOneUnderANewNameAndTheStatusNamesAZoneThatIsNone() throws IOException {
        migrate();
        addWest();
        run("zone modify --rgw-zone=east --sync-from-all=false");
        run("zone modify --rgw-zone=west --sync-from-all=false --sync-from=east");
        run("zone rename --rgw-zone=east --zone-new-name=north");
        run("period update --commit");

        assertThat(run("sync info")).contains("\"dests\":[{\"id\":\"all\"");
        assertThat(run("sync status"))
                .contains("to west: not counted yet", "from west: off, because west is not in the sync_from of north");
    }

    @Test
    void theStatusOfABucketNamesEachChangeThatWaits() throws IOException {
        migrate();
        addWest();
        run("period update --commit");
        bucket("photos");
        store("photos", "cat");
        store("photos", "dog");

        assertThat(run("bucket sync status --bucket=photos --object=dog"))
                .contains(
                        "to west: 1 change to send",
                        "dog (version null): written 0 s ago; no gateway of this zone reports");
        assertThat(run("sync info --bucket=photos"))
                .contains("\"dests\":[{\"id\":\"all\",\"source\":{\"zone\":\"east\"");
    }

    /** Upstream Ceph lacks these commands. */
    @Test
    void sessionsAreRevokedAndTheOwnerOfObjectsIsChosen() throws IOException {
        run("user create --uid=s --display-name=S");
        assertThat(run("user revoke-sessions --uid=s")).startsWith("ended the sessions of s;");
        assertThat(run("role revoke-sessions --role-name=none")).contains("There is no role none");
        assertThat(run("ownership get")).contains("\"bucket-owner\"");
        assertThat(run("ownership set --object-owner=uploader")).contains("\"uploader\"");
        assertThat(run("ownership set --object-owner=nobody")).endsWith("= 22\n");
        assertThat(run("ownership set --object-owner=bucket-owner")).contains("\"bucket-owner\"");
    }
}
