package io.spirula.mgr.scale;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.daemon.HostMetadata;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.ManualReactor;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.Racks;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.message.Message;
import io.spirula.common.message.mon.MonCommand;
import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Uuid;
import io.spirula.mgr.daemon.MgrDaemon;
import io.spirula.mgr.daemon.ModuleClientFactories;
import io.spirula.mgr.prometheus.PrometheusModule;
import io.spirula.mon.daemon.MonDaemon;
import io.spirula.mon.daemon.MonMain;
import io.spirula.mon.store.AsyncStoreCommitter;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Real monitors and managers with {@linkplain StubOsd stub OSDs}, on one thread and in simulated time. A host has 20
 * OSDs. A write to a monitor's store takes 10 ms. The first monitor leads.
 */
final class StubCluster {
    static final Uuid FSID = Uuid.parse("00000000-1111-2222-3333-444444444444");
    private static final int SECONDS_MAX = 300;
    private static final String CONF = """
        [global]
        mon target pg per osd = 300
        mon max pg per osd = 500
        mon warn on pool no app = false
        mon warn on pool pg num not power of two = false
        """;

    final Map<String, String> hostMetadata = MonMain.metadata(HostMetadata.collect());
    final List<StubOsd> osds = new ArrayList<>();
    final List<StubMessenger> monitors = new ArrayList<>();
    final List<StubMessenger> managers = new ArrayList<>();
    final ManualReactor time = new ManualReactor();
    private final List<MonDaemon> monDaemons = new ArrayList<>();
    private final List<MgrDaemon> mgrDaemons = new ArrayList<>();
    private final Map<Integer, List<OsdMapEntry>> rowsByEpoch = new HashMap<>();
    private final BitSet failed = new BitSet();
    private final StubPlacement placement;

    /** Creates the stubs, but no daemons yet. */
    StubCluster(int racks, int hostsPerRack, int pgs) {
        OsdMap map = Racks.of(racks, hostsPerRack, 20);
        for (int id = 0; id < map.maxOsd(); id++) {
            osds.add(new StubOsd(id, this));
        }
        placement = new StubPlacement(map, pgs, osds);
    }

    /** Starts a monitor on each empty store, and gives them a cluster whose OSDs are all down. */
    void startMonitors(List<? extends KeyValueStore> stores) {
        List<MonInfo> members = IntStream.range(0, stores.size())
                .mapToObj(rank -> MonInfo.of("m" + rank, EntityAddrs.of(EntityAddr.msgr2("127.0.0.1", 3300 + rank, 0))))
                .toList();
        Keyring keyring = Keyring.of(new EntityName(EntityType.MON, ""), CryptoKey.generate(new Random(5), now()));
        for (KeyValueStore store : stores) {
            MonDaemon.makeStore(store, MonMap.of(FSID, 0, now(), members), keyring);
            addMonitor("m" + monitors.size(), store);
        }
        monDaemons.forEach(MonDaemon::start);
        time.pass(Duration.ofSeconds(28));
        leader().osdmap()
                .listen(map -> time.execute(() -> {
                    rowsByEpoch.put(map.epoch(), map.osds());
                    placement.follow(map);
                }));
        OsdMap first = placement.first;
        OsdMap down = map().toBuilder()
                .epoch(map().epoch() + 1)
                .osds(first.osds().stream()
                        .map(row -> row.withState(OsdState.EXISTS))
                        .toList())
                .crush(first.crush())
                .pools(first.pools())
                .poolNames(first.poolNames())
                .poolMax(first.poolMax())
                .pgUpmapItems(first.pgUpmapItems())
                .build();
        leader().osdmap().change(inc -> inc.fullMap(down.encoded()));
        for (StubOsd osd : osds) {
            osd.epoch = down.epoch();
            leader().auth()
                    .put(
                            OsdIdParser.name(osd.id),
                            new EntityAuth(leader().auth().newKey(), Map.of("mon", "allow profile osd")));
        }
        await(() -> map().epoch() == down.epoch());
    }

    private void addMonitor(String name, KeyValueStore store) {
        StubMessenger mon = new StubMessenger(new MeteredReactor(time), time, monitors);
        StubMessenger mgr = new StubMessenger(new MeteredReactor(time), time, monitors);
        monitors.add(mon);
        managers.add(mgr);
        AsyncStoreCommitter committer = (transaction, durable) -> time.schedule(Duration.ofMillis(10), () -> {
            store.apply(transaction);
            transaction
                    .changes()
                    .forEach(c -> mon.reactor.cost.storedBytes +=
                            c instanceof StoreTransaction.Put put ? put.value().size() : 0);
            mon.reactor.execute(durable);
        });
        var mgrEnv = new MgrDaemon.Env(
                mgr.reactor,
                new Random(2),
                (_, _, _, _) -> mgr,
                ModuleClientFactories.NONE,
                error -> time.execute(() -> {
                    throw new AssertionError(error);
                }));
        Config config = Config.of(new EntityName(EntityType.MON, name), CephConf.parse(CONF, "stubs"));
        monDaemons.add(new MonDaemon(
                name,
                new MonDaemon.Env(
                        mon.reactor,
                        new Random(monitors.size()),
                        store,
                        committer,
                        (_, _, _, _) -> mon,
                        config,
                        hostMetadata,
                        (link, context) -> {
                            mgrDaemons.add(new MgrDaemon(mgrEnv, link, context));
                            return mgrDaemons.getLast();
                        })));
    }

