package io.spirula.mon.daemon;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.fs.MdsCompat;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.common.message.HealthChecks;
import io.spirula.common.message.mon.FsMapUserMessage;
import io.spirula.common.message.mon.MdsBeacon;
import io.spirula.common.message.mon.MdsHealthMetric;
import io.spirula.common.message.mon.MdsMapMessage;
import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.common.message.mon.MonSubscribe;
import io.spirula.common.message.mon.RemoveSnaps;
import io.spirula.common.mgrlink.SubvolumeLocation;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.common.types.IntervalSet;
import io.spirula.mgr.daemon.ModuleClientFactories;
import io.spirula.mgr.volumes.SubvolumeBackend;
import io.spirula.mon.election.Elector;
import io.spirula.mon.store.StoreTransaction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plays metadata servers against a monitor, in simulated time. */
class MetadataServersTest {
    private TestMonitor mon = new TestMonitor(new ModuleClientFactories(null, (config, clock) -> new OneSubvolume()));
    private int started;

    /** A metadata server that sends beacons when the test says so. */
    private final class Daemon {
        final FakeConnection connection;
        final String name;
        String prefers = "";
        List<MdsHealthMetric> health = List.of();
        long seq;

        Daemon(String name) {
            this(name, "allow profile mds");
        }

        Daemon(String name, String caps) {
            this.name = name;
            connection = new FakeConnection(new EntityName(EntityType.MDS, name), caps, 6800 + ++started);
            connection.globalId = 100L + started;
            subscribe(connection, "mdsmap");
            ask(MdsState.BOOT);
        }

        MdsMap map() {
            List<MdsMapMessage> maps = connection.sent(MdsMapMessage.class);
            return maps.isEmpty() ? MdsMap.EMPTY : maps.getLast().decoded();
        }

        MdsState state() {
            MdsInfo self = map().daemons().get(connection.globalId);
            return self == null ? MdsState.DNE : self.state();
        }

        void ask(MdsState... states) {
            for (MdsState state : states) {
                send(map().epoch(), state);
            }
        }

        void send(int epochSeen, MdsState state) {
            mon.monitor.dispatch(
                    connection,
                    new MdsBeacon(
                            epochSeen,
                            TestMonitor.FSID,
                            connection.globalId,
                            state,
                            ++seq,
                            name,
                            name.startsWith("spirula") ? MdsCompat.ALL.plus(MdsCompat.SPIRULA) : MdsCompat.ALL,
                            health,
                            Map.of("hostname", "here"),
                            Elector.FEATURES,
                            prefers));
            mon.pass(Duration.ofMillis(10));
        }

        boolean isBlocklisted() {
            return mon.daemon
                    .osdmap()
                    .map()
                    .blocklist()
                    .containsKey(connection.peerAddrs().front().withKind(EntityAddr.Kind.ANY));
        }
    }

    @BeforeEach
    void createFileSystem() {
        mon.bootOsd(0);
        createFileSystem("a");
    }

    private void createFileSystem(String name) {
        run("osd pool create", "pool", name + ".meta");
        run("osd pool create", "pool", name + ".data");
        run("fs new", "fs_name", name, "metadata", name + ".meta", "data", name + ".data");
    }

    private static String json(String prefix, String... arguments) {
        Json json = Json.object().put("prefix", prefix);
        for (int i = 0; i < arguments.length; i += 2) {
            json.put(arguments[i], arguments[i + 1]);
        }
        return Json.render(json, "json").utf8();
    }

    private String run(String prefix, String... arguments) {
        MonCommandAck ack = mon.command(json(prefix, arguments));
        assertThat(ack.result()).as(ack.text()).isZero();
        mon.pass(Duration.ofMillis(10));
        return ack.output().utf8();
    }

    private void set(String name, String value) {
        run("fs set", "fs_name", "a", "var", name, "val", value);
    }

    private void subscribe(FakeConnection who, String what) {
        mon.monitor.dispatch(who, new MonSubscribe(Map.of(what, new MonSubscribe.Item(0, false)), ""));
    }

