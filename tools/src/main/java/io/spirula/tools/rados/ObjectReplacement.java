package io.spirula.tools.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.IoCtx;
import io.spirula.librados.RadosException;
import io.spirula.librados.RadosInternals;
import io.spirula.librados.WriteOperation;
import io.spirula.tools.CommandFailed;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;

/**
 * Collects the new contents of an object for {@code import} and {@code cp}, and then writes them. A source that fails
 * therefore leaves the old object untouched, unless it exceeds {@link #MAX_HELD_BYTES}. Contents of up to 4 MiB replace
 * the old object atomically.
 *
 * <p>All methods throw {@link RadosException} if the first write fails, which changes nothing, and
 * {@link CommandFailed} if a later one fails.
 */
final class ObjectReplacement {
    private static final long MAX_WRITE_BYTES = 4 << 20;
    /** Exceeds the default of {@code osd_max_object_size}, with room for an omap. */
    private static final long MAX_HELD_BYTES = 192 << 20;

    private final IoCtx io;
    private final Bytes object;
    private final int alignment;
    private final ArrayDeque<WriteOperation> held = new ArrayDeque<>();
    private long heldBytes;
    private long lastWriteBytes;
    private boolean hasWritten;
    /** The data after the last whole stripe, which waits for more if the pool only appends to whole stripes. */
    private Bytes tail = Bytes.EMPTY;

    private long tailOffset;

    /**
     * Begins the replacement of an object.
     *
     * @param start creates the empty object
     */
    ObjectReplacement(IoCtx io, Bytes object, WriteOperation start) {
        this.io = io;
        this.object = object;
        alignment = Math.max(1, RadosInternals.appendAlignment(io));
        held.add(start);
    }

    void write(long offset, Bytes data) {
        if (offset != tailOffset + tail.size()) {
            addFromTail(tail.size());
            tailOffset = offset;
        }
        tail = tail.isEmpty() ? data : Bytes.concat(List.of(tail, data));
        addFromTail(tail.size() / alignment * alignment);
    }

    void setXattr(Bytes name, Bytes value) {
        RadosInternals.setXattr(withRoomFor(name.size() + value.size()), name, value);
    }

    void setOmapHeader(Bytes header) {
        if (!header.isEmpty()) { // Erasure-coded pools refuse even an empty one.
            withRoomFor(header.size()).setOmapHeader(header);
        }
    }

    void setOmap(Map<Bytes, Bytes> entries) {
        long bytes = entries.entrySet().stream()
                .mapToLong(entry -> 2L * Integer.BYTES
                        + entry.getKey().size()
                        + entry.getValue().size())
                .sum();
        withRoomFor(bytes).setOmap(entries);
    }

    /** Writes the contents. */
    void finish() {
        addFromTail(tail.size());
        send();
    }

    private void addFromTail(int bytes) {
        if (bytes > 0) {
            withRoomFor(bytes).write(tailOffset, tail.slice(0, bytes));
            tail = tail.slice(bytes, tail.size() - bytes);
            tailOffset += bytes;
        }
    }

    private WriteOperation withRoomFor(long bytes) {
        if (lastWriteBytes > 0 && lastWriteBytes + bytes > MAX_WRITE_BYTES) {
            if (heldBytes > MAX_HELD_BYTES) {
                send();
            }
            held.add(new WriteOperation());
            lastWriteBytes = 0;
        }
        lastWriteBytes += bytes;
        heldBytes += bytes;
        return held.getLast();
    }

    private void send() {
        while (!held.isEmpty()) {
            try {
                io.operate(object, held.removeFirst());
            } catch (RadosException e) {
                if (!hasWritten) {
                    throw e;
                }
                throw new CommandFailed("error writing " + io.poolName() + "/" + object + ": "
                        + CephStyleFormatting.error(e) + ": the object is incomplete; replace or remove it");
            }
            hasWritten = true;
        }
        heldBytes = 0;
    }
}
