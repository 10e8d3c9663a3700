package io.spirula.common.msgr.netty;

import io.netty.buffer.AbstractReferenceCountedByteBuf;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.encoding.ScatteredBytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.ReadOnlyBufferException;
import java.nio.channels.FileChannel;
import java.nio.channels.GatheringByteChannel;
import java.nio.channels.ScatteringByteChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A read-only Netty buffer of many ranges of pooled buffers, which a socket sends with one gathering write. Netty's
 * composite buffer has several objects and a reference count for each range, which cost as much as a copy of 4 KiB.
 */
public final class GatheringByteBuf extends AbstractReferenceCountedByteBuf {
    /** The maximum number of ranges. Netty copies a buffer with more ranges than one writev call accepts. */
    private static final int MOST_RANGES = 256;

    private final Bytes owner;
    private final ByteBuffer[] ranges;

    /** The index of each range's first byte, followed by the capacity. */
    private final int[] starts;

    private GatheringByteBuf(Bytes owner, List<ByteBuffer> views) {
        super(0);
        this.owner = owner;
        ranges = views.toArray(new ByteBuffer[0]);
        starts = new int[ranges.length + 1];
        for (int i = 0; i < ranges.length; i++) {
            starts[i + 1] = starts[i] + ranges[i].capacity();
        }
        maxCapacity(capacity());
        writerIndex(capacity());
        PooledBuffer.retain(owner);
    }

    /**
     * Passes on all of {@code bytes} in their order, without a copy. The caller must retain them during the call.
     *
     * @param pooled gets the parts that are in pooled buffers, which stay retained until it releases the part
     * @param onHeap gets the other parts
     */
    public static void split(Bytes bytes, Consumer<ByteBuf> pooled, ScatteredBytes.BufferRangeVisitor onHeap) {
        List<ByteBuffer> views = new ArrayList<>();
        Runnable endPart = () -> {
            if (!views.isEmpty()) {
                pooled.accept(new GatheringByteBuf(bytes, views));
                views.clear();
            }
        };
        ScatteredBytes.visit(bytes, (view, from, length) -> {
            if (!view.isDirect() || views.size() == MOST_RANGES) {
                endPart.run();
            }
            if (view.isDirect()) {
                views.add(view.slice(from, length));
            } else {
                onHeap.visit(view, from, length);
            }
        });
        endPart.run();
    }

    @Override
    protected void deallocate() {
        PooledBuffer.release(owner);
    }

    @Override
    public int capacity() {
        return starts[ranges.length];
    }

    @Override
    public int nioBufferCount() {
        return ranges.length;
    }

    @Override
    public ByteBuffer[] nioBuffers(int index, int length) {
        checkIndex(index, length);
        int first = rangeAt(index);
        ByteBuffer[] parts = new ByteBuffer[length == 0 ? 1 : rangeAt(index + length - 1) + 1 - first];
        for (int i = first; i < first + parts.length; i++) {
            int from = Math.max(index, starts[i]);
            parts[i - first] = ranges[i].slice(from - starts[i], Math.min(index + length, starts[i + 1]) - from);
        }
        return parts;
    }

    private int rangeAt(int index) {
        int found = Arrays.binarySearch(starts, 0, ranges.length, index);
        return found >= 0 ? found : -found - 2;
    }

    @Override
    public ByteBuffer nioBuffer(int index, int length) {
        ByteBuffer[] parts = nioBuffers(index, length);
        return parts.length == 1 ? parts[0] : Unpooled.wrappedBuffer(parts).nioBuffer();
    }

    @Override
    public ByteBuffer internalNioBuffer(int index, int length) {
        return nioBuffer(index, length);
    }

    /** Returns an ordinary composite buffer of some bytes, for the methods below, which sockets do not call. */
    private ByteBuf part(int index, int length) {
        return Unpooled.wrappedBuffer(nioBuffers(index, length));
    }

    @Override
    protected byte _getByte(int index) {
        return part(index, 1).getByte(0);
    }

    @Override
    protected short _getShort(int index) {
        return part(index, 2).getShort(0);
    }

    @Override
    protected short _getShortLE(int index) {
        return part(index, 2).getShortLE(0);
    }

    @Override
    protected int _getUnsignedMedium(int index) {
        return part(index, 3).getUnsignedMedium(0);
    }