    private Daemon active(String name) {
        Daemon daemon = new Daemon(name);
        assertThat(daemon.state()).isEqualTo(MdsState.CREATING);
        daemon.ask(MdsState.ACTIVE);
        return daemon;
    }

    /** Advances the clock while only some daemons send beacons. */
    private void pass(int seconds, Daemon... alive) {
        for (int i = 0; i < seconds; i++) {
            mon.pass(Duration.ofSeconds(1));
            Stream.of(alive).forEach(daemon -> daemon.ask(daemon.state()));
        }
    }

    private MonCommandAck sure(String prefix, String... arguments) {
        return mon.command(json(prefix, arguments).replaceFirst("}\\s*$", ",\"yes_i_really_mean_it\":true}"));
    }

    @Test
    void aDaemonWithALongJournalIsFailedOnlyByASenderWhoIsSure() {
        Daemon daemon = active("x");
        daemon.health = List.of(new MdsHealthMetric(MdsHealthMetric.TRIM, HealthChecks.Severity.WARN, "", Map.of()));
        daemon.ask(MdsState.ACTIVE);

        assertThat(mon.command(json("mds fail", "role_or_gid", "x")).result()).isEqualTo(-Errno.EPERM);
        assertThat(mon.command(json("fs fail", "fs_name", "a")).text()).endsWith("pass --yes-i-really-mean-it");
        assertThat(daemon.isBlocklisted()).isFalse();
        assertThat(sure("mds fail", "role_or_gid", "x").result()).isZero();
        assertThat(daemon.isBlocklisted()).isTrue();
    }

    @Test
    void aFileSystemIsRenamedWhileItIsDownAndRefusesClients() {
        active("x");
        run("config set", "who", "mds.x", "name", "mds_join_fs", "value", "a");
        String[] names = {"fs_name", "a", "new_fs_name", "b"};
        assertThat(mon.command(json("fs rename", names)).text()).contains("Add --yes-i-really-mean-it");
        assertThat(sure("fs rename", names).text()).startsWith("CephFS 'a' is not offline");
        run("fs fail", "fs_name", "a");
        assertThat(sure("fs rename", names).text()).startsWith("CephFS 'a' doesn't refuse clients");
        set("refuse_client_session", "true");
        assertThat(sure("fs rename", "fs_name", "a", "new_fs_name", "a").result())
                .isEqualTo(-Errno.EINVAL);
        assertThat(sure("fs rename", "fs_name", "c", "new_fs_name", "d").result())
                .isEqualTo(-Errno.ENOENT);

        assertThat(sure("fs rename", names).text()).startsWith("File system is renamed.");

        assertThat(run("fs ls")).startsWith("name: b, metadata pool: a.meta");
        assertThat(run("osd pool application get", "pool", "a.data")).contains("\"data\": \"b\"");
        assertThat(run("osd pool application get", "pool", "a.meta")).contains("\"metadata\": \"b\"");
        assertThat(run("config get", "who", "mds.x", "key", "mds_join_fs")).isEqualTo("b\n");
        assertThat(sure("fs rename", names).text()).startsWith("File system may already have been renamed.");
    }

    @Test
    void theKeysOfSubvolumesFollowARenamedVolume() {
        run("fs fail", "fs_name", "a");
        set("refuse_client_session", "true");
        var auth = mon.daemon.auth();
        for (String id : List.of("tenant", "other")) {
            auth.put(
                    EntityName.client(id),
                    new EntityAuth(
                            auth.newKey(),
                            Map.of(
                                    "osd",
                                    "allow rw pool=a.data namespace=n",
                                    "mds",
                                    "allow rw fsname=a path=/volumes/g/s")));
        }
        run("config-key set", "key", "mgr/volumes/tenant/a/tenant", "val", "t");
        run("osd pool create", "pool", "cephfs.b.data");
        String[] names = {"vol_name", "a", "new_vol_name", "b"};
        assertThat(sure("fs volume rename", names).text())
                .isEqualTo(
                        "Failed to rename data pool 'a.data' to 'cephfs.b.data'; pool 'cephfs.b.data' already exists");
        assertThat(auth.caps(EntityName.client("tenant"), "osd")).contains("pool=a.data");
        run("osd pool rename", "srcpool", "cephfs.b.data", "destpool", "unrelated");

        assertThat(sure("fs volume rename", names).output().utf8()).isEqualTo("FS volume 'a' renamed to 'b'");

        assertThat(run("fs ls")).startsWith("name: b, metadata pool: cephfs.b.meta, data pools: [cephfs.b.data");
        assertThat(run("config-key ls")).contains("tenant/b/tenant").doesNotContain("tenant/a/");
        assertThat(auth.caps(EntityName.client("tenant"), "osd")).isEqualTo("allow rw pool=cephfs.b.data namespace=n");
        assertThat(auth.caps(EntityName.client("tenant"), "mds")).isEqualTo("allow rw fsname=b path=/volumes/g/s");
        assertThat(auth.caps(EntityName.client("other"), "osd")).contains("pool=a.data");
        assertThat(auth.caps(EntityName.client("other"), "mds")).contains("fsname=a ");
    }

