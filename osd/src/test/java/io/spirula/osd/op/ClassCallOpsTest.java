package io.spirula.osd.op;

import static io.spirula.osd.cls.ClassMethod.Flag.READ;
import static io.spirula.osd.cls.ClassMethod.Flag.WRITE;
import static io.spirula.osd.op.SingleObjectFixture.call;
import static io.spirula.osd.op.SingleObjectFixture.stat;
import static io.spirula.osd.op.SingleObjectFixture.writeFull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.msgr.RequestCostAccount;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethod.Result;
import io.spirula.osd.cls.ClassMethodException;
import io.spirula.osd.cls.ClassMethodLimits;
import io.spirula.osd.cls.ObjectClass;
import io.spirula.osd.cls.ObjectClassRegistry;
import io.spirula.osd.store.ObjectStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Calls methods that test the framework of object classes. */
class ClassCallOpsTest {
    private static final Bytes NAME = Bytes.of("name");

    /** A class whose only method is {@code run}. */
    private record TestClass(Set<ClassMethod.Flag> flags, ClassMethod.Body body) implements ObjectClass {
        @Override
        public String name() {
            return "test";
        }

        @Override
        public List<ClassMethod> methods() {
            return List.of(new ClassMethod("run", flags, body));
        }
    }

    private static SingleObjectFixture with(Set<ClassMethod.Flag> flags, ClassMethod.Body body) {
        ObjectClassRegistry classes = ObjectClassRegistry.of(List.of(new TestClass(flags, body)))
                .withBudget(new ClassMethodLimits(3, 3, Duration.ofSeconds(1)));
        SingleObjectFixture object = new SingleObjectFixture(classes, OpLimits.DEFAULT);
        object.run(writeFull("old data"));
        return object;
    }

    private static ObjectOp run(String input) {
        return call("test", "run", Bytes.of(input));
    }

    private static int resultOf(Set<ClassMethod.Flag> flags, ClassMethod.Body body) {
        SingleObjectFixture object = with(flags, body);
        int result = object.result(run(""));
        assertThat(object.contents()).isEqualTo("old data");
        return result;
    }

    @Test
    void aMethodReadsTheDataFromBeforeTheRequestUpToTheNewSize() {
        SingleObjectFixture object = with(Set.of(READ, WRITE), (o, input) -> {
            o.write(o.size(), input);
            return Result.of(Bytes.concat(List.of(o.read(0, 0), Bytes.of(" " + o.size()))));
        });
        SingleObjectFixture.Executed done = object.run(writeFull("new"), run("er"));
        assertThat(done.output(1).utf8()).isEqualTo("old d 5");
        assertThat(object.contents()).isEqualTo("newer");
    }

    @Test
    void aMethodRunsAgainOnceItsDataIsInMemory() {
        int[] runs = new int[1];
        SingleObjectFixture object = with(Set.of(READ, WRITE), (o, input) -> {
            runs[0]++;
            o.setAttribute(Bytes.of("run " + runs[0]), NAME);
            Bytes first = o.read(0, 3);
            Bytes second = o.read(4, 4);
            o.writeFull(Bytes.concat(List.of(second, first)));
            return Result.OK;
        });
        OpExecution x = runWithSlowDisk(object, run(""));
        assertThat(x.result()).isZero();
        assertThat(runs[0]).isEqualTo(3);
        assertThat(x.seal(new EVersion(1, 9), 8, SnapContext.EMPTY).getLast().changes())
                .filteredOn(c -> c.toString().contains("SetAttributes"))
                .as("the last run's attribute and the object's info")
                .hasSize(2);
    }

    /** Runs an operation while each read of data has to wait. */
    static OpExecution runWithSlowDisk(SingleObjectFixture object, ObjectOp op) {
        Deque<Runnable> disk = new ArrayDeque<>();
        OpEnvironment fast = object.environment;
        ObjectStore store = withSlowReads(fast.store(), disk);
        OpEnvironment slow = new OpEnvironment(
                store,
                (id, size, offset, length, done) -> store.read(fast.collection(), id, offset, length, done),
                fast.collection(),
                fast.clock(),
                fast.random(),
                fast.limits(),
                fast.classes(),
                true,
                0,
                PoolSnapState.NONE,
                fast.watchers(),
                CopySourceReader.NONE,
                fast.recentRequests());
        ClientRequestOrigin source = new ClientRequestOrigin(ReqId.NONE, EntityAddr.NONE, SingleObjectFixture.NOW);
        OpExecution x = new OpExecution(slow, object.contexts.load(SingleObjectFixture.ID), source, List.of(op));
        AtomicBoolean hasEnded = new AtomicBoolean();
        x.run(() -> hasEnded.set(true));
        while (!hasEnded.get()) {
            disk.remove().run();
        }
        return x;
    }

