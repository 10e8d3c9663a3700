package io.spirula.mgr.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.command.Json;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsCompat;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.common.message.mon.MdsBeacon;
import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.mon.backup.MonStoreBackup;
import io.spirula.mon.daemon.BackupFixture;
import io.spirula.mon.daemon.FakeConnection;
import io.spirula.mon.daemon.TestMonitor;
import io.spirula.mon.election.Elector;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the manager map and the volumes of a monitor whose store was restored or rebuilt. */
class RestoredMonitorTest extends BackupFixture<TestManager> {
    RestoredMonitorTest() {
        super(new TestManager(), store -> new TestManager(store, false));
    }

    @Test
    void theMapsComeFromTheOsdsAndAllElseFromTheBackupAndNoNumberIsUsedTwice() {
        MonStoreBackup backup = backup();
        pool(mon, "new");
        mon.bootOsd(1);
        mon.command("{\"prefix\":\"mgr fail\"}");
        long globalId = mon.daemon.auth().assign();
        EntityAuth newKey = new EntityAuth(mon.daemon.auth().newKey(), Map.of("mon", "allow *"));
        collected.addKey(EntityName.parse("osd.0"), newKey);
        // The OSDs have trimmed all maps that the backup knows, and the next ones.
        collect(mon, 0, map(mon).epoch());
        collect(mon, 1, map(mon).epoch());

        TestManager again = restored(backup);
        var services = again.daemon;
        assertThat(services.osdmap().firstCommitted()).isGreaterThan(backup.epoch() + 1);
        assertThat(again.output("{\"prefix\":\"osd pool ls\"}")).isEqualTo("old\nnew\n");
        assertThat(again.output("{\"prefix\":\"config-key get\",\"key\":\"k\"}"))
                .isEqualTo("v");
        assertThat(services.options().of(EntityName.parse("osd.1"), "")).containsEntry("osd_max_backfills", "7");
        assertThat(services.auth().entities())
                .containsEntry(EntityName.client("app"), mon.daemon.auth().find(EntityName.client("app")))
                .containsEntry(
                        EntityName.parse("osd.0"), new EntityAuth(newKey.key(), Map.of("mon", "allow profile osd")));
        assertThat(services.auth().assign()).isGreaterThan(globalId + 1_000_000);
        assertThat(services.mgrmap().map().epoch())
                .isGreaterThan(mon.daemon.mgrmap().map().epoch());
        assertThat(services.monmap().map().epoch()).isGreaterThan(1);
        assertThat(services.paxos().lastCommitted())
                .isGreaterThan(mon.daemon.paxos().lastCommitted());
        pool(again, "later");
        assertThat(map(again).poolId("later")).isGreaterThan(map(mon).poolId("new"));
        assertThat(MonStoreBackup.decode(again.command(BACKUP).output()).epoch())
                .isEqualTo(map(again).epoch());
    }

    private static MonCommandAck run(TestManager at, String prefix, Object... arguments) {
        Json json = Json.object().put("prefix", prefix);
        for (int i = 0; i < arguments.length; i += 2) {
            json.put((String) arguments[i], arguments[i + 1]);
        }
        return at.command(Json.render(json, "json").utf8());
    }

    private void createVolume(String name) {
        assertThat(run(mon, "fs volume create", "name", name).result()).isZero();
    }

    private static FsMap fileSystems(TestManager of) {
        return of.daemon.mdsmap().map();
    }

    /** Starts a metadata server, and returns the state that it is given. */
    private static MdsState startMds(TestManager at, String name, long gid) {
        FakeConnection mds = new FakeConnection(new EntityName(EntityType.MDS, name), "allow profile mds", (int) gid);
        mds.globalId = gid;
        at.monitor.dispatch(
                mds,
                new MdsBeacon(
                        0,
                        TestMonitor.FSID,
                        gid,
                        MdsState.BOOT,
                        1,
                        name,
                        MdsCompat.ALL,
                        List.of(),
                        Map.of(),
                        Elector.FEATURES,
                        ""));
        at.pass(Duration.ofSeconds(1));
        return Objects.requireNonNull(fileSystems(at).daemons().get(gid)).state();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRankThatWasNewInTheBackupIsReplayedAndNotCreatedAgain(boolean hadDaemons) {
        createVolume("a");
        if (hadDaemons) {
            assertThat(startMds(mon, "m", 101)).isEqualTo(MdsState.CREATING);
            assertThat(startMds(mon, "n", 102)).isEqualTo(MdsState.STANDBY);
        }
        MonStoreBackup backup = backup();
        startMds(mon, "later", 103);
        collect(mon, 0, 1);

        TestManager again = restored(backup);

        assertThat(fileSystems(again).daemons()).isEmpty();
        assertThat(fileSystems(again).fileSystem(1).epoch())
                .isGreaterThan(fileSystems(mon).epoch());
        assertThat(startMds(again, "m", 104)).isEqualTo(MdsState.REPLAY);
        assertThat(collected.missingFileSystems()).isEmpty();
    }

    @Test
    void fileSystemsWithoutPoolsAreGoneAndNewerOnesAreNamedAndProtected() {
        createVolume("gone");
        createVolume("kept");
        MonStoreBackup backup = backup();
        assertThat(run(mon, "fs volume rm", "vol_name", "gone", "yes-i-really-mean-it", "--yes-i-really-mean-it")
                        .result())
                .isZero();
        createVolume("new");
        pool(mon, "more");
        run(mon, "fs add_data_pool", "fs_name", "kept", "pool", "more");
        collect(mon, 0, 1);

        TestManager again = restored(backup);

        assertThat(fileSystems(again).fileSystems().values())
                .extracting(MdsMap::name)
                .containsExactly("kept");
        assertThat(collected.missingFileSystems())
                .containsExactly(
                        "the file system new is missing: ceph fs new new cephfs.new.meta cephfs.new.data --force"
                                + " --recover; ceph fs set new joinable true",
                        "a data pool of kept is missing: ceph fs add_data_pool kept more");
        // No OSD has reported the pool's objects yet.
        assertThat(run(again, "fs volume create", "name", "new").text()).contains("an earlier file system");
        for (boolean recover : List.of(false, true)) {
            assertThat(run(
                                    again,
                                    "fs new",
                                    "fs_name",
                                    "new",
                                    "metadata",
                                    "cephfs.new.meta",
                                    "data",
                                    "cephfs.new.data",
                                    "force",
                                    true,
                                    "recover",
                                    recover)
                            .result())
                    .isEqualTo(recover ? 0 : -Errno.EINVAL);
        }
    }

    @Test
    void aStoreThatIsRebuiltWithoutABackupNamesTheFileSystemsAndUsesNoEpochTwice() {
        createVolume("a");
        collect(mon, 0, 1);

        collected.finish(
                List.of(mon.daemon.monmap().map().monitor(0)),
                Keyring.EMPTY,
                mon.reactor.clock().now());

        assertThat(collected.missingFileSystems()).singleElement().asString().contains("ceph fs new a ");
        assertThat(fileSystems(new TestManager(made, false)).epoch())
                .isGreaterThan(fileSystems(mon).epoch());
    }
}