    @Test
    void aVolumeIsCreatedOnTheGivenPools() {
        run("osd pool create", "pool", "m");
        run("osd pool create", "pool", "d");
        assertThat(mon.command(json("fs volume create", "name", "v", "meta_pool", "m"))
                        .text())
                .isEqualTo("data pool name isn't passed");
        run("fs volume create", "name", "v", "meta_pool", "m", "data_pool", "d");
        assertThat(run("fs ls")).contains("name: v, metadata pool: m, data pools: [d");
    }

    @Test
    void subvolumesWithEarmarksOrACharacterMappingAreRefused() {
        for (String argument : List.of("\"earmark\":\"nfs\"", "\"normalization\":\"nfc\"", "\"casesensitive\":false")) {
            MonCommandAck ack = mon.command(
                    "{\"prefix\":\"fs subvolume create\",\"vol_name\":\"a\",\"sub_name\":\"s\"," + argument + "}");
            assertThat(ack.result()).isEqualTo(-Errno.EOPNOTSUPP);
            assertThat(ack.text()).endsWith("are not supported");
        }
    }

    @Test
    void aSilentDaemonIsBlocklistedInTheEpochThatItsSuccessorWaitsFor() {
        Daemon first = active("m");
        Daemon second = new Daemon("n");
        pass(13, second);
        assertThat(second.state()).isEqualTo(MdsState.STANDBY);
        pass(3, second);
        assertThat(second.state()).isEqualTo(MdsState.REPLAY);
        assertThat(first.isBlocklisted()).isTrue();
        assertThat(mon.daemon.osdmap().mapOf(second.map().lastFailureOsdEpoch()))
                .extracting(map -> map.blocklist().size())
                .isEqualTo(1);
        assertThat(run("health")).contains("1 filesystem is degraded");
        first.ask(MdsState.ACTIVE);
        assertThat(first.state()).isEqualTo(MdsState.DNE);
        second.ask(MdsState.RECONNECT, MdsState.REJOIN, MdsState.CLIENTREPLAY, MdsState.ACTIVE);
        assertThat(run("mds stat")).isEqualTo("a:1 {0=n=up:active}\n");
        assertThat(run("health")).contains("insufficient standby");
    }

    @ParameterizedTest
    @CsvSource({"ceph, spirula", "spirula, ceph"})
    void aFileSystemGoesOnlyToServersOfItsFormat(String kind, String otherKind) {
        active(kind + "1");
        Daemon other = new Daemon(otherKind);
        run("mds fail", "role_or_gid", "0");
        pass(2, other);

        assertThat(other.state()).isEqualTo(MdsState.STANDBY);
        assertThat(new Daemon(kind + "2").state()).isEqualTo(MdsState.REPLAY);
    }

    @Test
    void nothingIsReplacedWhileNoDaemonIsHeard() {
        Daemon first = active("m");
        Daemon second = new Daemon("n");
        pass(60);
        assertThat(run("mds stat")).isEqualTo("a:1 {0=m=up:active(laggy or crashed)} 1 up:standby\n");
        first.ask(MdsState.ACTIVE);
        assertThat(run("mds stat")).startsWith("a:1 {0=m=up:active}");
        assertThat(second.isBlocklisted()).isFalse();
    }

