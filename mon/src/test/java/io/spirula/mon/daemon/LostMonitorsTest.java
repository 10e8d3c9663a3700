package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.auth.Keyring;
import io.spirula.common.config.ConfigException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.CephRelease;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.Uuid;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.paxos.PersistentPaxosState;
import io.spirula.mon.store.MemoryKeyValueStore;
import io.spirula.mon.store.StoreFailure;
import io.spirula.mon.store.StoreTransaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the recovery of a cluster that has lost monitors: by importing a monitor map into a remaining store, and by
 * rebuilding a store from the OSDs.
 */
class LostMonitorsTest {
    private static final EntityAddrs ELSEWHERE = EntityAddrs.of(EntityAddr.msgr2("127.0.0.1", 3333, 0));

    private static final Uuid OSD = Uuid.parse("aaaaaaaa-0000-4000-8000-000000000000");

    /**
     * A map from upstream Ceph's {@code monmaptool --create --addv a v2:127.0.0.1:3300}, which has no release and no
     * features.
     */
    private static final String CREATED_BY_UPSTREAM = """
        0906a0000000000000001111222233334444444444440000000078a9286b52065f1678a9286b52065f160101080000000000
        0000000000000101080000000000000000000000010000000100000061050135000000010000006102010000000101011c00
        000002000000000000001000000002000ce47f00000100000000000000000000000000000000010000000100000061000000
        00000100000000000000000000000000
        """;

    @TempDir
    Path directory;

    private final TestMonitor mon = new TestMonitor();

    private MonMap map() {
        return mon.daemon.monmap().map();
    }

    private MonMapFile file(MonMap map) throws IOException {
        Path path = directory.resolve("monmap");
        Files.write(path, map.encoded().toArray());
        return new MonMapFile(path);
    }

    @Test
    void anInjectedMapIsTheOneThatTheMonitorStartsWithAndCommits() throws IOException {
        int epoch = map().epoch();
        file(map().replacing(MonInfo.of("a", ELSEWHERE))).inject(mon.store, "a");
        TestMonitor again = new TestMonitor(mon.store, false);
        assertThat(again.daemon.addrs()).isEqualTo(ELSEWHERE);
        assertThat(again.daemon.monmap().map().epoch()).isEqualTo(epoch + 2);
        assertThat(MonmapService.load(mon.store))
                .isEqualTo(again.daemon.monmap().map());
        new MonMapFile(directory.resolve("extracted")).extract(mon.store);
        assertThat(Files.readAllBytes(directory.resolve("extracted")))
                .isEqualTo(again.daemon.monmap().map().encoded().toArray());
    }

    @Test
    void theMonitorsGiveAMapTheirReleaseAndFeatures() {
        byte[] bytes = HexFormat.of().parseHex(CREATED_BY_UPSTREAM.replaceAll("\\s", ""));
        MonMap created = MonMap.CODEC.fromBytes(Bytes.wrap(bytes));
        assertThat(created.minMonRelease()).isEqualTo(CephRelease.UNKNOWN);
        mon.store.apply(MonmapService.injection(mon.store, created.withEpoch(7, Instant.EPOCH)));
        MonMap after = new TestMonitor(mon.store, false).daemon.monmap().map();
        assertThat(after.minMonRelease()).isEqualTo(CephRelease.PACIFIC);
        assertThat(after.persistentFeatures()).isEqualTo(MonMap.PACIFIC_FEATURES);
        MonMap restarted = new TestMonitor(mon.store, false).daemon.monmap().map();
        assertThat(restarted).isEqualTo(after);
    }

    @Test
    void whatAQuorumWasAboutToCommitDoesNotBringTheLostMonitorsBack() throws IOException {
        MonMap lost = map().with(MonInfo.of("b", ELSEWHERE)).withEpoch(map().epoch() + 1, Instant.EPOCH);
        long version = PersistentPaxosState.load(mon.store).lastCommitted() + 1;
        StoreTransaction pending = new StoreTransaction()
                .put("monmap", Integer.toString(lost.epoch()), lost.encoded())
                .put("monmap", "last_committed", lost.epoch())
                .put("mon_config_key", "accepted", Bytes.of("kept"));
        mon.store.apply(new StoreTransaction()
                .put("paxos", Long.toString(version), StoreTransaction.CODEC.toBytes(pending))
                .put("paxos", "pending_v", version)
                .put("paxos", "pending_pn", 500));
        file(map()).inject(mon.store, "a");
        TestMonitor again = new TestMonitor(mon.store, false);
        assertThat(again.daemon.monmap().map().ranks()).containsExactly("a");
        assertThat(again.output("{\"prefix\":\"config-key get\",\"key\":\"accepted\"}"))
                .isEqualTo("kept");
    }

