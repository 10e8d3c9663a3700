package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Tier;
import io.spirula.librados.IoCtx;
import io.spirula.librados.RadosException;
import io.spirula.librados.WriteOperation;
import io.spirula.simulator.check.ReplicaComparison;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends the same requests of several operations to an erasure-coded pool and a replicated one, and compares them. */
class CompoundWritesTest extends ErasureScenario {
    private static final int REQUESTS = 400;
    private static final int MOST_SNAPSHOTS = 12;

    private final long seed = Long.getLong("spirula.seed", 1);
    private final Random random = new Random(seed);
    private int snapshots;

    private record Step(String text, Consumer<WriteOperation> adding) {
        @Override
        public String toString() {
            return text;
        }
    }

    @Test
    void anAppendMayFollowARollbackToASizeWithinAStripe() {
        start(4, "k=2 m=2 stripe_unit=32", true);
        await(io.writeFull(OBJECT, Bytes.of("short")));
        await(io.createSnapshot("s"));
        await(io.writeFull(OBJECT, Bytes.zeros(100)));
        await(io.operate(OBJECT, new WriteOperation().rollback(1).append(Bytes.of(" and more"))));
        assertThat(await(io.read(OBJECT, 0, 0))).isEqualTo(Bytes.of("short and more"));
        simulation.runFor(Duration.ofSeconds(5));
        ReplicaComparison.compare(cluster);
    }

    @ParameterizedTest
    @CsvSource({
        "4, k=2 m=2, 32, true",
        "4, k=2 m=2, 32, false",
        "6, k=4 m=2 plugin=isa, 32, true",
        "4, k=2 m=2 plugin=clay, 128, true",
        "8, k=4 m=2 l=3 plugin=lrc, 32, true"
    })
    @Tag(Tier.CI)
    void randomRequestsHaveTheSameEffects(int osds, String profile, int unit, boolean overwrites) {
        start(osds, profile + " stripe_unit=" + unit, overwrites);
        command("{\"prefix\":\"osd pool create\",\"pool\":\"model\",\"pg_num\":1}");
        IoCtx model = await(client.ioCtx("model"));
        for (int i = 0; i < REQUESTS; i++) {
            if (random.nextInt(REQUESTS / MOST_SNAPSHOTS) == 0) {
                snapshots++;
                await(io.createSnapshot("s" + snapshots));
                await(model.async().createSnapshot("s" + snapshots));
            }
            List<Step> steps = new ArrayList<>();
            for (int count = random.nextInt(4); count >= 0; count--) {
                steps.add(step(unit));
            }
            String what = "request " + i + " with -Dspirula.seed=" + seed + ": " + steps;
            Object result = send(pool, steps);
            if (overwrites || !result.equals(Errno.EOPNOTSUPP)) {
                assertThat(result).as(what).isEqualTo(send(model, steps));
            }
            assertThat(contents(pool)).as(what).isEqualTo(contents(model));
        }
        for (int snapshot = 1; snapshot <= snapshots; snapshot++) {
            assertThat(contents(pool.atSnapshot(snapshot))).isEqualTo(contents(model.atSnapshot(snapshot)));
        }
        simulation.runFor(Duration.ofSeconds(5));
        ReplicaComparison.compare(cluster);
        assertThat(repairs).isEmpty();
    }

    private Step step(int unit) {
        int offset = amount(unit, 10);
        int length = amount(unit, random.nextBoolean() ? 1 : 6);
        Bytes data = randomBytes(random, length);
        int snapshot = 1 + random.nextInt(snapshots + 1);
        return switch (random.nextInt(14)) {
            case 0, 1, 2 -> new Step("write " + offset + "~" + length, op -> op.write(offset, data));
            case 3, 4 -> new Step("append " + length, op -> op.append(data));
            case 5 -> new Step("writefull " + length, op -> op.writeFull(data));
            case 6 -> new Step("truncate " + offset, op -> op.truncate(offset));
            case 7 -> new Step("zero " + offset + "~" + length, op -> op.zero(offset, length));
            case 8 -> new Step("remove", WriteOperation::remove);
            case 9 -> new Step("create", op -> op.create(false));
            case 10 -> new Step("setxattr", op -> op.setXattr("a", data));
            default -> new Step("rollback " + snapshot, op -> op.rollback(snapshot));
        };
    }

    /** Returns a number of bytes up to some units, which often ends with a unit. */
    private int amount(int unit, int mostUnits) {
        return random.nextBoolean() ? unit * random.nextInt(mostUnits + 1) : random.nextInt(unit * mostUnits);
    }

    private Object send(IoCtx to, List<Step> steps) {
        WriteOperation operation = new WriteOperation();
        steps.forEach(step -> step.adding.accept(operation));
        return outcome(to.async().operate(OBJECT, operation).thenApply(done -> 0));
    }

    private List<Object> contents(IoCtx of) {
        return List.of(
                outcome(of.async().read(OBJECT, 0, 0)), outcome(of.async().xattrs(OBJECT)));
    }

    /** Returns the result of a call, or its errno. */
    private Object outcome(CompletableFuture<?> call) {
        return await(call.<Object>handle((result, error) -> error == null ? result : errno(error)));
    }

    private static int errno(Throwable error) {
        return error instanceof RadosException e ? e.errno() : errno(Objects.requireNonNull(error.getCause()));
    }
}