    @Test
    void aDaemonThatStartsAgainTakesOverFromItsEarlierSelfImmediately() {
        Daemon before = active("m");
        assertThat(new Daemon("m").state()).isEqualTo(MdsState.REPLAY);
        assertThat(before.isBlocklisted()).isTrue();
    }

    @Test
    void theFollowerOfARankIsPreferredToAStandby() {
        Daemon first = active("m");
        Daemon follower = new Daemon("n");
        set("allow_standby_replay", "true");
        assertThat(follower.state()).isEqualTo(MdsState.STANDBY_REPLAY);
        Daemon standby = new Daemon("o");
        first.ask(MdsState.DNE);
        assertThat(follower.state()).isEqualTo(MdsState.REPLAY);
        follower.ask(MdsState.RECONNECT, MdsState.REJOIN, MdsState.ACTIVE);
        assertThat(standby.state()).isEqualTo(MdsState.STANDBY_REPLAY);
    }

    @Test
    void aStandbyThatPrefersTheFileSystemReplacesADaemonThatDoesNot() {
        Daemon first = active("m");
        Daemon second = new Daemon("n");
        second.prefers = "a";
        second.ask(MdsState.STANDBY);
        assertThat(second.state()).isEqualTo(MdsState.REPLAY);
        assertThat(first.isBlocklisted()).isTrue();
    }

    @Test
    void ranksFollowMaxMds() {
        active("m");
        set("max_mds", "2");
        Daemon second = active("n");
        set("max_mds", "1");
        assertThat(second.state()).isEqualTo(MdsState.STOPPING);
        second.ask(MdsState.STOPPED);
        assertThat(second.state()).isEqualTo(MdsState.DNE);
        set("max_mds", "2");
        assertThat(new Daemon("n").state()).isEqualTo(MdsState.STARTING);
    }

    @Test
    void aDamagedRankStaysDownUntilItIsRepaired() {
        active("m").ask(MdsState.DAMAGED);
        Daemon second = new Daemon("n");
        assertThat(second.state()).isEqualTo(MdsState.STANDBY);
        assertThat(run("health")).startsWith("HEALTH_ERR").contains("1 mds daemon damaged");
        run("mds repaired", "role", "a:0");
        assertThat(second.state()).isEqualTo(MdsState.REPLAY);
    }

    @Test
    void aRequestOnTheBasisOfAnOldMapIsIgnoredAndAnIllegalOneRemovesTheDaemon() {
        Daemon daemon = new Daemon("m");
        daemon.send(daemon.map().epoch() - 1, MdsState.STANDBY);
        assertThat(daemon.state()).isEqualTo(MdsState.CREATING);
        daemon.ask(MdsState.REJOIN);
        assertThat(daemon.state()).isEqualTo(MdsState.DNE);
        assertThat(new Daemon("n").state()).isEqualTo(MdsState.CREATING);
    }

    @Test
    void aKeyWithoutTheProfileCannotJoin() {
        new Daemon("m", "allow rw");
        assertThat(run("mds stat")).isEqualTo("a:0\n");
    }

    @Test
    void theComplaintsOfADaemonAreHealthChecksWhileItRepeatsThem() {
        Daemon daemon = active("m");
        daemon.health = List.of(new MdsHealthMetric(
                MdsHealthMetric.READ_ONLY, HealthChecks.Severity.WARN, "read-only", Map.of("why", "EIO")));
        pass(1, daemon);
        assertThat(run("health", "detail", "detail"))
                .contains("MDS_READ_ONLY: 1 MDSs are read only", "mds.m(mds.0): read-only why: EIO")
                .contains("EIO\n    runbook: docs/operate/health-checks.md#mds_read_only\n");
        daemon.health = List.of();
        pass(1, daemon);
        assertThat(run("health")).doesNotContain("read only");
    }

