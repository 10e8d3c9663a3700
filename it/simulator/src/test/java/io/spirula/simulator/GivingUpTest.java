package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.HeldLock;
import io.spirula.librados.IoCtx;
import io.spirula.librados.LockRequest;
import io.spirula.librados.OperationListener;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.librados.Watch;
import io.spirula.librados.striper.StripeLayout;
import io.spirula.librados.striper.Striper;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Disturbs each kind of call of the client in each way, after each event of the simulation until the call's end. */
@Tag(Tier.CI)
class GivingUpTest extends ErasureScenario {
    private static final Bytes DATA = Bytes.of("data");
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final LockRequest LOCK = LockRequest.of("lock").withDuration(Duration.ofMinutes(1));

    enum Call {
        WRITE,
        READ,
        WATCH,
        HOLD,
        PLAIN_LOCK,
        NOTIFY,
        COMMAND,
        UPLOAD
    }

    enum Disturbance {
        CANCEL,
        TIMEOUT,
        CLOSE,
        EXECUTOR_REJECTS,
        EXECUTOR_DISCARDS,
        CALLBACKS_THROW
    }

    private final class Trial {
        final SimHost host;
        final Bytes object;
        final Rados rados;
        final IoCtx own;

        @Nullable
        Disturbance active;

        int observed;

        Trial(String name) {
            host = new SimHost(simulation, name);
            object = Bytes.of(name);
            await(io.create(object, true));
            rados = await(cluster.client(host)
                    .option("objecter_inflight_ops", "1")
                    .operationTimeout(TIMEOUT)
                    .executor(this::execute)
                    .listener(this::observe)
                    .connectAsync());
            own = await(rados.async().ioCtx("e"));
            await(own.async().stat(object));
        }

        private void execute(Runnable task) {
            failIfWanted();
            if (active == Disturbance.EXECUTOR_REJECTS) {
                throw new RejectedExecutionException();
            } else if (active != Disturbance.EXECUTOR_DISCARDS) {
                host.execute(task);
            }
        }

        private Consumer<OperationListener.Outcome> observe(OperationListener.Request request) {
            failIfWanted();
            observed++;
            return _ -> {
                observed--;
                failIfWanted();
            };
        }

        private void failIfWanted() {
            if (active == Disturbance.CALLBACKS_THROW) {
                throw new AssertionError("a bug of the application");
            }
        }

        CompletableFuture<?> start(Call call) {
            AsyncIoCtx async = own.async();
            var _ = async.setXattr(object, "fills the throttle", DATA);
            return switch (call) {
                case WRITE -> async.append(object, DATA);
                case READ -> async.read(object, 0, 0);
                case WATCH -> async.watch(object, _ -> {});
                case HOLD -> async.holdExclusive(object, LOCK);
                case PLAIN_LOCK -> async.lockExclusive(object, LOCK);
                case NOTIFY -> async.notify(object, DATA);
                case COMMAND ->
                    rados.async().monCommand(MonCommandJson.json("config-key set", "key", object.utf8(), "val", "x"));
                case UPLOAD -> upload();
            };
        }

        private CompletableFuture<Long> upload() {
            try (var source = new SubmissionPublisher<ByteBuffer>(host, 1)) {
                CompletableFuture<Long> size = Striper.of(own)
                        .withLayout(new StripeLayout(1 << 16, 2, 32 << 20))
                        .object(object)
                        .upload(source);
                source.submit(ByteBuffer.allocate(70_000));
                return size;
            }
        }

        void disturb(CompletableFuture<?> future, Disturbance how) {
            switch (how) {
                case CANCEL -> future.cancel(true);
                case TIMEOUT ->
                    future.completeExceptionally(new TimeoutException()); // This is all that orTimeout does.
                case CLOSE -> rados.close();
                default -> active = how;
            }
        }

        boolean hasChanged(Call call) {
            return switch (call) {
                case COMMAND ->
                    await(client.monCommand(MonCommandJson.json("config-key exists", "key", object.utf8())))
                                    .code()
                            == 0;
                case UPLOAD ->
                    await(io.stat(Bytes.of(object + ".0000000000000000")).handle((_, error) -> error == null));
                default -> await(io.stat(object)).size() > 0;
            };
        }