    private static ObjectStore withSlowReads(ObjectStore store, Deque<Runnable> disk) {
        return (ObjectStore) Proxy.newProxyInstance(
                ObjectStore.class.getClassLoader(), new Class<?>[] {ObjectStore.class}, (proxy, method, args) -> {
                    if (method.getName().equals("read")) {
                        disk.add(() -> {
                            try {
                                method.invoke(store, args);
                            } catch (ReflectiveOperationException e) {
                                throw new LinkageError("read", e);
                            }
                        });
                        return null;
                    }
                    try {
                        return method.invoke(store, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @Test
    void aMethodMayOnlyDoWhatItsFlagsDeclare() {
        assertThat(resultOf(Set.of(WRITE), (o, input) -> Result.of(o.read(0, 0))))
                .isEqualTo(-Errno.EIO);
        assertThat(resultOf(Set.of(READ), (o, input) -> {
                    try {
                        o.writeFull(input);
                    } catch (ClassMethodException e) {
                        return Result.OK; // does not help
                    }
                    return Result.OK;
                }))
                .isEqualTo(-Errno.EIO);
    }

    @Test
    void aMethodThatExceedsItsBudgetFails() {
        assertThat(resultOf(Set.of(READ), (o, input) -> {
                    while (true) {
                        o.attribute(NAME);
                    }
                }))
                .isEqualTo(-Errno.EIO);
        assertThat(resultOf(Set.of(WRITE), (o, input) -> {
                    while (true) {
                        o.setAttribute(NAME, NAME);
                    }
                }))
                .isEqualTo(-Errno.EIO);
    }

    @Test
    void aMethodThatTakesTooLongFailsAtItsNextAccess() {
        SingleObjectFixture[] object = new SingleObjectFixture[1];
        object[0] = with(Set.of(READ), (o, input) -> {
            for (int millis = input.isEmpty() ? 1000 : 1001; millis > 0; millis--) {
                o.checkTime();
                object[0].passed = object[0].passed.plusMillis(1);
            }
            o.attribute(NAME);
            return Result.OK;
        });
        assertThat(object[0].result(run(""))).isZero();
        assertThat(object[0].result(run("slow"))).isEqualTo(-Errno.EIO);
    }

    @Test
    void aPauseOfTheProcessDoesNotFailAMethod() {
        SingleObjectFixture[] object = new SingleObjectFixture[1];
        object[0] = with(Set.of(READ), (o, input) -> {
            object[0].passed = object[0].passed.plusSeconds(15);
            o.attribute(NAME);
            return Result.OK;
        });
        assertThat(object[0].run(run(""), run("")).result()).isZero();
        assertThat(object[0].run(run(""), run(""), run(""), run(""), run("")).result())
                .as("methods that are slow each time")
                .isEqualTo(-Errno.EIO);
    }

    @Test
    @SuppressWarnings("NullAway") // the mistake under test
    void aMissingResultFailsTheCallOnly() {
        assertThat(resultOf(Set.of(READ), (o, input) -> null)).isEqualTo(-Errno.EIO);
        assertThat(resultOf(Set.of(READ), (o, input) -> Result.of(null))).isEqualTo(-Errno.EIO);
    }

    @Test
    void anExceptionFailsTheCallOnly() {
        assertThat(resultOf(Set.of(READ), (o, input) -> {
                    throw new IllegalStateException("a mistake in a class");
                }))
                .isEqualTo(-Errno.EIO);
        assertThat(resultOf(Set.of(READ), (o, input) -> {
                    throw new ClassMethodException(Errno.EBUSY);
                }))
                .isEqualTo(-Errno.EBUSY);
        assertThat(resultOf(Set.of(READ), (o, input) -> Result.of(new Decoder(input).bytes())))
                .isEqualTo(-Errno.EINVAL);
    }

    @Test
    void aFailedCallChangesNothingEvenIfTheRequestContinues() {
        SingleObjectFixture object = with(Set.of(WRITE), (o, input) -> {
            o.remove();
            return Result.failed(Errno.EBUSY);
        });
        assertThat(object.run(run("").withFlags(ObjectOp.FLAG_FAILOK), stat()).result())
                .isZero();
        assertThat(object.contents()).isEqualTo("old data");
    }

    @Test
    void theLimitsOfClientsApply() {
        assertThat(resultOf(Set.of(WRITE), (o, input) -> {
                    o.setAttribute(Bytes.of("n".repeat(101)), NAME);
                    return Result.OK;
                }))
                .isEqualTo(-Errno.ENAMETOOLONG);
        assertThat(resultOf(Set.of(WRITE), (o, input) -> {
                    o.truncate(OpLimits.DEFAULT.maxObjectBytes() + 1);
                    return Result.OK;
                }))
                .isEqualTo(-Errno.EFBIG);
    }

    @Test
    void searchingTheWatchersCountsAgainstTheTime() {
        SingleObjectFixture object = with(Set.of(ClassMethod.Flag.READ), (context, input) -> {
            for (int i = 0; i < 20; i++) {
                context.isWatchedBy(context.caller(), context.callerAddress());
            }
            return ClassMethod.Result.OK;
        });
        object.tick = Duration.ofMillis(100);
        assertThat(object.result(run(""))).isEqualTo(-Errno.EIO);
    }

    @Test
    void theTimeOfAMethodCountsAsWork() {
        SingleObjectFixture object = with(Set.of(ClassMethod.Flag.READ), (context, input) -> ClassMethod.Result.OK);
        long[] work = {0};
        object.cost = new RequestCostAccount() {
            @Override
            public void work(long bytes) {
                work[0] += bytes;
            }
        };
        object.tick = Duration.ofMillis(100);
        assertThat(object.result(run(""))).isZero();
        assertThat(work[0]).isGreaterThan(40 << 20);
    }
}
