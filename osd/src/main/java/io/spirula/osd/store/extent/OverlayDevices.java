package io.spirula.osd.store.extent;

import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.disk.OverlayBlockFile;
import io.spirula.osd.store.journal.JournalFiles;
import io.spirula.osd.store.kv.KeyValueDatabase;
import io.spirula.osd.store.kv.OverlayDatabase;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Devices that keep all writes in memory, over others that they only read. A store on them works as usual, and forgets
 * all changes when it is closed.
 */
public final class OverlayDevices implements StoreDevices {
    /** The room for new data, beside the deferred writes of the replayed journal. */
    private static final long DATA_BYTES = 32 << 20;

    private final StoreDevices below;
    private final KeyValueDatabase database;
    private final BlockFile data;
    private final JournalFiles journal;

    /** A journal file that drops its writes, because only the next start would read them. */
    private record ReplayedFile(BlockFile below) implements BlockFile {
        @Override
        public void write(long position, ByteBuffer source) {
            source.position(source.limit());
        }

        @Override
        public void read(long position, ByteBuffer target) throws IOException {
            below.read(position, target);
        }

        @Override
        public void sync() {}

        @Override
        public void close() {}
    }

    public OverlayDevices(StoreDevices below) {
        this.below = below;
        JournalFiles real = below.journal();
        database = new OverlayDatabase(below.database());
        data = new OverlayBlockFile(below.data(), 2 * real.fileBytes() + DATA_BYTES);
        journal = new JournalFiles(
                real.name(),
                real.files().stream().<BlockFile>map(ReplayedFile::new).toList(),
                real.fileBytes(),
                new JournalFiles.SyncedSequenceMark(real.mark().sequence(), _ -> {}));
    }

    @Override
    public KeyValueDatabase database() {
        return database;
    }

    @Override
    public BlockFile data() {
        return data;
    }

    @Override
    public long blocks() {
        return below.blocks();
    }

    @Override
    public int regionPages() {
        return below.regionPages();
    }

    @Override
    public JournalFiles journal() {
        return journal;
    }

    @Override
    public long newIdentifier() {
        return below.newIdentifier();
    }

    /** Reports much free space, because a full disk does not limit the memory. */
    @Override
    public SpaceUsage measure() {
        return new SpaceUsage(2 * blocks() * BlockFile.BLOCK, null, 0, -1);
    }

    @Override
    public void close() {
        below.close();
    }
}
