package io.spirula.simulator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.LockInfo;
import io.spirula.common.types.Errno;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.HeldLock;
import io.spirula.librados.LockRequest;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimOsd;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Tests locks that the client renews, with two clients of a simulated cluster. */
class HeldLockTest {
    private static final Bytes OBJECT = Bytes.of("object");
    private static final Duration DURATION = Duration.ofSeconds(10);
    private static final LockRequest REQUEST = LockRequest.of("lock").withDuration(DURATION);

    private final Simulation simulation = new Simulation(7);
    private final SimCluster cluster = new SimCluster(simulation, 3, new TreeMap<>());
    private final SimHost host = new SimHost(simulation, "owner");
    private final Rados owner = connect(host);
    private final Rados rival = connect(new SimHost(simulation, "rival"));
    private final AsyncIoCtx ours;
    private final AsyncIoCtx theirs;

    HeldLockTest() {
        await(owner.async().createPool("data"));
        ours = await(owner.async().ioCtx("data")).async();
        theirs = await(rival.async().ioCtx("data")).async();
    }

    private Rados connect(SimHost where) {
        return await(cluster.client(where).connectAsync());
    }

    private <T> T await(CompletableFuture<T> call) {
        return simulation.await(call, Duration.ofMinutes(5));
    }

    private static void assertFails(int errno, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RadosException.class, e -> assertThat(e.errno()).isEqualTo(errno));
    }

    private void breakTheLock() {
        LockInfo info = await(theirs.lockInfo(OBJECT, "lock"));
        await(theirs.breakLock(OBJECT, "lock", info.lockers().firstKey()));
    }

    @Test
    void theLockIsRenewedUntilItIsClosed() {
        HeldLock lock = await(ours.holdExclusive(OBJECT, REQUEST));
        for (int i = 0; i < 10; i++) {
            simulation.runFor(DURATION.dividedBy(2));
            assertFails(Errno.EBUSY, () -> await(theirs.lockExclusive(OBJECT, REQUEST)));
            assertThat(lock.check()).isBetween(DURATION.dividedBy(2), DURATION);
        }
        assertThat(lock.lost()).isNotDone();
        await(lock.closeAsync());
        await(theirs.lockExclusive(OBJECT, REQUEST));
        assertFails(Errno.ENOENT, lock::check);
        simulation.runFor(DURATION);
        assertThat(lock.lost()).isNotDone();
    }

    @Test
    void theLockExpiresWhenItsOwnerDies() {
        await(ours.holdExclusive(OBJECT, REQUEST));
        host.crash();
        simulation.runFor(DURATION.dividedBy(2));
        assertFails(Errno.EBUSY, () -> await(theirs.lockExclusive(OBJECT, REQUEST)));
        simulation.runFor(DURATION);
        await(theirs.lockExclusive(OBJECT, REQUEST));
    }

    @Test
    void theOwnerLearnsThatItsLockWasBrokenAndDoesNotReleaseThatOfAnother() {
        HeldLock lock = await(ours.holdExclusive(OBJECT, REQUEST.withCookie("same")));
        breakTheLock();
        await(theirs.lockExclusive(OBJECT, LockRequest.of("lock").withCookie("same")));
        assertThat(simulation.await(lock.lost(), DURATION.dividedBy(2)).is(Errno.ENOENT))
                .isTrue();
        assertFails(Errno.ENOENT, lock::check);
        await(lock.closeAsync());
        assertThat(await(ours.lockInfo(OBJECT, "lock")).lockers()).hasSize(1);
    }

    @Test
    void closeFailsIfTheLockWasBrokenSinceItsLastRenewal() {
        HeldLock lock = await(ours.holdExclusive(OBJECT, REQUEST));
        breakTheLock();
        assertFails(Errno.ENOENT, () -> await(lock.closeAsync()));
    }

    @Test
    void theOwnerLearnsInTimeThatItCannotRenew() {
        HeldLock lock = await(ours.holdExclusive(OBJECT, REQUEST));
        cluster.osds().forEach(SimOsd::crash);
        long crashed = simulation.nowNanos();
        assertThat(await(lock.lost()).is(Errno.ETIMEDOUT)).isTrue();
        assertThat(Duration.ofNanos(simulation.nowNanos() - crashed)).isLessThanOrEqualTo(DURATION);
        assertFails(Errno.ETIMEDOUT, lock::check);
    }

    @Test
    void aClientCanHoldASharedLockSeveralTimes() {
        HeldLock first = await(ours.holdShared(OBJECT, REQUEST));
        HeldLock second = await(ours.holdShared(OBJECT, REQUEST));
        await(first.closeAsync());
        assertFails(Errno.EBUSY, () -> await(theirs.lockExclusive(OBJECT, REQUEST)));
        await(second.closeAsync());
        await(theirs.lockExclusive(OBJECT, REQUEST));
    }
}
