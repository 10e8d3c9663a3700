package io.spirula.simulator.run;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.librados.IoCtx;
import io.spirula.librados.ObjectCursor;
import io.spirula.librados.Rados;
import io.spirula.rgw.packer.PackMaintenance;
import io.spirula.rgw.repair.BucketIndexRepair;
import io.spirula.rgw.repair.RepairProgress;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.simulator.SimulationFailure;
import io.spirula.simulator.run.GatewayWorkload.ObjectContent;
import io.spirula.simulator.run.GatewayWorkload.WorkloadObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The last step of the gateways' workload: removes some shards of the main bucket's index, and rebuilds them. Before
 * the rebuild, a key has its object or fails with a server error. The rebuild may undo only the last deletions that
 * were not journaled yet, and the last uploads of small objects that were not packed yet.
 */
final class LostIndexCheck {
    private final GatewayWorkload work;
    private final RandomGenerator random;
    private final SimGateway session;
    private final boolean packsNewObjects;
    private final List<WorkloadObject> targets;
    private final Map<WorkloadObject, ObjectContent> objects;
    private final Set<WorkloadObject> unavailable = new HashSet<>();

    /** The earlier contents to which a rebuild may return each key. */
    private final Map<WorkloadObject, List<Optional<ObjectContent>>> earlier = new HashMap<>();

    /**
     * Prepares the check of an idle workload.
     *
     * @param objects the objects that exist; the check keeps this map up to date
     */
    LostIndexCheck(GatewayWorkload work, RandomGenerator random, Map<WorkloadObject, ObjectContent> objects) {
        this.work = work;
        this.random = random;
        this.objects = objects;
        session = work.sessions.getLast();
        packsNewObjects = random.nextInt(3) == 0;
        targets = work.targets(GatewayWorkload.MAIN);
    }

    CompletableFuture<Void> run(Rados operator) {
        return session.gateway()
                .buckets()
                .find("", GatewayWorkload.MAIN.substring(1))
                .thenApply(Objects::requireNonNull)
                .thenCompose(bucket -> packAndJournal(session)
                        .thenCompose(x -> leaveGarbage())
                        .thenCompose(x -> loseShards(operator, bucket))
                        .thenCompose(x -> AsyncLoop.each(targets, this::readDamaged))
                        .thenCompose(x -> rebuild(bucket)));
    }

    /** Deletes and replaces some objects, so that their data awaits garbage collection. The gateway then dies. */
    private CompletableFuture<Void> leaveGarbage() {
        SimGateway writer = work.sessions.getFirst();
        List<WorkloadObject> chosen =
                targets.stream().filter(x -> random.nextBoolean()).toList();
        return AsyncLoop.each(
                        chosen,
                        target -> put(writer, target).thenCompose(x -> {
                            if (random.nextBoolean()) {
                                return put(writer, target);
                            }
                            change(target, null);
                            return writer.client()
                                    .send("DELETE", target.path())
                                    .thenAccept(answer -> answer.expect(204, "a DELETE"))
                                    .thenCompose(y -> random.nextBoolean()
                                            ? writer.gateway()
                                                    .storage()
                                                    .drainBacklog()
                                                    .thenRun(() -> earlier.remove(target))
                                            : CompletableFuture.allOf());
                        }))
                .thenCompose(x -> {
                    if (writer == session) {
                        return CompletableFuture.allOf();
                    }
                    CompletableFuture<Void> dead = new CompletableFuture<>();
                    session.host().execute(() -> {
                        writer.crash();
                        dead.complete(null);
                    });
                    return dead;
                });
    }

    private void change(WorkloadObject target, @Nullable ObjectContent content) {
        earlier.computeIfAbsent(target, x -> new ArrayList<>()).add(Optional.ofNullable(objects.get(target)));
        objects.compute(target, (x, old) -> content);
    }

    private CompletableFuture<Void> put(SimGateway writer, WorkloadObject target) {
        ObjectContent content = work.newContent(random);
        change(target, content);
        if (content.pieces() > 0 || packsNewObjects) {
            earlier.remove(target);
        }
        return writer.client()
                .send("PUT", target.path(), content.body())
                .thenAccept(answer -> answer.expect(200, "a PUT"))
                .thenCompose(_ -> packsNewObjects ? packAndJournal(writer) : CompletableFuture.allOf());
    }

    private CompletableFuture<Void> packAndJournal(SimGateway on) {
        GatewayStorageLayer gateway = on.gateway();
        return new PackMaintenance(gateway.buckets(), gateway.storage(), gateway.ids(), work.packs).runAllNow();
    }

    private CompletableFuture<Void> loseShards(Rados operator, Bucket bucket) {
        return operator.async()
                .ioCtx(GatewayPools.INDEX)
                .thenApply(IoCtx::async)
                .thenCompose(io -> GatewayWorkload.names(io, ObjectCursor.START, new ArrayList<>())
                        .thenCompose(names -> AsyncLoop.each(
                                names.stream()
                                        .filter(name -> name.contains(bucket.id()) && random.nextBoolean())
                                        .toList(),
                                // A merge may have removed the shard since it was listed.
                                name -> io.remove(Bytes.of(name)).handle((x, error) -> true))));
    }

    private CompletableFuture<Void> readDamaged(WorkloadObject target) {
        return session.client().send("GET", target.path()).thenAccept(answer -> {
            if (answer.status() == 503) {
                unavailable.add(target);
            } else {
                expectUnchanged(target, answer, "with a damaged index");
            }
        });
    }

    private CompletableFuture<Void> rebuild(Bucket bucket) {
        var repair = new BucketIndexRepair(
                session.gateway().metadata().multisite(),
                session.gateway().storage(),
                session.gateway().ids(),
                bucket,
                new RepairProgress(session.host(), line -> {}));
        return repair.rebuild(false)
                .thenCompose(result -> repair.recount()
                        .thenCompose(x -> repair.eachDoubtful(Bytes.EMPTY, repair::delete))
                        .thenCompose(x -> AsyncLoop.each(targets, target -> readRebuilt(target, result))));
    }

    private CompletableFuture<Void> readRebuilt(WorkloadObject target, BucketIndexRepair.RebuildResult result) {
        boolean wasLost = result.ranges().stream().anyMatch(range -> range.contains(target.name()));
        if (wasLost != unavailable.contains(target)) {
            throw new SimulationFailure(
                    target + (wasLost ? " was served without its shard" : " failed with an intact shard") + "; lost: "
                            + result);
        }

        return session.client().send("GET", target.path()).thenAccept(answer -> {
            earlier.getOrDefault(target, List.of()).stream()
                    .filter(content -> wasLost && has(answer, content.orElse(null)))
                    .forEach(content -> objects.compute(target, (x, old) -> content.orElse(null)));
            expectUnchanged(target, answer, "after the rebuild of its index");
        });
    }

    private static boolean has(S3Client.BufferedResponse answer, @Nullable ObjectContent content) {
        return content == null
                ? answer.status() == 404
                : answer.status() == 200
                        && answer.etag().equals(content.etag())
                        && answer.body().equals(content.body());
    }

    private void expectUnchanged(WorkloadObject target, S3Client.BufferedResponse answer, String when) {
        ObjectContent content = objects.get(target);
        if (!has(answer, content)) {
            throw new SimulationFailure(target + " is " + answer + " " + when + ", instead of "
                    + (content == null ? "missing" : content.etag()));
        }
    }
}