    @Test
    void aKeyForOneFileSystemNeitherSeesNorChangesAnother() {
        createFileSystem("b");
        mon.command("{\"prefix\":\"auth add\",\"entity\":\"client.b\",\"caps\":[\"mon\",\"allow rw fsname=b\"]}");
        FakeConnection client = new FakeConnection(EntityName.client("b"), "allow rw fsname=b", 1);
        List.of("fsmap.user", "mdsmap", "mdsmap.1", "mdsmap.2").forEach(what -> subscribe(client, what));
        assertThat(client.last(FsMapUserMessage.class).map().names().values()).containsExactly("b");
        assertThat(client.sent(MdsMapMessage.class))
                .extracting(MdsMapMessage::fsName)
                .containsExactly("b");
        assertThat(mon.command(client, json("fs fail", "fs_name", "a"), Bytes.EMPTY)
                        .result())
                .isEqualTo(-Errno.ENOENT);
        assertThat(mon.command(client, json("fs fail", "fs_name", "b"), Bytes.EMPTY)
                        .result())
                .isZero();
    }

    @Test
    void theMapAndTheMetadataSurviveARestartWithANewGracePeriod() {
        active("m");
        String dump = run("fs dump");
        mon.daemon.stop();
        mon = new TestMonitor(mon.store, false);
        pass(10);
        assertThat(run("fs dump")).isEqualTo(dump);
        assertThat(run("mds metadata", "who", "0")).contains("here");
    }

    @Test
    void aStoreFromBeforeFileSystemsGetsTheFirstMap() {
        mon.daemon.stop();
        StoreTransaction erasing = new StoreTransaction();
        mon.store.scan(
                "mdsmap", "", (key, value) -> !erasing.erase("mdsmap", key).isEmpty());
        mon.store.apply(erasing);
        mon = new TestMonitor(mon.store, false);
        assertThat(run("fs dump")).startsWith("e1\n").contains("No filesystems configured");
        createFileSystem("b");
        assertThat(run("mds stat")).isEqualTo("b:0\n");
    }

    @Test
    void snapshotsOfAFileSystemAreRemovedFromItsPoolOnce() {
        FakeConnection daemon = active("m").connection;
        RemoveSnaps request = new RemoveSnaps(Map.of(2, List.of(3L, 4L), 99, List.of(3L)));
        mon.monitor.dispatch(daemon, request);
        pass(2);
        OsdMap map = mon.daemon.osdmap().map();
        assertThat(map.removedSnapsQueue()).isEqualTo(Map.of(2L, IntervalSet.of(3, 2)));
        mon.monitor.dispatch(daemon, request);
        pass(2);
        assertThat(mon.daemon.osdmap().map().epoch()).isEqualTo(map.epoch());
        assertThat(daemon.sent(RemoveSnaps.class)).containsExactly(request, request);
    }

    @Test
    void aSessionForOneFileSystemStaysLimitedWithoutStoredMonCapsAndInTheVolumesModule() {
        createFileSystem("b");
        FakeConnection client = new FakeConnection(EntityName.client("removed"), "allow rw fsname=b", 1);
        mon.command("{\"prefix\":\"auth add\",\"entity\":\"client.removed\",\"caps\":[\"mgr\",\"allow rw\"]}");

        for (String command : List.of(
                json("fs fail", "fs_name", "a"),
                json("fs volume rm", "vol_name", "a", "yes-i-really-mean-it", "--yes-i-really-mean-it"),
                json("fs volume create", "name", "c"))) {
            assertThat(mon.command(client, command, Bytes.EMPTY).result())
                    .as(command)
                    .isIn(-Errno.ENOENT, -Errno.EPERM);
        }
        assertThat(mon.command(client, json("fs status"), Bytes.EMPTY).output().utf8())
                .contains("b.meta")
                .doesNotContain("a.meta");
        assertThat(mon.command(client, json("fs volume ls"), Bytes.EMPTY)
                        .output()
                        .utf8())
                .contains("\"b\"")
                .doesNotContain("\"a\"");
    }

    @Test
    void aPoolOfAFileSystemGetsNoPoolSnapshot() {
        assertThat(mon.command(json("osd pool mksnap", "pool", "a.data", "snap", "s"))
                        .result())
                .isEqualTo(-Errno.EOPNOTSUPP);
    }

