package io.spirula.osd.store.disk;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Submits many direct reads or writes with one system call, and waits for all of them. A small write then costs a sixth
 * of the CPU time, and the disk can reorder the requests. Uses Linux's native AIO, which containers permit, unlike
 * io_uring. The struct layouts are those of linux/aio_abi.h. Any thread may call {@link #transfer}.
 */
final class LinuxAio {
    /** The AIO queue depth. A journal sync may have to wait behind this many writes. */
    private static final int DEPTH = 32;

    private static final long SYS_IO_SETUP = LinuxCalls.IS_ARM ? 0 : 206;
    private static final long SYS_IO_SUBMIT = LinuxCalls.IS_ARM ? 2 : 209;
    private static final long SYS_IO_GETEVENTS = LinuxCalls.IS_ARM ? 4 : 208;

    // The size of struct iocb, and the offsets of its fields.
    private static final int IOCB_BYTES = 64;
    private static final int IOCB_DATA = 0;
    private static final int IOCB_OPCODE = 16;
    private static final int IOCB_FD = 20;
    private static final int IOCB_BUFFER = 24;
    private static final int IOCB_LENGTH = 32;
    private static final int IOCB_OFFSET = 40;

    // The size of struct io_event, which begins with the request's data, and the offset of its result.
    private static final int EVENT_BYTES = 32;
    private static final int EVENT_RESULT = 16;

    /** The number of interrupted waits in a row from which the context counts as broken. */
    private static final int MAX_INTERRUPTIONS = 10_000;

    /** The pool of idle AIO contexts. They live as long as the process, because io_destroy is slow. */
    private static final Queue<LinuxAio> IDLE = new ConcurrentLinkedQueue<>();

    private final MemorySegment requests = Arena.ofAuto().allocate(DEPTH * IOCB_BYTES, Long.BYTES);
    private final MemorySegment pointers = Arena.ofAuto().allocate(JAVA_LONG, DEPTH);
    private final MemorySegment events = Arena.ofAuto().allocate(DEPTH * EVENT_BYTES, Long.BYTES);
    private final MemorySegment context = Arena.ofAuto().allocate(JAVA_LONG);

    private LinuxAio() {
        for (int i = 0; i < DEPTH; i++) {
            pointers.setAtIndex(JAVA_LONG, i, requests.address() + (long) i * IOCB_BYTES);
        }
    }

    /**
     * Transfers buffers outside the heap, without a change of their positions. Returns the transfers that have failed
     * or were not tried.
     *
     * @param start is added to each position
     */
    static List<BlockFile.BufferAtPosition> transfer(
            int file, boolean writes, long start, List<BlockFile.BufferAtPosition> all) {
        LinuxAio aio = IDLE.poll();
        if (aio == null) {
            aio = new LinuxAio();
            if (LinuxCalls.syscall(SYS_IO_SETUP, DEPTH, aio.context.address(), 0, 0) != 0) {
                return all;
            }
        }
        List<BlockFile.BufferAtPosition> left = new ArrayList<>(0);
        for (int from = 0; from < all.size(); from += DEPTH) {
            List<BlockFile.BufferAtPosition> some = all.subList(from, Math.min(all.size(), from + DEPTH));
            int submitted = aio.submit(file, writes, start, some);
            left.addAll(some.subList(submitted, some.size()));
            aio.await(submitted, some, left);
        }
        IDLE.add(aio);
        return left;
    }

    private int submit(int file, boolean writes, long start, List<BlockFile.BufferAtPosition> some) {
        for (int i = 0; i < some.size(); i++) {
            long at = (long) i * IOCB_BYTES;
            ByteBuffer buffer = some.get(i).buffer();
            requests.set(JAVA_LONG, at + IOCB_DATA, i);
            requests.set(JAVA_SHORT, at + IOCB_OPCODE, (short) (writes ? 1 : 0));
            requests.set(JAVA_INT, at + IOCB_FD, file);
            requests.set(
                    JAVA_LONG, at + IOCB_BUFFER, MemorySegment.ofBuffer(buffer).address());
            requests.set(JAVA_LONG, at + IOCB_LENGTH, buffer.remaining());
            requests.set(JAVA_LONG, at + IOCB_OFFSET, start + some.get(i).position());
        }
        long count = LinuxCalls.syscall(SYS_IO_SUBMIT, context.get(JAVA_LONG, 0), some.size(), pointers.address(), 0);
        return (int) Math.max(0, count);
    }

    private void await(int submitted, List<BlockFile.BufferAtPosition> some, List<BlockFile.BufferAtPosition> failed) {
        for (int open = submitted, interruptions = 0; open > 0; ) {
            long count = LinuxCalls.syscall(SYS_IO_GETEVENTS, context.get(JAVA_LONG, 0), open, open, events.address());
            if (count < 0 && ++interruptions > MAX_INTERRUPTIONS) {
                throw new IllegalStateException("io_getevents keeps failing");
            }
            for (long i = 0; i < count; i++, open--) {
                BlockFile.BufferAtPosition one = some.get((int) events.get(JAVA_LONG, i * EVENT_BYTES));
                if (events.get(JAVA_LONG, i * EVENT_BYTES + EVENT_RESULT)
                        != one.buffer().remaining()) {
                    failed.add(one);
                }
            }
        }
    }
}
