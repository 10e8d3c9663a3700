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
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.simulator.SimulationFailure;
import io.spirula.simulator.run.GatewayWorkload.ObjectContent;
import io.spirula.simulator.run.GatewayWorkload.WorkloadObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * The last step of the gateways' workload: removes some shards of the main bucket's index, and rebuilds them from the
 * backtraces that the faults have left. Before the rebuild, a key has its object or fails with a server error. After
 * it, a key has its object, or none if that was small, unpacked and in a lost shard or is reported as doubtful. No
 * deleted or replaced object may return.
 */
final class LostIndexCheck {
    private final GatewayWorkload work;
    private final RandomGenerator random;
    private final SimGateway session;
    private final boolean packsNewObjects;
    private final List<WorkloadObject> targets;
    private final Map<WorkloadObject, ObjectContent> objects;
    private final Set<WorkloadObject> unavailable = new HashSet<>();
    private final Set<WorkloadObject> packed = new HashSet<>();
    private final Set<Bytes> doubtful = new HashSet<>();

    /** The objects that were written after the faults, about which a rebuild must have no doubt. */
    private final Set<WorkloadObject> certain = new HashSet<>();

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
                .thenCompose(bucket -> leaveGarbage()
                        .thenCompose(x -> AsyncLoop.each(targets, target -> noteIfPacked(bucket, target)))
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
                            objects.remove(target);
                            return writer.client()
                                    .send("DELETE", target.path())
                                    .thenAccept(answer -> answer.expect(204, "a DELETE"));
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

    private CompletableFuture<Void> put(SimGateway writer, WorkloadObject target) {
        ObjectContent content = work.newContent(random);
        objects.put(target, content);
        certain.add(target);
        return writer.client()
                .send("PUT", target.path(), content.body())
                .thenAccept(answer -> answer.expect(200, "a PUT"))
                .thenCompose(_ -> packsNewObjects
                        ? new PackMaintenance(
                                        writer.gateway().buckets(),
                                        writer.gateway().storage(),
                                        writer.gateway().ids(),
                                        work.packs)
                                .runAllNow()
                        : CompletableFuture.allOf());
    }

    private CompletableFuture<Boolean> noteIfPacked(Bucket bucket, WorkloadObject target) {
        return session.gateway()
                .storage()
                .objects(bucket)
                .find(target.name(), null)
                .thenApply(version -> version != null && version.content().slot() != null && packed.add(target));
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
                        .thenCompose(x -> repair.eachDoubtful(Bytes.EMPTY, doubt -> {
                            doubtful.add(doubt.key());
                            return repair.delete(doubt);
                        }))
                        .thenCompose(x -> AsyncLoop.each(targets, target -> readRebuilt(target, result))));
    }

    private CompletableFuture<Void> readRebuilt(WorkloadObject target, BucketIndexRepair.RebuildResult result) {
        boolean wasLost = result.ranges().stream().anyMatch(range -> range.contains(target.name()));
        if (wasLost != unavailable.contains(target)) {
            throw new SimulationFailure(
                    target + (wasLost ? " was served without its shard" : " failed with an intact shard") + "; lost: "
                            + result);
        }
        ObjectContent content = objects.get(target);
        boolean mayBeGone = wasLost
                && content != null
                && (content.pieces() == 0 && !packed.contains(target)
                        || doubtful.contains(target.name()) && !certain.contains(target));
        return session.client().send("GET", target.path()).thenAccept(answer -> {
            if (mayBeGone && answer.status() == 404) {
                objects.remove(target);
            }
            expectUnchanged(target, answer, "after the rebuild of its index");
        });
    }

    private void expectUnchanged(WorkloadObject target, S3Client.BufferedResponse answer, String when) {
        ObjectContent content = objects.get(target);
        if (content == null
                ? answer.status() != 404
                : answer.status() != 200 || !answer.body().equals(content.body())) {
            throw new SimulationFailure(target + " is " + answer + " " + when + ", instead of "
                    + (content == null ? "missing" : content.etag()));
        }
    }
}
