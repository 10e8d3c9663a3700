package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsCompat;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.common.message.mon.MdsBeacon;
import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.common.types.Uuid;
import io.spirula.mon.backup.MonStoreBackup;
import io.spirula.mon.election.Elector;
import io.spirula.mon.osdmap.OsdmapHistoryRebuilder;
import io.spirula.mon.store.MemoryKeyValueStore;
import io.spirula.mon.store.StoreFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MonBackupRestorerTest {
    private static final String BACKUP = "{\"prefix\":\"mon backup\"}";

    private final TestMonitor mon = new TestMonitor();
    private final MemoryKeyValueStore made = new MemoryKeyValueStore();
    private final MonStoreRebuilder collected = new MonStoreRebuilder(made);

    @BeforeEach
    void start() {
        mon.bootOsd(0);
        pool(mon, "old");
        mon.command("{\"prefix\":\"auth add\",\"entity\":\"osd.0\",\"caps\":[\"mon\",\"allow profile osd\"]}");
        mon.command("{\"prefix\":\"auth add\",\"entity\":\"client.app\",\"caps\":[\"mon\",\"allow r\"]}");
        mon.command("{\"prefix\":\"config-key set\",\"key\":\"k\",\"val\":\"v\"}");
        mon.command("{\"prefix\":\"config set\",\"who\":\"osd\",\"name\":\"osd_max_backfills\",\"value\":\"7\"}");
        collected.cluster(TestMonitor.FSID);
    }

    private static void pool(TestMonitor at, String name) {
        assertThat(at.command("{\"prefix\":\"osd pool create\",\"pool\":\"" + name + "\",\"pg_num\":1}")
                        .result())
                .isZero();
    }

    private static OsdMap map(TestMonitor of) {
        return of.daemon.osdmap().map();
    }

    private MonStoreBackup backup() {
        return MonStoreBackup.decode(mon.command(BACKUP).output());
    }

    /** Collects the maps from an epoch on, as an OSD has them. */
    private void collect(TestMonitor source, int osd, int from) {
        OsdmapHistoryRebuilder history = new OsdmapHistoryRebuilder(source.store);
        for (int epoch = from; epoch <= map(source).epoch(); epoch++) {
            collected.addMap(epoch, history.full(epoch), history.increment(epoch));
        }
        collected.addOsd(map(source).osd(osd).uuid());
    }

    private MonBackupRestorer.Result restore(MonStoreBackup backup, Set<Integer> lost, Instant now) {
        MonBackupRestorer restoration = new MonBackupRestorer(backup);
        return restoration.into(collected, restoration.monitors().monitor(0), Keyring.EMPTY, lost, now);
    }

    private TestMonitor restored(MonStoreBackup backup, Integer... lost) {
        restore(backup, Set.of(lost), mon.reactor.clock().now().plus(Duration.ofDays(1)));
        return new TestMonitor(made, false);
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

        TestMonitor again = restored(backup);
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

    @Test
    void aForbiddenTypeOfKeysStaysForbidden() {
        mon.command("{\"prefix\":\"auth rotate\",\"entity\":\"mon.\",\"key_type\":\"aes256k\"}");
        mon.command("{\"prefix\":\"auth rm\",\"entity\":\"client.admin\"}");
        assertThat(mon.command("{\"prefix\":\"mon set\",\"name\":\"auth_allowed_ciphers\",\"value\":\"aes256k\"}")
                        .result())
                .isZero();
        collect(mon, 0, 1);
        var keys = restored(backup()).daemon.auth().keyServer();
        assertThat(keys.find(EntityName.client("app"))).isNotNull();
        assertThat(keys.findAllowed(EntityName.client("app"))).isNull();
    }

    @Test
    void aBackupThatIsNewerThanAllOsdsContinuesTheirMaps() {
        collect(mon, 0, 2);
        pool(mon, "unseen");
        pool(mon, "unseen too");
        TestMonitor again = restored(backup());
        assertThat(again.daemon.osdmap().firstCommitted()).isEqualTo(2);
        assertThat(again.daemon.osdmap().mapOf(map(mon).epoch())).isEqualTo(map(mon));
    }

    @Test
    void aNewerBackupFromAnotherPastIsRefused() {
        TestMonitor other = new TestMonitor();
        other.bootOsd(0);
        pool(other, "different");
        collect(other, 0, 1);
        pool(mon, "more");
        pool(mon, "yet more");
        assertThatThrownBy(() -> restored(backup())).hasMessageContaining("have different maps of epoch");
    }

    @Test
    void everyOsdIsAskedUnlessItIsDeclaredLostAndThenItLosesItsKey() {
        mon.bootOsd(1);
        MonStoreBackup backup = backup();
        collect(mon, 1, 1);
        assertThatThrownBy(() -> restored(backup))
                .isInstanceOf(StoreFailure.class)
                .hasMessageStartingWith("the maps of the OSDs [0] are missing");
        MonBackupRestorer.Result result = restore(backup, Set.of(0), backup.taken());
        assertThat(result.keys().find(EntityName.parse("osd.0"))).isNull();
        assertThat(result.keyless()).containsExactly(1);
    }

    @Test
    void aForeignBackupAndAClockInThePastAreRefused() {
        MonStoreBackup own = backup();
        collect(mon, 0, 1);
        MonStoreBackup foreign =
                new MonStoreBackup(Uuid.ZERO, own.taken(), own.epoch(), own.firstMap(), own.increments(), own.keys());
        assertThatThrownBy(() -> restored(foreign)).hasMessageStartingWith("the backup is of cluster " + Uuid.ZERO);
        assertThatThrownBy(() -> restore(own, Set.of(), own.taken().minusSeconds(60)))
                .hasMessageEndingWith("set the clock");
    }

    @Test
    void everyDamageIsNoticed() {
        Bytes file = mon.command(BACKUP).output();
        for (int at = 0; at < file.size(); at += at < 100 ? 1 : 997) {
            byte[] changed = file.toArray();
            changed[at] ^= 1;
            for (Bytes damaged : List.of(Bytes.wrap(changed), file.slice(0, at))) {
                assertThatThrownBy(() -> MonStoreBackup.decode(damaged)).isInstanceOf(MalformedInput.class);
            }
        }
    }

    @Test
    void aBackupIsOnlyForThoseWhoMayCreateKeysAndHasNoSecretsOfTickets() {
        FakeConnection operator = new FakeConnection(EntityName.client("operator"), "allow rw", 5000);
        assertThat(mon.command(operator, BACKUP, Bytes.EMPTY).result()).isEqualTo(-Errno.EACCES);
        MemoryKeyValueStore contents = new MemoryKeyValueStore();
        contents.apply(backup().keys());
        assertThat(mon.store.get("auth", "rotating")).isNotNull();
        assertThat(contents.get("auth", "rotating")).isNull();
    }

    private static MonCommandAck run(TestMonitor at, String prefix, Object... arguments) {
        Json json = Json.object().put("prefix", prefix);
        for (int i = 0; i < arguments.length; i += 2) {
            json.put((String) arguments[i], arguments[i + 1]);
        }
        return at.command(Json.render(json, "json").utf8());
    }

    private void createVolume(String name) {
        assertThat(run(mon, "fs volume create", "name", name).result()).isZero();
    }

    private static FsMap fileSystems(TestMonitor of) {
        return of.daemon.mdsmap().map();
    }

    /** Starts a metadata server, and returns the state that it is given. */
    private static MdsState startMds(TestMonitor at, String name, long gid) {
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

        TestMonitor again = restored(backup);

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

        TestMonitor again = restored(backup);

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
        assertThat(fileSystems(new TestMonitor(made, false)).epoch())
                .isGreaterThan(fileSystems(mon).epoch());
    }
}
