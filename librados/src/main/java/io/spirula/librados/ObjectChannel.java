package io.spirula.librados;

import io.spirula.common.encoding.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NonReadableChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.OpenOption;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.function.Supplier;

/**
 * An object as a channel, for code that reads and writes files. {@link IoCtx#channel} opens it. Each read and write is
 * one operation on the cluster, of at most 4 MiB, so small ones are better done through a buffer. Not safe for use by
 * several threads.
 *
 * <p>Errors of the cluster are {@link IOException}s with a {@link RadosException} as their cause.
 */
public final class ObjectChannel implements SeekableByteChannel {
    private static final int MAX_BYTES = 4 << 20;

    private static final Set<OpenOption> SUPPORTED = Set.of(
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.APPEND,
            StandardOpenOption.CREATE,
            StandardOpenOption.CREATE_NEW,
            StandardOpenOption.TRUNCATE_EXISTING);

    private final IoCtx io;
    private final Bytes object;
    private final boolean reads;
    private final boolean writes;
    private final boolean appends;
    private long position;

    private boolean closed;

    private ObjectChannel(IoCtx io, Bytes object, Set<OpenOption> options) {
        this.io = io;
        this.object = object;
        appends = options.contains(StandardOpenOption.APPEND);
        writes = appends || options.contains(StandardOpenOption.WRITE);
        reads = !writes || options.contains(StandardOpenOption.READ);
    }

    static ObjectChannel open(IoCtx io, Bytes object, Set<OpenOption> options) {
        if (!SUPPORTED.containsAll(options)) {
            throw new UnsupportedOperationException("an object can't be opened with " + options);
        }
        ObjectChannel channel = new ObjectChannel(io, object, options);
        if (channel.appends
                && (options.contains(StandardOpenOption.READ)
                        || options.contains(StandardOpenOption.TRUNCATE_EXISTING))) {
            throw new IllegalArgumentException("APPEND can't be combined with READ or TRUNCATE_EXISTING");
        }
        boolean isNew = channel.writes && options.contains(StandardOpenOption.CREATE_NEW);
        boolean creates = isNew || channel.writes && options.contains(StandardOpenOption.CREATE);
        boolean empties = channel.writes && options.contains(StandardOpenOption.TRUNCATE_EXISTING);
        if (!creates) {
            io.stat(object); // fails with ENOENT
        }
        if (creates || empties) {
            WriteOperation operation = new WriteOperation().create(isNew);
            io.operate(object, empties ? operation.truncate(0) : operation);
        }
        return channel;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        checkOpen();
        if (!reads) {
            throw new NonReadableChannelException();
        }
        if (!target.hasRemaining()) {
            return 0;
        }
        int most = Math.min(target.remaining(), MAX_BYTES);
        Bytes data = call(() -> io.read(object, position, most));
        target.put(data.asReadOnlyBuffer());
        position += data.size();
        return data.isEmpty() ? -1 : data.size();
    }

    /** Writes up to 4 MiB from the buffer to the object, and returns the number of bytes written. */
    @Override
    public int write(ByteBuffer source) throws IOException {
        checkWritable();
        byte[] data = new byte[Math.min(source.remaining(), MAX_BYTES)];
        source.get(source.position(), data);
        if (data.length > 0) {
            WriteOperation op = appends
                    ? new WriteOperation().append(Bytes.wrap(data))
                    : new WriteOperation().write(position, Bytes.wrap(data));
            call(() -> io.operate(object, op));
        }
        source.position(source.position() + data.length);
        position += data.length;
        return data.length;
    }

    /** Returns the offset of the next read or write, which is the object's size for a channel that appends. */
    @Override
    public long position() throws IOException {
        checkOpen();
        return appends ? size() : position;
    }

    /** Sets the offset of the next read or write. Has no effect on a channel that appends. */
    @Override
    public ObjectChannel position(long offset) throws IOException {
        checkOpen();
        if (offset < 0) {
            throw new IllegalArgumentException("negative offset: " + offset);
        }
        position = offset;
        return this;
    }

    @Override
    public long size() throws IOException {
        checkOpen();
        return call(() -> io.stat(object)).size();
    }

    @Override
    public ObjectChannel truncate(long size) throws IOException {
        checkWritable();
        if (size < 0) {
            throw new IllegalArgumentException("negative size: " + size);
        }
        if (size < size()) {
            call(() -> io.operate(object, new WriteOperation().truncate(size)));
        }
        position = Math.min(position, size);
        return this;
    }

    private static <T> T call(Supplier<T> operation) throws IOException {
        try {
            return operation.get();
        } catch (RadosException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void checkWritable() throws ClosedChannelException {
        checkOpen();
        if (!writes) {
            throw new NonWritableChannelException();
        }
    }

    private void checkOpen() throws ClosedChannelException {
        if (closed) {
            throw new ClosedChannelException();
        }
    }

    @Override
    public boolean isOpen() {
        return !closed;
    }

    @Override
    public void close() {
        closed = true;
    }
}
