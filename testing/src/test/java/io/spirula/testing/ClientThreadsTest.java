package io.spirula.testing;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.types.Errno;
import io.spirula.common.types.PgId;
import io.spirula.it.support.Tier;
import io.spirula.librados.EventPosition;
import io.spirula.librados.HeldLock;
import io.spirula.librados.IoCtx;
import io.spirula.librados.ListedObject;
import io.spirula.librados.LockRequest;
import io.spirula.librados.ObjectCursor;
import io.spirula.librados.ObjectOperation;
import io.spirula.librados.ObjectStat;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.librados.ReadOperation;
import io.spirula.librados.Watch;
import io.spirula.librados.WatchHandler;
import io.spirula.librados.WriteOperation;
import io.spirula.librados.striper.Striper;
import io.spirula.rbd.Image;
import io.spirula.rbd.ImageOptions;
import io.spirula.rbd.Rbd;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what needs real threads: interrupts, blocking callbacks, and the checks of arguments in blocking calls. */
@SpirulaCluster(osds = 1, options = "osd pool default pg num = 1")
@Tag(Tier.CI)
class ClientThreadsTest {
    private static final Bytes NAME = Bytes.of("object");

    private final InProcessCluster cluster;
    private final Rados rados;
    private final IoCtx io;

    ClientThreadsTest(InProcessCluster cluster, Rados rados) {
        this.cluster = cluster;
        this.rados = rados;
        String pool = "pool" + rados.pools().size();
        rados.createPool(pool);
        io = rados.ioCtx(pool);
        io.writeFull(NAME, NAME);
    }

    private void pause(boolean isPaused) {
        rados.monCommand("{\"prefix\": \"osd " + (isPaused ? "pause" : "unpause") + "\"}")
                .orThrow();
        rados.waitForLatestOsdMap();
    }

    @Test
    void anInterruptedThreadSendsNothingButReleasesItsLock() {
        HeldLock lock = io.holdExclusive(NAME, LockRequest.of("lock"));
        Thread.currentThread().interrupt();
        Throwable refusal = catchThrowable(() -> io.remove(NAME));
        var _ = catchThrowable(lock::close);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(RadosException.of(refusal)).matches(e -> e.is(Errno.EINTR) && !e.mayHaveWritten());
        assertThat(io.read(NAME, 0, 0)).isEqualTo(NAME);
        assertThat(io.lockInfo(NAME, "lock").lockers()).isEmpty();
    }

    @Test
    void anInterruptWithdrawsWhatWaits() throws Exception {
        Rbd.of(io).create("disk", 1 << 20);
        try (Image image = Rbd.of(io).open("disk")) {
            image.write(0, NAME);
            pause(true);
            for (ThrowingCallable call : List.<ThrowingCallable>of(
                    () -> io.remove(NAME),
                    () -> io.watch(NAME, _ -> {}),
                    () -> image.write(0, Bytes.of("late")),
                    () -> Striper.of(io).object("late").write(0, NAME),
                    () -> Striper.of(io).object("late").uploadFrom(out -> out.write(new byte[5 << 20])))) {
                FutureTask<Throwable> outcome = new FutureTask<>(() -> catchThrowable(call));
                Thread caller = Thread.ofPlatform().start(outcome);
                while (caller.isAlive() && caller.getState() != Thread.State.TIMED_WAITING) {
                    caller.join(1);
                }
                caller.interrupt();
                assertThat(outcome.get()).hasMessageStartingWith("EINTR");
            }
            pause(false);

            assertThat(image.read(0, NAME.size())).isEqualTo(NAME);
            assertThat(io.listWatchers(NAME)).isEmpty();
            assertThat(Striper.of(io).objects().map(ListedObject::name)).doesNotContain(Bytes.of("late"));
        }
    }

    @Test
    void aContinuationCannotWaitForItsOwnThread() {
        pause(true);
        CompletableFuture<?> nested = io.async()
                .stat(NAME)
                .thenApply(
                        _ -> io.async().stat(NAME).thenApply(ObjectStat::size).join());
        pause(false);

        assertThatThrownBy(nested::join).hasCauseInstanceOf(IllegalStateException.class);
    }

    @Test
    void anExecutorThatBlocksStopsOnlyItsOwnCallbacks(@TempDir Path directory) {
        CompletableFuture<Boolean> gate = new CompletableFuture<>();
        Executor blocking = task -> {
            gate.join();
            task.run();
        };
        try (Rados other = Rados.builder()
                .conf(cluster.writeConf(directory))
                .executor(blocking)
                .connect()) {
            IoCtx its = other.ioCtx(io.poolName());
            CompletableFuture<Bytes> read = its.async().read(NAME, 0, 0);

            its.append(NAME, NAME);

            gate.complete(true);
            assertThat(read.join()).isEqualTo(NAME);
        }
    }

