package io.spirula.common.msgr;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Crc32c;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.encoding.PooledBuffer;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads msgr2.1 frames as their bytes arrive. Copies the bytes of a segment only once, into the array or the
 * {@linkplain DataBufferPool buffer} that the message keeps. Checks lengths before allocating memory. The array of a
 * long segment gets its full length only after its first part has arrived.
 */
final class FrameReader {
    private static final VarHandle U32 = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int MAX_SEGMENTS = 4;
    private static final int DATA_SEGMENT = 3;
    private static final int FIRST_ALLOCATION_BYTES = 4 << 20;
    private static final int SCRATCH_BYTES = 512;

    /** The assumed ratio between the memory of a decoded front segment and its encoded size. */
    private static final int DECODED_FACTOR = 8;

    private enum Stage {
        PREAMBLE,
        ADMISSION,
        FIRST,
        REST,
        /** The front and middle segments of a frame in secure mode whose data goes into a pooled buffer. */
        BEFORE_POOLED,
        /** The padding, the epilogue and the authentication tag of such a frame. */
        AFTER_POOLED,
        EPILOGUE,
        /** The segments after the first come from a link within this process. */
        HANDOVER
    }

    private final byte[] head = new byte[FrameWriter.PREAMBLE_BYTES + FrameWriter.INLINE_BYTES + FrameCipher.TAG_BYTES];
    private final byte[] scratch = new byte[SCRATCH_BYTES];
    private final byte[] tail = new byte[16];
    private final int[] lengths = new int[MAX_SEGMENTS];
    private final Bytes[] segments = new Bytes[MAX_SEGMENTS];
    private @Nullable FrameCipher cipher;
    private final int maxControl;
    private final LongPredicate admission;
    private int maxFront;
    private int maxData;
    private boolean messagesAllowed;
    private boolean isLocal;

    private Stage stage = Stage.PREAMBLE;
    private byte[] target = head;
    private int filled;
    private int wanted = FrameWriter.PREAMBLE_BYTES;
    private int tag;
    private int segmentCount;
    private int segmentIndex;
    private DataBufferPool buffers = DataBufferPool.NONE;

    /** The view of the data segment while it is being received into a pooled buffer, else null. */
    private @Nullable ByteBuffer filling;

    /**
     * Creates a reader for the handshake.
     *
     * @param maxControl the length limit of frames other than messages
     * @param admission decides whether a frame that needs so many bytes of memory may be read now
     */
    FrameReader(int maxControl, LongPredicate admission) {
        this.maxControl = maxControl;
        this.admission = admission;
    }

    void decryptWith(FrameCipher receiving) {
        cipher = receiving;
        begin();
    }

    /** Expects frames as after {@link FrameWriter#handOverSegments}. */
    void takeOverSegments() {
        isLocal = true;
    }

    void allowMessages(int maxFrontBytes, int maxDataBytes) {
        maxFront = maxFrontBytes;
        maxData = maxDataBytes;
        messagesAllowed = true;
    }

    void receiveDataInto(DataBufferPool pool) {
        buffers = pool;
    }

    /** Drops the segments of the complete frame, so that an idle connection keeps no memory. */
    void dropData() {
        Arrays.fill(segments, Bytes.EMPTY);
    }

    /** Returns the buffer of an incomplete or invalid frame to its pool. The link must be closed. */
    void abandon() {
        boolean mayHaveBuffer = stage == Stage.BEFORE_POOLED || stage == Stage.AFTER_POOLED || stage == Stage.EPILOGUE;
        if (mayHaveBuffer) {
            PooledBuffer.discard(segment(DATA_SEGMENT));
            filling = null;
            begin();
        }
    }

    int tag() {
        return tag;
    }

    /** Returns whether a part of a frame has arrived, and the rest has not. */
    boolean isWithinFrame() {
        return stage != Stage.PREAMBLE || filled > 0;
    }

    /**
     * Returns a segment of the complete frame. The first segment of a short frame is valid only until the next frame is
     * read.
     */
    Bytes segment(int index) {
        return index < segmentCount ? segments[index] : Bytes.EMPTY;
    }

    /**
     * Reads the available bytes into the current frame. Returns true if the frame is complete, and false if more bytes
     * are needed.
     *
     * @throws MalformedInput if the frame is invalid
     */
    boolean advance(Transport.ByteSource source) {
        while (true) {
            if (filling != null) {
                source.fill(filling);
                if (cipher == null) {
                    PooledBuffer.filled(segments[DATA_SEGMENT], filling.position());
                }
                if (filling.hasRemaining()) {
                    return false;
                }
                filling = null;
            }
            while (filled < wanted) {
                int available = source.available();
                if (available == 0) {
                    return false;
                }
                if (filled == target.length) {
                    target = Arrays.copyOf(target, wanted);
                }
                int count = Math.min(available, Math.min(wanted, target.length) - filled);
                source.read(target, filled, count);
                filled += count;
            }
            if (stage == Stage.ADMISSION && !admission.test(neededBytes())) {
                return false;
            }
            if (stage == Stage.HANDOVER && !takeSegments(source)) {
                return false;
            }
            boolean complete = switch (stage) {
                case PREAMBLE -> preamble();
                case ADMISSION -> cipher == null ? afterPlainPreamble() : afterSealedPreamble();
                case FIRST -> first();
                case REST -> rest();
                case BEFORE_POOLED -> beforePooled();
                case AFTER_POOLED -> afterPooled();
                case EPILOGUE -> epilogue();
                case HANDOVER -> true;
            };
            if (complete) {
                begin();
                return true;
            }
        }
    }

