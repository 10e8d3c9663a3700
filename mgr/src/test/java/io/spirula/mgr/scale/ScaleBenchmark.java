package io.spirula.mgr.scale;

import io.spirula.common.command.Json;
import io.spirula.mgr.scale.MeteredReactor.Cost;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.RocksKeyValueStore;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Takes three monitors and their manager through the loss of a rack of 200 OSDs, and prints their costs as lines of
 * JSON for {@code it/bench/lost-rack}. Arguments: an empty directory for the stores, and numbers of racks.
 */
public final class ScaleBenchmark {
    private static final int PGS_PER_OSD = 100;
    private static final int RACK_OSDS = 200;

    private final StubCluster cluster;

    private final long stubHeapBytes;

    private ScaleBenchmark(int racks) {
        cluster = new StubCluster(racks, RACK_OSDS / 20, racks * RACK_OSDS * PGS_PER_OSD);
        stubHeapBytes = liveHeapBytes();
    }

    public static void main(String[] args) {

        for (int i = 1; i < args.length; i++) {
            new ScaleBenchmark(Integer.parseInt(args[i])).run(Path.of(args[0], "run" + i));
        }
    }

    private static long liveHeapBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private void run(Path directory) {
        List<RocksKeyValueStore> stores = Stream.of("a", "b", "c")
                .map(name -> RocksKeyValueStore.create(directory.resolve(name)))
                .toList();
        cluster.startMonitors(stores);
        cluster.command("config set", ",\"who\":\"mgr\",\"name\":\"mgr/balancer/sleep_interval\",\"value\":\"15\"");
        int election = cluster.leader().quorum().electionEpoch();
        measure("all OSDs boot at once", () -> cluster.start(cluster.osds.size()));
        measure("each OSD reports all its PGs", cluster::reportAll);
        measure("20 s with a run of the balancer", () -> {
            for (int i = 0; i < 19; i++) {
                cluster.second();
            }
            cluster.backfill(1);
        });
        measure("one OSD fails and returns", () -> {
            cluster.fail(1);
            cluster.start(1);
        });
        measure("the rack fails", () -> cluster.fail(RACK_OSDS));
        measure("the rack is marked out", cluster::markOut);
        measure("status, health, df, osd df, a scrape", this::monitor);
        print(Json.object()
                .put("heap", liveHeapBytes() - stubHeapBytes)
                .put("map", cluster.map().encoded().size())
                .put("remapped", cluster.map().pgTemp().size())
                .put("page", cluster.scrape().length()));
        measure("backfill", () -> cluster.backfill(3));
        measure("the rack returns", () -> {
            cluster.start(RACK_OSDS);
            cluster.markAllIn();
            cluster.backfill(3);
        });
        cluster.backfill(1); // The balancer may have moved further PGs.
        Map<String, Integer> states = cluster.manager().reports().pgMap().states();
        if (!states.keySet().equals(Set.of("active+clean"))
                || cluster.leader().quorum().electionEpoch() != election) {
            throw new AssertionError(cluster.command("status", ""));
        }
        stores.forEach(KeyValueStore::close);
    }

    private void monitor() {
        List.of("status", "df", "osd df").forEach(prefix -> cluster.command(prefix, ""));
        cluster.command("health", ",\"detail\":\"detail\"");
        cluster.scrape();
    }

    private void measure(String phase, Runnable work) {
        take(cluster.monitors);
        take(cluster.managers);
        int epoch = cluster.map().epoch();
        long start = cluster.nanos();
        work.run();
        print(Json.object()
                .put("phase", phase)
                .put("epochs", cluster.map().epoch() - epoch)
                .put("nanos", cluster.nanos() - start)
                .put("monitors", take(cluster.monitors))
                .put("managers", take(cluster.managers)));
    }

    private static List<Object> take(List<StubMessenger> daemons) {
        return Json.list(daemons, daemon -> {
            Cost cost = daemon.reactor.take();
            return Json.object()
                    .put("cpu", cost.cpuNanos)
                    .put("turn", cost.longestTurnNanos)
                    .put("allocated", cost.allocatedBytes)
                    .put("sent", cost.sentBytes)
                    .put("received", cost.receivedBytes)
                    .put("stored", cost.storedBytes);
        });
    }

    private void print(Json figures) {
        System.out.println(
                Json.render(figures.put("osds", cluster.osds.size()), "json").utf8());
    }
}