    @Test
    void theMetricsNameFileSystemsAndTheirDaemons() {
        active("m");
        var metrics = mon.mgr().prometheus();
        try {
            assertThat(metrics.write(mon.metrics()).toString())
                    .contains(
                            "ceph_fs_metadata{data_pools=\"2\",fs_id=\"1\",metadata_pool=\"1\",name=\"a\"} 1",
                            "ceph_mds_metadata{ceph_daemon=\"mds.m\",fs_id=\"1\",hostname=\"here\"");
        } finally {
            metrics.stop();
        }
    }

    @Test
    void theSnapshotsOfOtherPoolsAreNotRemoved() {
        run("osd pool create", "pool", "images");

        mon.monitor.dispatch(active("m").connection, new RemoveSnaps(Map.of(3, List.of(3L))));
        pass(2);

        assertThat(mon.daemon.osdmap().map().poolId("images")).isEqualTo(3);
        assertThat(mon.daemon.osdmap().map().removedSnapsQueue()).isEmpty();
    }

    @Test
    void theKeyOfASubvolumeHoldsOnlyInItsFileSystem() {
        active("m");
        String path = "/volumes/_nogroup/s/1";
        mon.command(
                "{\"prefix\":\"auth add\",\"entity\":\"client.t\",\"caps\":[\"mds\",\"allow r path=" + path + "\"]}");
        String command = "{\"prefix\":\"fs subvolume %s\",\"vol_name\":\"a\",\"sub_name\":\"s\"%s}";
        String list = command.formatted("authorized_list", "");
        assertThat(mon.command(list).output().utf8()).contains("\"t\": \"r\"");

        assertThat(authorize("t").result()).isZero();

        EntityAuth key = requireNonNull(mon.daemon.auth().find(EntityName.client("t")));
        assertThat(key.caps()).containsEntry("mds", "allow rw fsname=a path=" + path);
        assertThat(mon.command(list).output().utf8()).contains("\"t\": \"rw\"");
        mon.command(command.formatted("deauthorize", ",\"auth_id\":\"t\""));
        assertThat(mon.daemon.auth().find(EntityName.client("t"))).isNull();
    }

    @Test
    void deauthorizingFindsAGrantBeforeASemicolon() {
        active("m");
        assertThat(authorize("t").result()).isZero();
        String caps = "allow rw fsname=a path=/volumes/_nogroup/s/1; allow r path=/public";
        mon.command("{\"prefix\":\"auth caps\",\"entity\":\"client.t\",\"caps\":[\"mds\",\"" + caps + "\"]}");

        mon.command(
                "{\"prefix\":\"fs subvolume deauthorize\",\"vol_name\":\"a\",\"sub_name\":\"s\",\"auth_id\":\"t\"}");

        EntityAuth key = requireNonNull(mon.daemon.auth().find(EntityName.client("t")));
        assertThat(key.caps()).containsEntry("mds", "allow r path=/public");
    }

    @Test
    void authorizingForASubvolumeShowsNoKeyThatPermitsMore() {
        active("m");
        mon.command("{\"prefix\":\"auth add\",\"entity\":\"client.boss\",\"caps\":[\"mon\",\"allow *\"]}");

        for (int repetition = 0; repetition < 2; repetition++) {
            assertThat(authorize("tenant").output().utf8()).endsWith("==\n");
            assertThat(authorize("boss"))
                    .matches(ack -> ack.result() == 0 && ack.output().isEmpty());
        }
        assertThat(authorize("x]\n[client.admin").result()).isEqualTo(-Errno.EINVAL);
    }