    @Test
    void aMapWithWhichTheMonitorCouldNotRunIsRefusedInOneLine() throws IOException {
        MonMapFile ofOthers = file(map().withFsid(Uuid.ZERO));
        assertThatThrownBy(() -> ofOthers.inject(mon.store, "a"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("is that of cluster " + Uuid.ZERO)
                .hasMessageContaining(TestMonitor.FSID.toString());
        MonMapFile withoutIt = file(map().withMembers(List.of(MonInfo.of("b", ELSEWHERE))));
        assertThatThrownBy(() -> withoutIt.inject(mon.store, "a")).hasMessageContaining("has no mon.a, only [b]");
        EntityAddrs old = EntityAddrs.of(ELSEWHERE.front().withKind(EntityAddr.Kind.LEGACY));
        MonMapFile legacy = file(map().replacing(MonInfo.of("a", old)));
        assertThatThrownBy(() -> legacy.inject(mon.store, "a")).hasMessageContaining("an address that speaks msgr2");
        Files.writeString(directory.resolve("monmap"), "no map");
        assertThatThrownBy(() -> legacy.inject(mon.store, "a")).hasMessageStartingWith("error decoding monmap");
        assertThatThrownBy(() -> new MonMapFile(directory.resolve("none")).inject(mon.store, "a"))
                .hasMessage("unable to read monmap from " + directory + "/none: can't open " + directory
                        + "/none: No such file or directory");
        assertThat(MonmapService.load(mon.store)).isEqualTo(map());
    }

    @Test
    void aMonitorThatIsMovedAnswersFirstAndIsThereWhenItIsStartedAgain() {
        List<String> why = new ArrayList<>();
        mon.daemon.whenOut(why::add);
        assertThat(mon.command("{\"prefix\":\"mon set-addrs\",\"name\":\"a\",\"addrs\":\"v2:127.0.0.1:3333\"}")
                        .result())
                .isZero();
        mon.reactor.pass(Duration.ofSeconds(2));
        assertThat(why).singleElement().asString().contains("has it at v2:127.0.0.1:3333/0 now: start it again");
        assertThat(new TestMonitor(mon.store, false).daemon.addrs()).isEqualTo(ELSEWHERE);
    }

    private MonStoreRebuilder collect(MemoryKeyValueStore into, int from) {
        MonStoreRebuilder rebuilt = new MonStoreRebuilder(into);
        rebuilt.cluster(TestMonitor.FSID);
        OsdMap newest = mon.daemon.osdmap().map();
        for (int epoch = from; epoch <= newest.epoch(); epoch++) {
            Bytes full = mon.store.get("osdmap", "full_" + epoch);
            Bytes incremental = epoch == from ? null : mon.store.get("osdmap", Integer.toString(epoch));
            rebuilt.addMap(epoch, java.util.Objects.requireNonNull(full), incremental);
        }
        return rebuilt;
    }

    @Test
    void aStoreMadeOfTheOsdsMapsHasPoolsAndKeysAndGivesNoClientAnOldNumber() {
        mon.bootOsd(0);
        mon.command("{\"prefix\":\"osd pool create\",\"pool\":\"p\",\"pg_num\":4}");
        OsdMap before = mon.daemon.osdmap().map();
        Keyring keys = Keyring.parse(mon.output("{\"prefix\":\"auth export\"}"));
        MemoryKeyValueStore made = new MemoryKeyValueStore();
        collect(made, 3).addMap(1, Bytes.of("one that lies before a gap"), null);
        collect(made, 4).finish(map().members(), keys, Instant.ofEpochSecond(1_800_000_000));
        TestMonitor again = new TestMonitor(made, false);
        OsdMap after = again.daemon.osdmap().map();
        assertThat(after.epoch()).isGreaterThanOrEqualTo(before.epoch());
        assertThat(again.output("{\"prefix\":\"osd pool ls\"}")).isEqualTo("p\n");
        assertThat(again.output("{\"prefix\":\"auth export\"}")).isEqualTo(keys.print());
        assertThat(again.daemon.monmap().map().epoch())
                .as("newer than the map of a lost monitor that comes back")
                .isGreaterThan(1_000_000);
        assertThat(again.daemon.auth().assign()).isGreaterThan(1_800_000_000_000L);
        assertThat(again.bootOsd(0)).isNotNull();
        assertThat(again.daemon.osdmap().map().isUp(0)).isTrue();
    }

    @Test
    void anOsdThatKnowsMoreThanTheMonitorsMayNotBoot() {
        mon.command("{\"prefix\":\"osd new\",\"uuid\":\"" + OSD + "\"}");
        int newest = mon.daemon.osdmap().map().epoch();
        mon.boot(0, OSD, newest + 1);
        assertThat(mon.daemon.osdmap().map().isUp(0)).isFalse();
        mon.boot(0, OSD, newest);
        assertThat(mon.daemon.osdmap().map().isUp(0)).isTrue();
    }

    @Test
    void osdsOfTwoClustersMakeNoStore() {
        MonStoreRebuilder rebuilt = collect(new MemoryKeyValueStore(), 1);
        assertThatThrownBy(() -> rebuilt.cluster(Uuid.ZERO))
                .isInstanceOf(StoreFailure.class)
                .hasMessageStartingWith("error: cluster_uuid " + TestMonitor.FSID + " != " + Uuid.ZERO);
    }
}
