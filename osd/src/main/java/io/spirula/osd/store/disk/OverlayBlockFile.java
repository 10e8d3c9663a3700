package io.spirula.osd.store.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** A file that keeps all writes in memory, over another one that it only reads. */
public final class OverlayBlockFile implements BlockFile {
    private final BlockFile below;
    private final long limitBytes;
    private final ConcurrentSkipListMap<Long, byte[]> blocks = new ConcurrentSkipListMap<>();

    /** Creates a file whose writes fail once it has more than {@code limitBytes} in memory. */
    public OverlayBlockFile(BlockFile below, long limitBytes) {
        this.below = below;
        this.limitBytes = limitBytes;
    }

    @Override
    public void write(long position, ByteBuffer source) throws IOException {
        if ((long) blocks.size() * BLOCK > limitBytes) {
            throw new IOException("the writes to a read-only disk have filled their memory");
        }
        for (long at = position; source.hasRemaining(); at += BLOCK) {
            byte[] block = new byte[BLOCK];
            source.get(block);
            blocks.put(at, block);
        }
    }

    @Override
    public void read(long position, ByteBuffer target) throws IOException {
        long end = position + target.remaining();
        long at = position;
        for (Map.Entry<Long, byte[]> block : blocks.subMap(position, end).entrySet()) {
            readBelow(at, block.getKey(), target);
            target.put(block.getValue());
            at = block.getKey() + BLOCK;
        }
        readBelow(at, end, target);
    }

    private void readBelow(long from, long to, ByteBuffer target) throws IOException {
        int length = (int) (to - from);
        if (length > 0) {
            ByteBuffer part = target.slice(target.position(), length);
            try {
                below.read(from, part);
            } finally {
                target.position(target.position() + part.position());
            }
        }
    }

    @Override
    public void sync() {}

    /** Leaves the underlying file to its owner. */
    @Override
    public void close() {}
}