    @Override
    protected int _getUnsignedMediumLE(int index) {
        return part(index, 3).getUnsignedMediumLE(0);
    }

    @Override
    protected int _getInt(int index) {
        return part(index, 4).getInt(0);
    }

    @Override
    protected int _getIntLE(int index) {
        return part(index, 4).getIntLE(0);
    }

    @Override
    protected long _getLong(int index) {
        return part(index, 8).getLong(0);
    }

    @Override
    protected long _getLongLE(int index) {
        return part(index, 8).getLongLE(0);
    }

    @Override
    public ByteBuf getBytes(int index, ByteBuf target, int at, int length) {
        part(index, length).readBytes(target, at, length);
        return this;
    }

    @Override
    public ByteBuf getBytes(int index, byte[] target, int at, int length) {
        return getBytes(index, ByteBuffer.wrap(target, at, length));
    }

    @Override
    public ByteBuf getBytes(int index, ByteBuffer target) {
        part(index, target.remaining()).readBytes(target);
        return this;
    }

    @Override
    public ByteBuf getBytes(int index, OutputStream out, int length) throws IOException {
        part(index, length).readBytes(out, length);
        return this;
    }

    @Override
    public int getBytes(int index, GatheringByteChannel out, int length) throws IOException {
        return (int) out.write(nioBuffers(index, length));
    }

    @Override
    public int getBytes(int index, FileChannel out, long position, int length) throws IOException {
        return part(index, length).readBytes(out, position, length);
    }

    @Override
    public ByteBuf copy(int index, int length) {
        return part(index, length).copy();
    }

    @Override
    public ByteBufAllocator alloc() {
        return UnpooledByteBufAllocator.DEFAULT;
    }

    @Override
    @SuppressWarnings("deprecation") // Netty has deprecated the method, but left it abstract.
    public ByteOrder order() {
        return ByteOrder.BIG_ENDIAN;
    }

    @Override
    public @Nullable ByteBuf unwrap() {
        return null;
    }

    @Override
    public boolean isDirect() {
        return true;
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }

    @Override
    public boolean hasArray() {
        return false;
    }

    @Override
    public boolean hasMemoryAddress() {
        return false;
    }

    @Override
    public byte[] array() {
        throw new UnsupportedOperationException();
    }

    @Override
    public int arrayOffset() {
        throw new UnsupportedOperationException();
    }

    @Override
    public long memoryAddress() {
        throw new UnsupportedOperationException();
    }

    @Override
    protected void _setByte(int index, int value) {
        throw new ReadOnlyBufferException();
    }

    @Override
    protected void _setShort(int index, int value) {
        throw new ReadOnlyBufferException();
    }

    @Override
    protected void _setShortLE(int index, int value) {
        throw new ReadOnlyBufferException();
    }

    @Override
    protected void _setMedium(int index, int value) {
        throw new ReadOnlyBufferException();
    }

    @Override
    protected void _setMediumLE(int index, int value) {
        throw new ReadOnlyBufferException();
    }

    @Override
    protected void _setInt(int index, int value) {
        throw new ReadOnlyBufferException();
    }

    @Override
    protected void _setIntLE(int index, int value) {
        throw new ReadOnlyBufferException();
    }

    @Override
    protected void _setLong(int index, long value) {
        throw new ReadOnlyBufferException();
    }

    @Override
    protected void _setLongLE(int index, long value) {
        throw new ReadOnlyBufferException();
    }

    @Override
    public ByteBuf capacity(int capacity) {
        throw new ReadOnlyBufferException();
    }

    @Override
    public ByteBuf setBytes(int index, ByteBuf source, int from, int length) {
        throw new ReadOnlyBufferException();
    }

    @Override
    public ByteBuf setBytes(int index, byte[] source, int from, int length) {
        throw new ReadOnlyBufferException();
    }

    @Override
    public ByteBuf setBytes(int index, ByteBuffer source) {
        throw new ReadOnlyBufferException();
    }

    @Override
    public int setBytes(int index, InputStream in, int length) {
        throw new ReadOnlyBufferException();
    }

    @Override
    public int setBytes(int index, ScatteringByteChannel in, int length) {
        throw new ReadOnlyBufferException();
    }

    @Override
    public int setBytes(int index, FileChannel in, long position, int length) {
        throw new ReadOnlyBufferException();
    }
}
