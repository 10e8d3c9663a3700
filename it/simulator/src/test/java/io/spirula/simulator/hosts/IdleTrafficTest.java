package io.spirula.simulator.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.types.EntityName;
import io.spirula.common.types.Uuid;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncRados;
import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterFollower;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.HostReport;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the messages between idle servers and the monitors with their manager. No OSD runs. */
@Tag(Tier.CI)
class IdleTrafficTest {
    private static final int DISKS = 12;
    private static final Duration PERIOD = Duration.ofSeconds(3);

    /** The messages of one host in one minute, in both directions. */
    private record Traffic(double messages, double bytes) {}

    @Test
    void theTrafficOfAHostGrowsByAtMostHalfFromTenToAHundredHosts() {
        Traffic few = measure(10);
        Traffic many = measure(100);
        System.out.println("for each host and minute, 10 hosts: " + few + ", 100 hosts: " + many);

        assertThat(many.messages).isBetween(60.0, 1.5 * few.messages);
        assertThat(many.bytes).isLessThanOrEqualTo(1.5 * few.bytes);
    }

    private static Traffic measure(int hosts) {
        Simulation simulation = new Simulation(1);
        // The OSDs exist only in the map, and marking them out would not be idle.
        SimSite site = new SimSite(simulation, Map.of("mon osd down out interval", "0"), _ -> {});
        site.grow(3, 0);
        RandomGenerator random = simulation.newRandom();
        List<CompletableFuture<CommandResult>> commands = new ArrayList<>();
        List<String> names = IntStream.range(0, hosts)
                .mapToObj(i -> i < 3 ? site.servers.get(i).name : "host" + i)
                .toList();
        for (int osd = 0; osd < hosts * DISKS; osd++) {
            var disk = new KnownDisk(osd, Uuid.random(random), names.get(osd / DISKS), "sd" + osd, "/osd/ceph-" + osd);
            for (var command : List.of(ClusterCommand.of("osd new", "uuid", disk.uuid(), "id", osd), disk.register())) {
                commands.add(site.admin.monCommand(command.json()));
            }
            if (commands.size() >= 20 * DISKS) {
                commands.forEach(
                        result -> simulation.await(result, SimSite.PATIENCE).orThrow());
                commands.clear();
            }
        }
        // The servers of the monitors report no disks, so only the others are measured.
        List<SimHost> measured = IntStream.range(3, hosts)
                .mapToObj(i -> startServer(site, names.get(i), i))
                .toList();
        site.await("all hosts have records", () -> site.state().hosts().size() == hosts);
        simulation.runFor(Duration.ofSeconds(10));
        assertThat(site.state().disks()).hasSize(hosts * DISKS);

        long[] sums = new long[2];
        site.cluster.network().observeDeliveries((from, to, payload) -> {
            if (measured.contains(from) || measured.contains(to)) {
                sums[0]++;
                sums[1] += payload.size();
            }
        });
        simulation.runFor(Duration.ofMinutes(1));
        return new Traffic(sums[0] / (double) measured.size(), sums[1] / (double) measured.size());
    }

    private static SimHost startServer(SimSite site, String name, int number) {
        SimHost host = new SimHost(site.simulation, name);
        EntityName entity = HostReport.keyOf(name);
        String key = SimSite.keyIn(
                ClusterState.parse(site.run(SimSite.keyFor(entity, Map.of("mgr", "allow *", "mon", "allow *")))));
        CompletableFuture<Rados> session = site.cluster
                .clientWithoutTimeouts(host)
                .monHost(site.state().monHost())
                .name(entity.toString())
                .key(key)
                .connectAsync();
        AsyncRados rados = site.simulation.await(session, SimSite.PATIENCE).async();
        SortedMap<String, String> daemons = new TreeMap<>();
        IntStream.range(0, DISKS).forEach(i -> daemons.put("osd." + (number * DISKS + i), ""));
        poll(host, rados, new ClusterFollower(rados, () -> {}), daemons);
        return host;
    }

    private static void poll(
            SimHost host, AsyncRados rados, ClusterFollower follower, SortedMap<String, String> daemons) {
        host.simulation().expect("the refresh of " + host, follower.refresh(), _ -> {
            new HostReport(
                            host.name(),
                            "10.1.0.1",
                            List.of("10.1.0.1"),
                            new HostReport.Release("1.1+checksum", "1.1+checksum", "1.0"),
                            new HostReport.Abilities(true, true, false),
                            daemons,
                            new TreeMap<>(),
                            new TreeMap<>(),
                            List.of(),
                            List.of(),
                            HostReport.Scan.NONE,
                            host.now().toEpochMilli())
                    .send(rados);
            host.schedule(PERIOD, () -> poll(host, rados, follower, daemons));
        });
    }
}
