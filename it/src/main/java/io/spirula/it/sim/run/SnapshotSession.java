package io.spirula.it.sim.run;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.it.sim.SimCluster;
import io.spirula.it.sim.SimHost;
import io.spirula.it.sim.SimulationFailure;
import io.spirula.it.sim.check.ModelOp;
import io.spirula.it.sim.check.ObjectState;
import io.spirula.it.sim.check.Operation;
import io.spirula.librados.IoCtx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A client that changes objects of its own, takes snapshots of them, reads the snapshots, restores objects, and removes
 * snapshots, one operation after the other. It knows the exact contents of each snapshot.
 */
final class SnapshotSession {
    private static final List<Bytes> NAMES = List.of(Bytes.of("a"), Bytes.of("b"));
    private static final int MOST_SNAPSHOTS = 6;

    private final SimCluster cluster;
    private final SimHost host;
    private final RandomGenerator random;
    private final long pool;
    private final RandomChange changes;

    private final List<Bytes> objects = new ArrayList<>();
    private final List<ObjectState> now = new ArrayList<>();
    /** The contents of the objects in each snapshot. */
    private final TreeMap<Long, List<ObjectState>> snapshots = new TreeMap<>();

    private SnapContext context = SnapContext.EMPTY;
    /** Null until the client is connected. */
    private @Nullable IoCtx io;

    private String busyWith = "the connection";
    private int begun;
    private boolean stopped;

    SnapshotSession(int number, SimCluster cluster, RandomGenerator random, long pool, RandomChange changes) {
        this.cluster = cluster;
        this.random = random;
        this.pool = pool;
        this.changes = changes;
        host = new SimHost(cluster.simulation(), "snapshots." + number);
        for (int i = random.nextInt(1, 4); i > 0; i--) {
            objects.add(Bytes.of("kept" + number + "." + i));
            now.add(ObjectState.ABSENT);
        }
    }

    void start() {
        cluster.simulation()
                .expect(
                        "the connection of " + host,
                        cluster.patientClient(host)
                                .connectAsync()
                                .thenCompose(rados -> rados.async().ioCtx(pool)),
                        opened -> {
                            io = opened;
                            busyWith = "";
                        });
        think();
    }

    private void think() {
        int pause = random.nextInt(20) == 0 ? random.nextInt(1_500) : random.nextInt(60);
        host.schedule(Duration.ofMillis(pause), () -> {
            if (!stopped) {
                if (busyWith.isEmpty()) {
                    act();
                }
                think();
            }
        });
    }

    void stop() {
        stopped = true;
    }

    boolean isIdle() {
        return busyWith.isEmpty();
    }

    private IoCtx connected() {
        return Objects.requireNonNull(io, "connected");
    }

    private void act() {
        int object = random.nextInt(objects.size());
        Long snapshot =
                snapshots.isEmpty() ? null : List.copyOf(snapshots.keySet()).get(random.nextInt(snapshots.size()));
        switch (random.nextInt(12)) {
            case 0, 1 -> {
                if (snapshots.size() < MOST_SNAPSHOTS) {
                    take();
                }
            }
            case 2 -> {
                if (snapshot != null) {
                    remove(snapshot);
                }
            }
            case 3 -> {
                if (snapshot != null) {
                    restore(object, snapshot);
                }
            }
            case 4, 5 -> {
                if (snapshot != null) {
                    read(object, snapshot);
                }
            }
            case 6 -> expect(object, new ModelOp.Read(), connected(), now.get(object));
            default -> change(object);
        }
    }

    private <T> void begin(String what, CompletableFuture<T> operation, Consumer<T> then) {
        busyWith = what;
        cluster.simulation().expect(host + ": " + what, operation, result -> {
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
        expect(object, new ModelOp.Read(), connected().atSnapshot(snapshot), then);
    }

    private void change(int object) {
        Bytes name = NAMES.get(random.nextInt(NAMES.size()));
        ModelOp change = changes.next(random, name, Bytes.of("<" + ++begun + ">"));
        expect(object, change, connected().withSnapContext(context), now.get(object));
    }

    /** Carries out an operation on an object with known contents. Throws SimulationFailure if the result is wrong. */
    private void expect(int object, ModelOp op, IoCtx where, ObjectState before) {
        Operation.Effect effect = op.on(before);
        if (op.writes()) {
            now.set(object, effect.next());
        }
        String what = op + " on " + objects.get(object);
        begin(what, op.start(where.async(), objects.get(object)), result -> {
            if (!result.equals(effect.result())) {
                throw new SimulationFailure(host + ": " + what + " is answered " + result + " and not "
                        + effect.result() + "; snapshots " + snapshots);
            }
        });
    }

    /** Returns the checks of all snapshots. Each runs when the client is idle. */
    List<Runnable> checks() {
        List<Runnable> all = new ArrayList<>();
        for (int i = 0; i < objects.size(); i++) {
            int object = i;
            all.add(() -> expect(object, new ModelOp.Read(), connected(), now.get(object)));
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
