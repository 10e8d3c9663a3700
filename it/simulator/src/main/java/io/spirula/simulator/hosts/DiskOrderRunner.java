package io.spirula.simulator.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.common.types.Uuid;
import io.spirula.librados.AsyncRados;
import io.spirula.librados.RadosException;
import io.spirula.mgr.plan.Assignment;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.DiskOrder;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.simulator.SimulationFailure;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** Carries out the orders for the disks of a {@link SimServer}. An order that a crash has interrupted is repeated. */
final class DiskOrderRunner {
    /** The number of rounds for which a server repeats a refused replacement. */
    private static final int ATTEMPTS = 4;

    private final SimServer server;
    private final RandomGenerator random;

    /** The uuids in the labels of the prepared disks, by their paths. */
    private final Map<String, Uuid> labels = new TreeMap<>();

    private final SortedMap<Integer, DiskOrder.Outcome> outcomes = new TreeMap<>();
    private int refusals;

    DiskOrderRunner(SimServer server, RandomGenerator random) {
        this.server = server;
        this.random = random;
    }

    SortedMap<Integer, DiskOrder.Outcome> outcomes() {
        return new TreeMap<>(outcomes);
    }

    /** Drops what only the server's memory has had. */
    void forget() {
        outcomes.clear();
        refusals = 0;
    }

    /** Works on the first open order. */
    CompletableFuture<Void> carryOut(AsyncRados rados, Assignment assignment) {
        List<DiskOrder> open = assignment.record().orders().stream()
                .filter(order -> order.outcome() == null)
                .toList();
        outcomes.keySet().retainAll(open.stream().map(DiskOrder::id).toList());
        DiskOrder order = open.stream()
                .filter(one -> !outcomes.containsKey(one.id()))
                .findFirst()
                .orElse(null);
        if (order == null || assignment.rests()) {
            return CompletableFuture.completedFuture(null);
        }
        return AsyncLoop.each(order.paths(), path -> create(rados, assignment.state(), order, path))
                .handle((_, error) -> {
                    if (error != null && !(Futures.cause(error) instanceof RadosException)) {
                        server.site.simulation.fail(new SimulationFailure("an order has failed: " + error, error));
                    } else if (error == null || ++refusals >= ATTEMPTS) {
                        String failure = error == null
                                ? ""
                                : String.valueOf(Futures.cause(error).getMessage());
                        outcomes.put(order.id(), new DiskOrder.Outcome(List.of(), List.of(), failure));
                        refusals = 0;
                    }
                    return null;
                });
    }

    private CompletableFuture<?> create(AsyncRados rados, ClusterState state, DiskOrder order, String path) {
        Uuid uuid = labels.computeIfAbsent(path, _ -> Uuid.random(random));
        OptionalInt existing = state.osdOf(uuid);
        if (existing.isEmpty() && server.disks.containsKey(path)) {
            return CompletableFuture.failedFuture(RadosException.of(Errno.EEXIST, "the disk has a removed OSD"));
        }
        CompletableFuture<Integer> wanted = order.replaces() < 0 || existing.isPresent()
                ? CompletableFuture.completedFuture(existing.orElse(-1))
                : takePlace(rados, state, order.replaces(), uuid);
        return wanted.thenCompose(id -> ask(
                        rados,
                        id < 0
                                ? ClusterCommand.of("osd new", "uuid", uuid)
                                : ClusterCommand.of("osd new", "uuid", uuid, "id", id)))
                .thenCompose(answer -> {
                    var known = new KnownDisk(answer.path("osdid").asInt(), uuid, server.name, "disk", path);
                    var name = new EntityName(EntityType.OSD, Integer.toString(known.osd()));
                    server.step("new OSD", name);
                    return ask(rados, SimSite.keyFor(name, EntityAuth.OSD_CAPS)).thenCompose(entry -> {
                        Keyring keyring = Keyring.of(name, CryptoKey.parse(SimSite.keyIn(entry)));
                        if (!server.disks.containsKey(path)) {
                            server.disks.put(path, new SimDisk(server, known, keyring));
                        }
                        return ask(rados, known.register());
                    });
                });
    }

    private CompletableFuture<Integer> takePlace(AsyncRados rados, ClusterState state, int osd, Uuid successor) {
        server.disks.values().stream()
                .filter(old -> old.id() == osd && old.isIn(state) && !old.isDead && !old.serves())
                .forEach(old -> old.lostNanos = server.site.simulation.nowNanos());
        return ask(rados, ClusterCommand.of("orch osd replace", "id", osd, "uuid", successor))
                .thenApply(answer -> {
                    server.step(answer.asInt() < 0 ? "replace a working disk" : "replace a stopped disk", "osd." + osd);
                    return answer.asInt();
                });
    }

    private static CompletableFuture<JsonNode> ask(AsyncRados rados, ClusterCommand command) {
        return rados.monCommand(command.json()).thenApply(ClusterState::parse);
    }
}