    @Test
    void aCallbackDoesNotWaitForTheRepliesBehindIt(@TempDir Path directory) {
        io.writeFull(NAME, Bytes.zeros(1 << 20));
        try (ExecutorService single = Executors.newSingleThreadExecutor();
                Rados other = Rados.builder()
                        .conf(cluster.writeConf(directory))
                        .executor(single)
                        .option("objecter_inflight_ops", "2")
                        .option("objecter_inflight_op_bytes", "1M")
                        .connect()) {
            IoCtx its = other.ioCtx(io.poolName()).withTimeout(Duration.ofSeconds(30));
            pause(true);
            other.waitForLatestOsdMap();
            CompletableFuture<Void> all = its.async().stat(NAME).thenCompose(_ -> {
                var reads = IntStream.range(0, 8)
                        .mapToObj(_ -> its.async().read(NAME, 0, 1 << 20))
                        .toList();
                its.remove(NAME);
                return Futures.all(reads);
            });
            pause(false);

            all.join();
        }
    }

    @Test
    void aWatchOutlivesAnErrorOfItsHandler() {
        try (Watch watch = io.watch(NAME, notification -> {
            notification.acknowledge(NAME);
            throw new AssertionError("a bug of the application");
        })) {
            io.notify(NAME, NAME);
            assertThat(io.notify(NAME, NAME).missed()).isEmpty();
            io.remove(NAME);
            assertThat(watch.lost().join().errno()).isEqualTo(Errno.ENOTCONN);
        }
    }

    @Test
    void eachMethodRefusesNullAndTakesOrRefusesExtremesAtTheCall() throws IllegalAccessException {
        Map<Class<?>, List<Object>> values = new HashMap<>();
        values.put(int.class, List.of(1, 0, -1, Integer.MAX_VALUE));
        values.put(long.class, List.of(1L, 0L, -1L, Long.MAX_VALUE));
        values.put(boolean.class, List.of(true));
        values.put(
                Duration.class,
                List.of(
                        Duration.ofSeconds(1),
                        Duration.ZERO,
                        Duration.ofSeconds(-1),
                        ChronoUnit.FOREVER.getDuration()));
        List<Object> others = List.of(
                NAME,
                "text",
                new byte[1],
                ByteBuffer.allocate(1),
                Map.of(),
                List.of(),
                LockRequest.of("lock"),
                (WatchHandler) _ -> {},
                new ReadOperation().assertExists(),
                new WriteOperation().assertExists(),
                ObjectCursor.START,
                EventPosition.START,
                ObjectOperation.Comparison.EQUAL,
                new PgId(io.poolId(), 0),
                io.async(),
                ImageOptions.DEFAULT,
                (DoubleConsumer) _ -> {},
                (Consumer<Object>) _ -> {});
        Rbd.of(io).create("disk", 1 << 20);
        Image image = Rbd.of(io).openReadOnly("disk");
        List<String> wrong = new ArrayList<>();
        for (Object target : List.of(
                io,
                io.async(),
                rados,
                rados.async(),
                Rados.builder(),
                new ReadOperation(),
                new WriteOperation(),
                LockRequest.of("lock"),
                Striper.of(io),
                Rbd.of(io),
                image)) {
            for (Method method : target.getClass().getMethods()) {
                if (method.getDeclaringClass() == Object.class
                        || method.getName().matches("equals|diff")) {
                    continue;
                }
                Class<?>[] types = method.getParameterTypes();
                for (int i = 0; i < types.length; i++) {
                    List<@Nullable Object> odd = new ArrayList<>(values.getOrDefault(types[i], List.of()));
                    odd.addAll(Collections.nCopies(types[i].isPrimitive() ? 0 : 1, null));
                    for (Object value : odd) {
                        Object[] arguments = Stream.of(types)
                                .map(type -> values.containsKey(type)
                                        ? values.get(type).getFirst()
                                        : others.stream()
                                                .filter(type::isInstance)
                                                .findFirst()
                                                .orElse(null))
                                .toArray();
                        arguments[i] = value;
                        String outcome = outcome(target, method, arguments);
                        if (!outcome.matches(value == null ? "NullPointer.*" : "ok|IllegalArgument.*|IndexOutOf.*")) {
                            wrong.add(method.getName() + Arrays.toString(arguments) + ": " + outcome);
                        }
                    }
                }
            }
        }
        assertThat(wrong).isEmpty();
    }

    /** Counts a refusal by the cluster as "ok", but not a failure within the client. */
    private static String outcome(Object target, Method method, Object[] arguments) throws IllegalAccessException {
        try {
            if (method.invoke(target, arguments) instanceof CompletableFuture<?> future) {
                future.join();
            }
            return "ok";
        } catch (InvocationTargetException | CompletionException e) {
            Throwable cause = requireNonNull(e.getCause());
            return cause instanceof RadosException known && !known.is(Errno.EIO)
                    ? "ok"
                    : cause.getClass().getSimpleName();
        }
    }
}
