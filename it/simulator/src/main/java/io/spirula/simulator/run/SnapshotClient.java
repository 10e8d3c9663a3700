package io.spirula.simulator.run;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.librados.IoCtx;
import io.spirula.librados.ReadPolicy;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimulationFailure;
import io.spirula.simulator.check.ModeledOperation;
import io.spirula.simulator.check.ModeledRadosOp;
import io.spirula.simulator.check.ObjectState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A client that changes objects of its own, takes snapshots of them, reads the snapshots, restores objects, and removes
 * snapshots, one operation after the other. It knows the exact contents of each snapshot.
 */
final class SnapshotClient extends SimClient {
    private static final List<Bytes> NAMES = List.of(Bytes.of("a"), Bytes.of("b"));
    private static final int MOST_SNAPSHOTS = 6;

    private final RandomWriteGenerator changes;

    private final List<Bytes> objects = new ArrayList<>();
    private final List<ObjectState> now = new ArrayList<>();
    /** The contents of the objects in each snapshot. */
    private final TreeMap<Long, List<ObjectState>> snapshots = new TreeMap<>();

    private SnapContext context = SnapContext.EMPTY;

    private String busyWith = "the connection";
    private int begun;

    SnapshotClient(int number, SimCluster cluster, RandomGenerator random, RandomWriteGenerator changes) {
        super("snapshots." + number, cluster, random);
        this.changes = changes;
        for (int i = random.nextInt(1, 4); i > 0; i--) {
            objects.add(Bytes.of("kept" + number + "." + i));
            now.add(ObjectState.ABSENT);
        }
    }

    @Override
    void start() {
        begin("the connection", open(cluster.clientWithoutTimeouts(host), ClusterRun.POOL), opened -> io = opened);
        keepActing(() -> random.nextInt(random.nextInt(20) == 0 ? 1_500 : 60));
    }

    @Override
    boolean isIdle() {
        return busyWith.isEmpty();
    }

    @Override
    void act() {
        if (!isIdle()) {
            return;
        }
        int object = random.nextInt(objects.size());
        List<Long> ids = List.copyOf(snapshots.keySet());
        Optional<Long> snapshot = ids.isEmpty() ? Optional.empty() : Optional.of(ids.get(random.nextInt(ids.size())));
        switch (random.nextInt(12)) {
            case 0, 1 -> {
                if (snapshots.size() < MOST_SNAPSHOTS) {
                    take();
                }
            }
            case 2 -> snapshot.ifPresent(this::remove);
            case 3 -> snapshot.ifPresent(id -> restore(object, id));
            case 4, 5 -> snapshot.ifPresent(id -> read(object, id));
            case 6 -> perform(object, new ModeledRadosOp.Read(), connected(), now.get(object));
            default -> change(object);
        }
    }

    private <T> void begin(String what, CompletableFuture<T> operation, Consumer<T> then) {
        busyWith = what;
        expect(host + ": " + what, operation, result -> {
            busyWith = "";
            then.accept(result);
        });
    }

    private void take() {
        begin("take a snapshot", connected().async().createSelfManagedSnapshot(), id -> {
            snapshots.put(id, List.copyOf(now));
            context = new SnapContext(id, List.copyOf(snapshots.descendingKeySet()));
        });
    }

    private void remove(long snapshot) {
        snapshots.remove(snapshot);
        context = new SnapContext(context.sequence(), List.copyOf(snapshots.descendingKeySet()));
        begin("remove snapshot " + snapshot, connected().async().removeSelfManagedSnapshot(snapshot), done -> {});
    }

    private void restore(int object, long snapshot) {
        ObjectState then = Objects.requireNonNull(snapshots.get(snapshot)).get(object);
        now.set(object, then);
        IoCtx writing = connected().withSnapContext(context);
        begin(
                "restore " + objects.get(object) + " from " + snapshot,
                writing.async().rollback(objects.get(object), snapshot),
                done -> {});
    }

    private void read(int object, long snapshot) {
        ObjectState then = Objects.requireNonNull(snapshots.get(snapshot)).get(object);
        ReadPolicy policy = snapshot % 2 == 0 ? ReadPolicy.PRIMARY : ReadPolicy.BALANCE;
        perform(
                object,
                new ModeledRadosOp.Read(),
                connected().atSnapshot(snapshot).withReadPolicy(policy),
                then);
    }

    private void change(int object) {
        Bytes name = NAMES.get(random.nextInt(NAMES.size()));
        ModeledRadosOp change = changes.next(random, name, Bytes.of("<" + ++begun + ">"));
        perform(object, change, connected().withSnapContext(context), now.get(object));
    }

    /** Carries out an operation on an object with known contents. Throws SimulationFailure if the result is wrong. */
    private void perform(int object, ModeledRadosOp op, IoCtx where, ObjectState before) {
        ModeledOperation.Effect effect = op.on(before);
        if (op.writes()) {
            now.set(object, effect.next());
        }
        String what = op + " on " + objects.get(object);
        begin(what, start(op, where, objects.get(object)), result -> {
            if (!result.equals(effect.result()) && !cluster.excused().contains(objects.get(object))) {
                throw new SimulationFailure(host + ": " + what + " is answered " + result + " and not "
                        + effect.result() + "; snapshots " + snapshots);
            }
        });
    }

    /** Starts an operation. Repeats a copy that has timed out, which has no effect. */
    private CompletableFuture<ModeledOperation.Result> start(ModeledRadosOp op, IoCtx where, Bytes object) {
        long begunNanos = host.nanoTime();
        return op.start(where.async(), object)
                .exceptionallyCompose(error -> hasTimedOutAtTheOsd(op, begunNanos, error)
                        ? start(op, where, object)
                        : CompletableFuture.failedFuture(error));
    }

    /**
     * Returns the final tasks, which verify all heads and snapshots and then remove the snapshots. Run each when the
     * client is idle.
     */
    List<Runnable> checks() {
        List<Runnable> all = new ArrayList<>();
        for (int i = 0; i < objects.size(); i++) {
            int object = i;
            all.add(() -> perform(object, new ModeledRadosOp.Read(), connected(), now.get(object)));
            for (long snapshot : snapshots.keySet()) {
                all.add(() -> read(object, snapshot));
            }
        }
        for (long snapshot : List.copyOf(snapshots.keySet())) {
            all.add(() -> remove(snapshot));
        }
        return all;
    }

    @Override
    public String toString() {
        return host + " busy with '" + busyWith + "'";
    }
}