    private void begin() {
        stage = Stage.PREAMBLE;
        target = head;
        filled = 0;
        wanted = cipher == null ? FrameWriter.PREAMBLE_BYTES : head.length;
    }

    private void want(Stage next, int bytes) {
        stage = next;
        filled = 0;
        wanted = bytes;
        target = bytes <= scratch.length && next == Stage.FIRST
                ? scratch
                : next == Stage.EPILOGUE ? tail : new byte[Math.min(bytes, FIRST_ALLOCATION_BYTES)];
    }

    private boolean preamble() {
        if (cipher != null) {
            cipher.open(ByteBuffer.wrap(head));
        }
        int crc = (int) U32.get(head, FrameWriter.PREAMBLE_BYTES - FrameWriter.CRC_BYTES);
        if (crc != FrameWriter.preambleCrc(head)) {
            throw new MalformedInput("a frame whose preamble has a wrong checksum");
        }
        tag = head[0] & 0xff;
        segmentCount = head[1];
        if (segmentCount < 1 || segmentCount > MAX_SEGMENTS || head[26] != 0) {
            throw new MalformedInput("a frame of " + segmentCount + " segments with flags " + head[26]);
        }
        for (int i = 0; i < segmentCount; i++) {
            lengths[i] = (int) U32.get(head, 2 + i * 6);
        }
        checkLengths();
        segmentIndex = 1;
        stage = Stage.ADMISSION;
        return false;
    }

    private long neededBytes() {
        long bytes = lengths[0];
        for (int i = 1; i < segmentCount; i++) {
            bytes += (long) lengths[i] * (i == DATA_SEGMENT ? 1 : DECODED_FACTOR);
        }
        return bytes;
    }

    private void checkLengths() {
        if (segmentCount > 1 && lengths[segmentCount - 1] == 0) {
            throw new MalformedInput("a frame whose last segment is empty");
        }
        boolean message = tag == FrameTag.MESSAGE;
        if (message ? lengths[0] != FrameWriter.MESSAGE_HEADER_BYTES : segmentCount > 1) {
            throw new MalformedInput("a frame of tag " + tag + " with " + segmentCount + " segments, the first of "
                    + Integer.toUnsignedString(lengths[0]) + " bytes");
        }
        if (message && !messagesAllowed) {
            throw new MalformedInput("a message before the session");
        }
        for (int i = 0; i < segmentCount; i++) {
            int limit = i == DATA_SEGMENT ? maxData : message ? maxFront : maxControl;
            if (Integer.compareUnsigned(lengths[i], limit) > 0) {
                throw new MalformedInput("a segment of " + Integer.toUnsignedString(lengths[i])
                        + " bytes where at most " + limit + " are accepted");
            }
        }
    }

    private boolean afterPlainPreamble() {
        if (lengths[0] > 0) {
            want(Stage.FIRST, lengths[0] + FrameWriter.CRC_BYTES);
            return false;
        }
        segments[0] = Bytes.EMPTY;
        return segmentCount == 1 || nextPlain();
    }

    private boolean afterSealedPreamble() {
        int beyond = FrameCipher.padded(lengths[0]) - FrameWriter.INLINE_BYTES;
        if (beyond > 0) {
            want(Stage.FIRST, beyond + FrameCipher.TAG_BYTES);
            return false;
        }
        System.arraycopy(head, FrameWriter.PREAMBLE_BYTES, scratch, 0, lengths[0]);
        segments[0] = Bytes.wrap(scratch, 0, lengths[0]);
        return segmentCount == 1 || nextSealed();
    }

    private boolean first() {
        FrameCipher rx = cipher;
        if (rx == null) {
            checkCrc(target, lengths[0], (int) U32.get(target, lengths[0]));
            segments[0] = Bytes.wrap(target, 0, lengths[0]);
            return segmentCount == 1 || nextPlain();
        }
        byte[] joined = new byte[FrameWriter.INLINE_BYTES + wanted];
        System.arraycopy(head, FrameWriter.PREAMBLE_BYTES, joined, 0, FrameWriter.INLINE_BYTES);
        rx.open(ByteBuffer.wrap(target, 0, wanted));
        System.arraycopy(target, 0, joined, FrameWriter.INLINE_BYTES, wanted);
        segments[0] = Bytes.wrap(joined, 0, lengths[0]);
        return segmentCount == 1 || nextSealed();
    }

