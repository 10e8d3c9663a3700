package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.common.message.HealthChecks;
import io.spirula.common.message.mon.FsMapUserMessage;
import io.spirula.common.message.mon.MdsHealthMetric;
import io.spirula.common.message.mon.MdsMapMessage;
import io.spirula.common.message.mon.RemoveSnaps;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import io.spirula.common.types.IntervalSet;
import io.spirula.mon.store.StoreTransaction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plays metadata servers against a monitor, in simulated time. */
class MetadataServersTest extends MetadataServersFixture<TestMonitor> {
    MetadataServersTest() {
        super(new TestMonitor());
    }

    /** Advances the clock while only some daemons send beacons. */
    @SafeVarargs
    private void pass(int seconds, Daemon... alive) {
        for (int i = 0; i < seconds; i++) {
            mon.pass(Duration.ofSeconds(1));
            for (Daemon daemon : alive) {
                daemon.ask(daemon.state());
            }
        }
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
        assertThat(run("health", "detail", "detail")).contains("FS_WITH_FAILED_MDS", "mds.m has stopped reporting");
        first.ask(MdsState.ACTIVE);
        assertThat(run("mds stat")).startsWith("a:1 {0=m=up:active}");
        assertThat(run("health", "detail", "detail")).doesNotContain("FS_WITH_FAILED_MDS");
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
    void aPoolOfAFileSystemGetsNoPoolSnapshot() {
        assertThat(mon.command(json("osd pool mksnap", "pool", "a.data", "snap", "s"))
                        .result())
                .isEqualTo(-Errno.EOPNOTSUPP);
    }

    @Test
    void theSnapshotsOfOtherPoolsAreNotRemoved() {
        run("osd pool create", "pool", "images");

        mon.monitor.dispatch(active("m").connection, new RemoveSnaps(Map.of(3, List.of(3L))));
        pass(2);

        assertThat(mon.daemon.osdmap().map().poolId("images")).isEqualTo(3);
        assertThat(mon.daemon.osdmap().map().removedSnapsQueue()).isEmpty();
    }
}
