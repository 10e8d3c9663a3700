package io.spirula.common.msgr;

import io.spirula.common.env.Reactor;
import java.time.Duration;
import java.util.Objects;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The cost of one client request in flight, which is charged to the {@link MessengerTenant} of the client's cephx
 * entity.
 */
final class EntityRequestCharge implements RequestCostAccount {
    /**
     * The longest time for which a request is paused because its client has not read earlier replies. The pause is
     * limited because the request may hold a lock that other clients need.
     */
    private static final Duration READER_TIMEOUT = Duration.ofSeconds(5);

    private final MessengerTenant key;
    private final ClientMemoryThrottle client;
    private @Nullable Runnable continuation;
    private Reactor.@Nullable Timer readerTimer;
    private boolean waitsForReader = true;
    private long allocatedBytes;
    private long workBytes;
    private boolean dependent;
    private boolean released;

    EntityRequestCharge(MessengerTenant key, ClientMemoryThrottle client) {
        this.key = key;
        this.client = client;
    }

    @Override
    public boolean mayProceed(Runnable resume) {
        if (released || isReady()) {
            return true;
        }
        continuation = resume;
        key.await(this);
        if (readerTimer == null) {
            readerTimer = key.all.reactor.schedule(READER_TIMEOUT, () -> {
                waitsForReader = false;
                key.all.changed();
            });
        }
        return false;
    }

    boolean isReady() {
        return key.mayRun(this) && !(waitsForReader && client.unreadBytes() > key.all.options.unreadBytesMax() / 2);
    }

    void resume() {
        Runnable next = Objects.requireNonNull(continuation);
        continuation = null;
        next.run();
    }

    @Override
    public void dependOnAnotherObject() {
        dependent = true;
        key.all.changed();
    }

    boolean isDependent() {
        return dependent;
    }

    @Override
    public int timed(IntSupplier step) {
        return key.timed(step);
    }

    @Override
    public void allocate(long bytes) {
        if (bytes > 0 && !released) {
            allocatedBytes += bytes;
            key.allocated(this, bytes);
        }
    }

    @Override
    public void work(long bytes) {
        workBytes += bytes;
        key.exceeded(Math.min(bytes, workBytes - MessengerTenant.ORDINARY_BYTES));
    }

    @Override
    public boolean mayKeep(long bytes) {
        return key.keptBytes.admits(bytes);
    }

    @Override
    public void release() {
        released = true;
        if (readerTimer != null) {
            readerTimer.cancel();
            readerTimer = null;
        }
        if (allocatedBytes > 0 || continuation != null) {
            key.released(this, allocatedBytes);
            allocatedBytes = 0;
            continuation = null;
        }
    }
}