    /** Prepares to read the next non-empty segment of a frame in crc mode, or its epilogue. */
    private boolean nextPlain() {
        if (isLocal) {
            stage = Stage.HANDOVER;
            return false;
        }
        while (segmentIndex < segmentCount && lengths[segmentIndex] == 0) {
            segments[segmentIndex++] = Bytes.EMPTY;
        }
        Bytes lent = segmentIndex == DATA_SEGMENT && segmentIndex < segmentCount
                ? buffers.acquire(lengths[DATA_SEGMENT])
                : null;
        if (lent != null) {
            segments[segmentIndex++] = lent;
            filling = PooledBuffer.view(lent);
        }
        if (segmentIndex < segmentCount) {
            want(Stage.REST, lengths[segmentIndex]);
        } else {
            want(Stage.EPILOGUE, FrameWriter.CRC_EPILOGUE_BYTES);
        }
        return false;
    }

    /**
     * Prepares to read the remaining segments and the epilogue of a frame in secure mode, which are encrypted as one
     * block.
     */
    private boolean nextSealed() {
        Bytes lent = segmentCount > DATA_SEGMENT ? buffers.acquire(lengths[DATA_SEGMENT]) : null;
        if (lent != null) {
            segments[DATA_SEGMENT] = lent;
            want(Stage.BEFORE_POOLED, Math.addExact(FrameCipher.padded(lengths[1]), FrameCipher.padded(lengths[2])));
            return false;
        }
        long total = FrameCipher.BLOCK_BYTES + FrameCipher.TAG_BYTES;
        for (int i = 1; i < segmentCount; i++) {
            total += FrameCipher.padded(lengths[i]);
        }
        want(Stage.REST, Math.toIntExact(total));
        return false;
    }

    private boolean beforePooled() {
        segments[1] = Bytes.wrap(target); // It includes the middle segment until both are decrypted.
        filling = PooledBuffer.view(segments[DATA_SEGMENT]);
        want(Stage.AFTER_POOLED, dataPadding() + FrameCipher.BLOCK_BYTES + FrameCipher.TAG_BYTES);
        return false;
    }

    private boolean afterPooled() {
        byte[] before = segments[1].backingArray();
        requireNonNull(cipher)
                .open(ByteBuffer.wrap(before), PooledBuffer.view(segments[DATA_SEGMENT]), ByteBuffer.wrap(target));
        segments[1] = Bytes.wrap(before, 0, lengths[1]);
        segments[2] = Bytes.wrap(before, FrameCipher.padded(lengths[1]), lengths[2]);
        checkLateStatus(target[dataPadding()]);
        return true;
    }

    private int dataPadding() {
        return FrameCipher.padded(lengths[DATA_SEGMENT]) - lengths[DATA_SEGMENT];
    }

    private boolean rest() {
        FrameCipher rx = cipher;
        if (rx == null) {
            segments[segmentIndex++] = Bytes.wrap(target);
            return nextPlain();
        }
        byte[] plain = target;
        rx.open(ByteBuffer.wrap(plain));
        int at = 0;
        for (int i = 1; i < segmentCount; i++) {
            segments[i] = Bytes.wrap(plain, at, lengths[i]);
            at += FrameCipher.padded(lengths[i]);
        }
        checkLateStatus(plain[at]);
        return true;
    }

    /** Takes the sender's own segments from a local link. Returns false if one has not arrived. */
    private boolean takeSegments(Transport.ByteSource source) {
        for (; segmentIndex < segmentCount; segmentIndex++) {
            Bytes segment = lengths[segmentIndex] == 0 ? Bytes.EMPTY : source.take();
            if (segment == null) {
                return false;
            }
            if (segment.size() != lengths[segmentIndex]) {
                throw new MalformedInput("a segment whose length differs from the preamble's");
            }
            boolean mayBePooled = segmentIndex == DATA_SEGMENT && buffers != DataBufferPool.NONE;
            segments[segmentIndex] =
                    mayBePooled || segment.isOnHeap() ? segment : Bytes.wrap(segment.toReadOnlyArray());
            if (!mayBePooled) {
                PooledBuffer.discard(segment);
            }
        }
        return true;
    }

    private boolean epilogue() {
        for (int i = 1; i < segmentCount; i++) {
            Bytes segment = segments[i];
            if (segment.crc32c(-1) != (int) U32.get(tail, 1 + (i - 1) * FrameWriter.CRC_BYTES)) {
                throw new MalformedInput("a segment with a wrong checksum");
            }
        }
        checkLateStatus(tail[0]);
        return true;
    }

    private static void checkCrc(byte[] bytes, int length, int expected) {
        if (Crc32c.of(-1, bytes, 0, length) != expected) {
            throw new MalformedInput("a segment with a wrong checksum");
        }
    }

    /**
     * Checks that the late status in a frame's epilogue marks the frame as complete. The protocol lets a sender abort a
     * frame there, but Ceph never does.
     */
    private static void checkLateStatus(byte status) {
        if ((status & FrameWriter.LATE_STATUS_MASK) != FrameWriter.LATE_STATUS_COMPLETE) {
            throw new MalformedInput("a frame of late status " + status);
        }
    }
}