    @ParameterizedTest
    @CsvSource({"rgw.x, true", "s3, true", "s3.x, true", "s3x, false"})
    void theKeyOfASubvolumeCannotTakeANameThatReceivesSecrets(String id, boolean denied) {
        active("m");
        mon.command("""
                {"prefix":"config set","who":"client.s3","name":"rgw_crypt_s3_kms_encryption_keys","value":"x"}""");
        mon.command("""
                {"prefix":"auth add","entity":"client.shares","caps":["mon","allow rw","mgr","allow rw"]}""");
        String command = """
                {"prefix":"fs subvolume authorize","vol_name":"a","sub_name":"s","tenant_id":"t","auth_id":"%s"}""";
        FakeConnection sender = new FakeConnection(EntityName.client("shares"), "allow rw", 9100);

        assertThat(mon.command(sender, command.replace("%s", id), Bytes.EMPTY).result())
                .isEqualTo(denied ? -Errno.EACCES : 0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            allow rw                                          | t1 h/x  | "roots":["g/t1","h/x"].*"own_only":false
            allow module volumes with vol_name=a rw           | h/x     | "roots":["h/x"].*"own_only":false
            allow module volumes with group_name=g rw         | t1 g/x/ | "roots":["g/t1","g/x"].*"own_only":true
            allow module volumes with group_name=g rw         | t1 h/x  |
            allow command "fs quiesce" with group_name=g      | t1      | "owner":"client.csi","own_only":true
            allow command "fs quiesce" with group_name=g      | file:h/x |
            allow command "fs quiesce" with members prefix "[t" | t1 t2 | "own_only":true
            allow command "fs quiesce" with members prefix "[t" | t1 x  |
            allow module volumes with vol_name=b rw           | t1      |
            allow r                                           | t1      |
            """)
    void aKeyQuiescesOnlyTheMembersThatItsCapabilitiesName(String caps, String members, @Nullable String forwarded) {
        active("spirula");
        Json key = Json.object().put("prefix", "auth add").put("entity", "client.csi");
        mon.command(Json.render(key.put("caps", List.of("mon", "allow rw", "mgr", caps)), "json")
                .utf8());
        Json command = Json.object()
                .put("prefix", "fs quiesce")
                .put("vol_name", "a")
                .put("group_name", "g")
                .put("members", List.of(members.split(" ")));
        FakeConnection sender = new FakeConnection(EntityName.client("csi"), "allow rw", 9100);

        MonCommandAck ack = mon.command(sender, Json.render(command, "json").utf8(), Bytes.EMPTY);

        assertThat(ack.result()).as(ack.text()).isEqualTo(forwarded == null ? -Errno.EACCES : 0);
        assertThat(ack.output().utf8()).containsPattern(forwarded == null ? "^$" : forwarded.replace("[", "\\["));
    }

    private MonCommandAck authorize(String id) {
        Json command = Json.object()
                .put("prefix", "fs subvolume authorize")
                .put("vol_name", "a")
                .put("sub_name", "s")
                .put("auth_id", id)
                .put("tenant_id", "t")
                .put("allow_existing_id", true);
        return mon.command(Json.render(command, "json").utf8());
    }

    /** A volume with a single subvolume and an empty trash. */
    private static final class OneSubvolume implements SubvolumeBackend {
        @Override
        public CompletableFuture<CommandHandlerResult> run(Volume volume, CommandInvocation call) {
            return CompletableFuture.completedFuture(CommandHandlerResult.text(""));
        }

        @Override
        public CompletableFuture<SubvolumeLocation> locate(Volume volume, CommandInvocation call) {
            return CompletableFuture.completedFuture(
                    new SubvolumeLocation("/volumes/_nogroup/s/1", "a.data", "fsvolumens_s"));
        }

        @Override
        public CompletableFuture<List<String>> paths(Volume volume, List<CommandInvocation> calls) {
            return CompletableFuture.completedFuture(calls.stream()
                    .map(call -> call.string("group_name") + "/" + call.string("sub_name"))
                    .toList());
        }

        /** Answers with the command. */
        @Override
        public CompletableFuture<CommandHandlerResult> tell(MdsInfo daemon, Json command, Duration patience) {
            return CompletableFuture.completedFuture(CommandHandlerResult.output(Json.render(command, "json")));
        }

        @Override
        public CompletableFuture<Optional<VolumeUsage>> usage(Volume volume) {
            return CompletableFuture.completedFuture(Optional.empty());
        }

        @Override
        public CompletableFuture<Boolean> work(Volume volume) {
            return CompletableFuture.completedFuture(true);
        }

        @Override
        public void retain(Set<Integer> volumes) {}

        @Override
        public void close() {}
    }
}