        void check(Call call, CompletableFuture<?> future) {
            Optional<Throwable> error = await(future.handle((_, failure) -> Optional.ofNullable(failure)));
            assertThat(error.isEmpty() || active == null)
                    .as("%s fails with %s", object, error)
                    .isTrue();
            simulation.runFor(Duration.ofSeconds(1));
            if (error.isPresent() && !RadosException.of(error.get()).mayHaveWritten()) {
                assertThat(hasChanged(call)).as("%s was executed", object).isFalse();
            } else if (error.isEmpty() && future.join() instanceof Watch watch) {
                await(CompletableFuture.anyOf(
                        watch.lost(), watch.closeAsync().exceptionallyCompose(_ -> new CompletableFuture<>())));
            } else if (error.isEmpty() && future.join() instanceof HeldLock lock) {
                await(CompletableFuture.anyOf(
                        lock.lost(), lock.closeAsync().exceptionallyCompose(_ -> new CompletableFuture<>())));
            } else if (error.isEmpty() && call == Call.PLAIN_LOCK) {
                for (var locker :
                        await(io.lockInfo(object, LOCK.name())).lockers().keySet()) {
                    await(io.breakLock(object, LOCK.name(), locker));
                }
            }
            assertThat(ClientBootstrap.isIdle(rados))
                    .as("%s has left nothing", object)
                    .isTrue();
            assertThat(observed).as("unfinished observations of %s", object).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource
    void nothingIsLeft(Call call) {
        startReplicated(3);
        for (Disturbance how : Disturbance.values()) {
            boolean hadEnded = false;
            for (int step = 0; !hadEnded; step += call == Call.UPLOAD ? 7 : 1) {
                Trial trial = new Trial(call + "-" + how + "-" + step);
                CompletableFuture<?> future = trial.start(call);
                long event = simulation.executedEvents() + step;
                await("some steps are done", () -> simulation.executedEvents() >= event);
                hadEnded = future.isDone();

                trial.disturb(future, how);

                trial.check(call, future);
                if (how != Disturbance.CLOSE) { // The watches and locks of a closed client expire.
                    assertThat(await(io.listWatchers(trial.object))).isEmpty();
                    assertThat(await(io.lockInfo(trial.object, LOCK.name())).lockers())
                            .isEmpty();
                }
                trial.host.crash();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"WRITE", "WATCH", "HOLD", "UPLOAD"})
    void aPausedCallIsWithdrawn(Call call) {
        startReplicated(3);
        Trial trial = new Trial("paused");
        command(MonCommandJson.json("osd set", "key", "pause"));
        await(trial.rados.async().waitForLatestOsdMap());
        CompletableFuture<?> future = trial.start(call);
        simulation.runFor(Duration.ofSeconds(1));

        future.cancel(true);

        assertThat(RadosException.of(catchThrowable(future::join)).mayHaveWritten())
                .isFalse();
        command(MonCommandJson.json("osd unset", "key", "pause"));
        trial.check(call, future);
    }

    @Test
    void aBlocklistedClientLearnsOfItEverywhere() {
        startReplicated(3);
        Trial trial = new Trial("fenced");
        Watch watch = await(trial.own.async().watch(trial.object, _ -> {}));
        HeldLock lock = await(trial.own.async().holdExclusive(trial.object, LOCK));
        String address = await(io.listWatchers(trial.object)).getFirst().addr().toString();

        command(MonCommandJson.json("osd blocklist", "blocklistop", "add", "addr", address));

        assertThat(List.of(
                        await(lock.lost()),
                        catchThrowable(() -> await(trial.own.async().stat(OBJECT)))))
                .hasOnlyElementsOfType(RadosException.Blocklisted.class);
        assertThat(await(watch.lost()).errno())
                .as("the OSD has disconnected it")
                .isEqualTo(Errno.ENOTCONN);
    }
}
