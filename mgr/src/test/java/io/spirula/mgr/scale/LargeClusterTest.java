package io.spirula.mgr.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.message.osd.OsdAlive;
import io.spirula.common.message.osd.OsdFull;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.it.support.Tier;
import io.spirula.mon.daemon.MonDaemon;
import io.spirula.mon.osdmap.OsdMessageHandler;
import io.spirula.mon.osdmap.OsdmapHistoryRebuilder;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.service.PaxosProposalQueue;
import io.spirula.mon.session.MonSession;
import io.spirula.mon.store.MemoryKeyValueStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a monitor with 1,000 stub OSDs and few PGs. Each test leaves the cluster clean. */
@Tag(Tier.Nightly.LIMITS)
class LargeClusterTest {
    private static final MemoryKeyValueStore STORE = new MemoryKeyValueStore();
    private static final StubCluster CLUSTER = new StubCluster(5, 10, 320);

    @BeforeAll
    static void start() {
        CLUSTER.startMonitors(List.of(STORE));
        CLUSTER.command("osd pool set noautoscale", "");
        CLUSTER.command("balancer off", "");
        CLUSTER.start(1_000);
    }

    @BeforeEach
    void finishCommits() {
        CLUSTER.time.pass(Duration.ofSeconds(2));
    }

    private static OsdmapService osdmap() {
        return CLUSTER.leader().osdmap();
    }

    /** Commits an incremental map of about so many bytes. */
    private static void commit(int bytes) {
        int epoch = CLUSTER.map().epoch();
        while (!CLUSTER.leader().paxos().isWriteable()) {
            CLUSTER.time.pass(Duration.ofMillis(10));
        }
        osdmap().change(inc -> inc.putErasureCodeProfile("padding", new TreeMap<>(Map.of("k", "1".repeat(bytes)))));
        for (int i = 0; i < 100 && CLUSTER.map().epoch() == epoch; i++) {
            CLUSTER.time.pass(Duration.ofMillis(10));
        }
        assertThat(CLUSTER.map().epoch()).isEqualTo(epoch + 1);
    }

    @Test
    void allPgsAreCleanAfterARackWasLostAndHasReturned() {
        CLUSTER.fail(200);
        assertThat(CLUSTER.command("health", "")).contains("1 rack (200 osds) down", "pgs degraded");
        CLUSTER.markOut();
        assertThat(CLUSTER.map().pgTemp()).isNotEmpty();
        CLUSTER.start(200);
        CLUSTER.markAllIn();
        CLUSTER.backfill(1);
        assertThat(CLUSTER.manager().reports().pgMap().states()).containsOnlyKeys("active+clean");
    }

    @Test
    void aLargeMapIsSentInTurnsAndNotCopiedForEachSubscriber() {
        MeteredReactor monitor = CLUSTER.monitors.getFirst().reactor;
        monitor.take();
        commit(300_000);
        CLUSTER.time.pass(Duration.ofSeconds(2));
        MeteredReactor.Cost cost = monitor.take();
        assertThat(CLUSTER.osds).allMatch(osd -> osd.epoch == CLUSTER.map().epoch());
        assertThat(cost.mostSentInATurn).isLessThan(10_000_000);
        assertThat(cost.allocatedBytes).isLessThan(cost.sentBytes / 4);
        commit(1);
    }

    @Test
    void aMessageTakesNoFurtherMapAfterAMebibyte() {
        int first = CLUSTER.map().epoch() + 1;
        List.of(600_000, 600_000, 1).forEach(LargeClusterTest::commit);
        assertThat(osdmap().sender().maps(0, 0, first, first + 2).incrementals())
                .containsOnlyKeys(first, first + 1);
        CLUSTER.time.pass(Duration.ofSeconds(5));
        assertThat(CLUSTER.osds).allMatch(osd -> osd.epoch == first + 2);
    }

    @Test
    void epochsAreATenthOfASecondApart() {
        commit(1);
        long start = CLUSTER.nanos();
        commit(1);
        assertThat(Duration.ofNanos(CLUSTER.nanos() - start).toMillis()).isBetween(100L, 150L);
    }

    @Test
    void aFloodOfChangesIsSpreadOverSeveralEpochs() {
        for (int state : List.of(OsdState.NEARFULL, 0)) {
            int epoch = CLUSTER.map().epoch();
            CLUSTER.osds.subList(0, 600).forEach(osd -> osd.send(new OsdFull(epoch, epoch, state)));
            CLUSTER.time.pass(Duration.ofSeconds(1));
            assertThat(CLUSTER.map().epoch()).isEqualTo(epoch + 3);
            assertThat(CLUSTER.map().osds().subList(0, 600))
                    .allMatch(row -> (row.state() & OsdState.NEARFULL) == state);
        }
    }

    @Test
    void fewFullMapsAreStoredAndAllEpochsCanBeReadAfterATrim() {
        CLUSTER.command("config set", ",\"who\":\"mon\",\"name\":\"mon_min_osdmap_epochs\",\"value\":\"3\"");
        do {
            commit(1);
        } while (CLUSTER.map().epoch() < 32 || CLUSTER.map().epoch() % 32 != 8);
        OsdMap earlier = CLUSTER.map();
        CLUSTER.reportAll();
        finishCommits();
        commit(2);
        assertThat(osdmap().firstCommitted()).isEqualTo(earlier.epoch() - 7);
        assertThat(STORE.get("osdmap", "full_" + earlier.epoch())).isNull();
        assertThat(osdmap().mapOf(earlier.epoch())).isEqualTo(earlier);
        assertThat(osdmap().mapOf(osdmap().firstCommitted() - 1)).isNull();
        assertThat(osdmap().mapOf(earlier.epoch() + 2L)).isNull();
        assertThat(new OsdmapHistoryRebuilder(STORE).full(earlier.epoch()))
                .as("for a backup")
                .isEqualTo(earlier.encoded());
        CLUSTER.command("config rm", ",\"who\":\"mon\",\"name\":\"mon_min_osdmap_epochs\"");
    }

    @Test
    void anUpThruRequestThatTheQueueRefusesIsGrantedAtTheNextTick() {
        MonDaemon mon = CLUSTER.leader();
        var refusing = new PaxosProposalQueue(mon.paxos(), CLUSTER.time, List.of());
        Config config = Config.of(new EntityName(EntityType.MON, "m0"), CephConf.parse("", "test"));
        var handler = new OsdMessageHandler(osdmap(), refusing, mon.log(), CLUSTER.time.clock(), config);
        MonSession session = mon.sessions().all().getFirst();
        commit(1);
        finishCommits();
        int epoch = CLUSTER.map().epoch();
        handler.dispatch(session, new OsdAlive(epoch, epoch), () -> {});
        handler.tick();
        finishCommits();
        assertThat(CLUSTER.map().osd(OsdIdParser.of(session.name())).info().upThru())
                .isEqualTo(epoch);
    }

    @Test
    void thePageOfAThousandOsdsKeepsItsBudget() {
        assertThat(CLUSTER.scrape().length()).isBetween(100_000, 5_000_000);
        MeteredReactor manager = CLUSTER.managers.getFirst().reactor;
        long leastNanos = Long.MAX_VALUE;
        for (int i = 0; i < 3; i++) {
            manager.take();
            CLUSTER.scrape();
            leastNanos = Math.min(leastNanos, manager.take().cpuNanos);
        }
        assertThat(Duration.ofNanos(leastNanos)).isLessThan(Duration.ofMillis(200));
    }
}
