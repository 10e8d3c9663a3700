package io.spirula.osd.store.disk;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.spirula.common.env.Reactor;
import io.spirula.common.msgr.netty.FileDescriptorWatcher;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Notifies a reactor when a page of a file has been read into the page cache, so that a small disk read needs no worker
 * thread. Each wait is a one-byte read through io_uring, whose result is ignored. The struct layouts are those of
 * linux/io_uring.h. Except for {@link #open}, only the reactor may call the methods.
 */
public final class PageCacheReadNotifier implements AutoCloseable {
    /** The maximum number of io_uring reads in flight. A power of 2. */
    static final int CAPACITY = 256;

    private static final long SYS_IO_URING_SETUP = 425;
    private static final long SYS_IO_URING_ENTER = 426;
    private static final long OFF_SQES = 0x10000000L;
    private static final byte OP_READ = 22;

    /**
     * The required io_uring features: IORING_FEAT_SINGLE_MMAP and IORING_FEAT_FAST_POLL. The latter shows that the
     * kernel is recent enough to have IORING_OP_READ.
     */
    private static final int FEATURES = 1 | 1 << 5;

    // The size of struct io_uring_params, and the offsets of its fields.
    private static final int PARAMS_BYTES = 120;
    private static final int PARAMS_CQ_ENTRIES = 4;
    private static final int PARAMS_FEATURES = 20;
    private static final int PARAMS_SQ_TAIL = 44;
    private static final int PARAMS_SQ_ARRAY = 64;
    private static final int PARAMS_CQ_HEAD = 80;
    private static final int PARAMS_CQ_TAIL = 84;
    private static final int PARAMS_CQES = 100;

    // The size of struct io_uring_sqe, and the offsets of its fields.
    private static final int SQE_BYTES = 64;
    private static final int SQE_FD = 4;
    private static final int SQE_OFFSET = 8;
    private static final int SQE_ADDRESS = 16;
    private static final int SQE_LENGTH = 24;
    private static final int SQE_USER_DATA = 32;

    /** The size of struct io_uring_cqe, which begins with the user data. */
    private static final int CQE_BYTES = 16;

    private static final VarHandle INT = JAVA_INT.varHandle();

    /** The target of all reads. It is never freed, because the kernel may write to it after a ring was closed. */
    private static final MemorySegment IGNORED = Arena.global().allocate(1);

    private final Reactor reactor;
    private final int ring;
    private final MemorySegment params;
    private final MemorySegment queues;

    /**
     * The io_uring submission queue entries. Only the first is used: the kernel has copied it by the time
     * io_uring_enter returns.
     */
    private final MemorySegment entry;

    private final Map<Long, Runnable> waiting = new HashMap<>();
    private long lastId;
    private @Nullable FileDescriptorWatcher watch;
    private boolean closed;

    private PageCacheReadNotifier(
            Reactor reactor, int ring, MemorySegment params, MemorySegment queues, MemorySegment entry) {
        this.reactor = reactor;
        this.ring = ring;
        this.params = params;
        this.queues = queues;
        this.entry = entry;
    }

    /**
     * Sets up an io_uring for a reactor. Returns null if the reactor or the system does not support that; containers
     * often forbid io_uring. Takes some milliseconds, and any thread may call it.
     */
    public static @Nullable PageCacheReadNotifier open(Reactor reactor) {
        if (!LinuxFile.AVAILABLE || !FileDescriptorWatcher.isPossible(reactor)) {
            return null;
        }
        MemorySegment params = Arena.ofAuto().allocate(PARAMS_BYTES, Long.BYTES);
        int ring = (int) LinuxCalls.syscall(SYS_IO_URING_SETUP, CAPACITY, params.address(), 0, 0);
        if (ring < 0) {
            return null;
        }
        long bytes = Math.max(
                params.get(JAVA_INT, PARAMS_SQ_ARRAY) + (long) CAPACITY * Integer.BYTES,
                params.get(JAVA_INT, PARAMS_CQES) + (long) params.get(JAVA_INT, PARAMS_CQ_ENTRIES) * CQE_BYTES);
        boolean isRecent = (params.get(JAVA_INT, PARAMS_FEATURES) & FEATURES) == FEATURES;
        MemorySegment queues = isRecent ? LinuxCalls.map(ring, 0, bytes) : null;
        MemorySegment entry = queues == null ? null : LinuxCalls.map(ring, OFF_SQES, CAPACITY * SQE_BYTES);
        if (queues == null || entry == null) {
            if (queues != null) {
                LinuxCalls.unmap(queues);
            }
            LinuxCalls.close(ring);
            return null;
        }
        entry.set(JAVA_BYTE, 0, OP_READ);
        entry.set(JAVA_LONG, SQE_ADDRESS, IGNORED.address());
        entry.set(JAVA_INT, SQE_LENGTH, 1);
        return new PageCacheReadNotifier(reactor, ring, params, queues, entry);
    }

    /**
     * Runs {@code arrived} on the reactor when the disk has answered a read of the page at {@code position}, even with
     * an error. Returns false, and never runs it, if no further wait is possible now.
     */
    boolean await(int file, long position, Runnable arrived) {
        if (closed || waiting.size() == CAPACITY) {
            return false;
        }
        if (watch == null) {
            watch = FileDescriptorWatcher.start(reactor, ring, this::complete);
        }
        entry.set(JAVA_INT, SQE_FD, file);
        entry.set(JAVA_LONG, SQE_OFFSET, position);
        entry.set(JAVA_LONG, SQE_USER_DATA, ++lastId);
        int tail = get(PARAMS_SQ_TAIL);
        set(PARAMS_SQ_TAIL, tail + 1); // the queue's array is all zeros, so each of its places names the one entry
        if (LinuxCalls.syscall(SYS_IO_URING_ENTER, ring, 1, 0, 0) != 1) {
            set(PARAMS_SQ_TAIL, tail);
            return false;
        }
        waiting.put(lastId, arrived);
        return true;
    }

    private void complete() {
        while (!closed && get(PARAMS_CQ_HEAD) != get(PARAMS_CQ_TAIL)) {
            int head = get(PARAMS_CQ_HEAD);
            long index = head & params.get(JAVA_INT, PARAMS_CQ_ENTRIES) - 1;
            long id = queues.get(JAVA_LONG, params.get(JAVA_INT, PARAMS_CQES) + index * CQE_BYTES);
            set(PARAMS_CQ_HEAD, head + 1);
            Objects.requireNonNull(waiting.remove(id)).run();
        }
    }

    /**
     * Reads a head or tail counter of the rings. {@code field} selects the member of io_uring_params that holds the
     * counter's offset.
     */
    private int get(int field) {
        return (int) INT.getAcquire(queues, (long) params.get(JAVA_INT, field));
    }

    private void set(int field, int value) {
        INT.setRelease(queues, (long) params.get(JAVA_INT, field), value);
    }

    /** Closes the io_uring. The callbacks of pending page reads never run. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            if (watch != null) {
                watch.close();
            }
            LinuxCalls.unmap(entry);
            LinuxCalls.unmap(queues);
            LinuxCalls.close(ring);
        }
    }
}