    MonDaemon leader() {
        return monDaemons.getFirst();
    }

    MgrDaemon manager() {
        return mgrDaemons.getFirst();
    }

    OsdMap map() {
        return leader().osdmap().map();
    }

    OsdMapEntry row(int epoch, int osd) {
        return Objects.requireNonNull(rowsByEpoch.get(epoch)).get(osd);
    }

    long nanos() {
        return time.clock().nanoTime();
    }

    Instant now() {
        return time.clock().now();
    }

    /** Advances the simulated time by a second, over which the OSDs' ticks are spread. */
    void second() {
        for (int tenth = 0; tenth < 10; tenth++) {
            for (StubOsd osd : osds) {
                if (osd.id % 10 == tenth) {
                    osd.tick(failed);
                }
                osd.reportIfDue();
                time.settle();
            }
            time.pass(Duration.ofMillis(100));
        }
    }

    private void await(BooleanSupplier condition) {
        for (int seconds = 0; !condition.getAsBoolean(); seconds++) {
            if (seconds == SECONDS_MAX) {
                throw new AssertionError(
                        "the cluster is stuck: " + manager().reports().pgMap().states());
            }
            second();
        }
    }

    private void awaitPeering() {
        await(() -> map().numUpOsds() == osds.size() - failed.cardinality()
                && placement.isSettled()
                && osds.stream().allMatch(osd -> failed.get(osd.id) || osd.epoch == map().epoch()));
    }

    /** Starts the first {@code count} OSDs, and waits until all PGs have peered. */
    void start(int count) {
        failed.clear(0, count);
        osds.subList(0, count).forEach(osd -> osd.start(monitors.get(osd.id % monitors.size()), managers.getFirst()));
        awaitPeering();
    }

    /** Cuts the power of the first {@code count} OSDs. All their peers report that within the same second. */
    void fail(int count) {
        failed.set(0, count);
        osds.subList(0, count).forEach(StubOsd::fail);
        awaitPeering();
    }

    /** Marks the failed OSDs out. The monitors never do that for a whole rack. */
    void markOut() {
        command(
                "osd out",
                failed.stream().mapToObj(osd -> "\"" + osd + "\"").collect(Collectors.joining(",", ",\"ids\":[", "]")));
        awaitPeering();
    }

    /** Completes all backfills, spread over some seconds. */
    void backfill(int seconds) {
        for (int left = seconds; left > 0; left--) {
            placement.backfill(left);
            second();
        }
        awaitPeering();
    }

    void markAllIn() {
        command("osd in", ",\"ids\":[\"all\"]");
        awaitPeering();
    }

    void reportAll() {
        for (StubOsd osd : osds) {
            osd.report(true);
            time.settle();
        }
    }

    /**
     * Sends a command to the last monitor. The OSDs' timers rest meanwhile.
     *
     * @param arguments JSON fields, each after a comma
     */
    MonCommandAck attempt(String prefix, String arguments) {
        List<Message> replies = new ArrayList<>();
        var session = monitors.getLast()
        .new Session(EntityName.client("admin"), EntityAddrs.of(EntityAddr.msgr2("127.0.0.1", 9999, 7)), replies::add);
        session.toDaemon(
                new MonCommand(1, 0, FSID, List.of("{\"prefix\":\"" + prefix + "\"" + arguments + "}"), Bytes.EMPTY));
        time.settle();
        for (int i = 0; i < 100 && replies.isEmpty(); i++) {
            time.pass(Duration.ofMillis(100));
        }
        session.reset();
        return (MonCommandAck) replies.getFirst();
    }

    /** Returns the output of a command that must succeed. */
    String command(String prefix, String arguments) {
        MonCommandAck reply = attempt(prefix, arguments);
        if (reply.result() != 0) {
            throw new AssertionError(prefix + ": " + reply.text());
        }
        return reply.output().utf8();
    }

    /**
     * Returns the page for Prometheus. Its formatting counts for the manager, although it has a thread of its own in
     * production.
     */
    String scrape() {
        List<String> pages = new ArrayList<>();
        PrometheusModule module = manager().prometheus();
        managers.getFirst()
                .reactor
                .execute(
                        () -> module.read(state -> pages.add(module.write(state).toString())));
        time.settle();
        return pages.getFirst();
    }
}
