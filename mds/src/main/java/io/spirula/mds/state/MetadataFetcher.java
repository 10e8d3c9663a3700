package io.spirula.mds.state;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.mds.store.OmapTable;
import io.spirula.mds.store.OmapTableReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads inodes and directories from the metadata pool for the cache, and limits the bytes in flight. Large reads have a
 * queue of their own, so that ordinary reads never wait for them. To predict the size of a read, each rank stores an
 * upper bound of the record size for every inode table (omap object) to which it has written a large inode.
 */
public final class MetadataFetcher {
    static final long ORDINARY_RECORD_BYTES = 4096;

    private static final long BATCH_BYTES = 1 << 20;
    private static final Bytes BOUND = Bytes.of("record_bound.");

    /** The number of stored bounds. Inode tables whose ids are equal modulo this prime share one. */
    static final int BOUNDS = 65_521;

    /** The tenant scheduler charges a read this many times less than a write of the same size. */
    private static final int DISCOUNT = 8;

    private record QueuedMetadataRead(long bytes, Consumer<Runnable> start) {}

    private static final class ReadQueue {
        private final Deque<QueuedMetadataRead> waiting = new ArrayDeque<>();
        private long freeBytes;

        ReadQueue(long bytes) {
            freeBytes = bytes;
        }

        void add(QueuedMetadataRead read) {
            waiting.add(read);
            pump();
        }

        private void pump() {
            while (freeBytes > 0 && !waiting.isEmpty()) {
                QueuedMetadataRead read = waiting.removeFirst();
                freeBytes -= read.bytes;
                read.start.accept(() -> {
                    freeBytes += read.bytes;
                    pump();
                });
            }
        }
    }

    private final OmapTableReader tables;
    private final ClientWorkQueue scheduler;
    private final Map<Long, Long> bounds = new HashMap<>();
    private final Map<Long, LongConsumer> debtors = new HashMap<>();
    private final ReadQueue ordinary = new ReadQueue(16 << 20);
    private final ReadQueue largeInodes = new ReadQueue(4 << 20);
    private final ReadQueue largeDirectories = new ReadQueue(4 << 20);

    MetadataFetcher(OmapTableReader tables, ClientWorkQueue scheduler) {
        this.tables = tables;
        this.scheduler = scheduler;
    }

    /** Loads the upper bounds of inode record sizes that all ranks have stored for the inode tables. */
    public void load(Map<Bytes, Bytes> globals) {
        globals.forEach((key, value) -> {
            if (key.startsWith(BOUND)) {
                bounds.merge(new Decoder(key).skip(BOUND.size()).u64() % BOUNDS, OmapTable.number(value), Math::max);
            }
        });
    }

    /** Returns whether a key of the globals has an upper bound of record sizes, which any rank may write. */
    public static boolean isBound(Bytes key) {
        return key.startsWith(BOUND);
    }

    /** Returns an upper bound for the {@link Inode#extraBytes} of an inode that has not been read. */
    long bound(long ino) {
        return bounds.getOrDefault(Inode.tableOf(ino).id() % BOUNDS, ORDINARY_RECORD_BYTES);
    }

    /**
     * Keeps the stored upper bound of the record sizes in an inode table valid: if this inode's record has outgrown the
     * bound, raises and journals it.
     */
    void cover(Inode inode) {
        long bytes = inode.extraBytes();
        if (bytes > ORDINARY_RECORD_BYTES && bytes > bound(inode.ino)) {
            long table = Inode.tableOf(inode.ino).id() % BOUNDS;
            long bound = Long.highestOneBit(bytes) * 2;
            bounds.put(table, bound);
            Bytes key = new Encoder()
                    .raw(BOUND)
                    .u64(table)
                    .u32(tables.journal().rank())
                    .toBytes();
            tables.journal().put(OmapTable.GLOBALS, key, OmapTable.key(bound));
        }
    }

    /**
     * Remembers the cephx key that needs a possibly large inode, so that the key is charged for the record's actual
     * size once it is read. Charging the upper bound for the inode's table would be unfair, because other keys' inodes
     * may have raised it.
     */
    void expect(long ino) {
        if (bound(ino) > ORDINARY_RECORD_BYTES) {
            debtors.put(ino, scheduler.debtor());
        }
    }

    /** Reads inodes of one table. {@code each} gets a number and its record, or null if there is none. */
    void inodes(OmapTable table, List<Bytes> keys, BiConsumer<Long, @Nullable Bytes> each) {
        long bound = bounds.getOrDefault(table.id() % BOUNDS, ORDINARY_RECORD_BYTES);
        ReadQueue lane = bound == ORDINARY_RECORD_BYTES ? ordinary : largeInodes;
        int width = (int) Math.max(1, BATCH_BYTES / bound);
        for (int from = 0; from < keys.size(); from += width) {
            List<Bytes> batch = keys.subList(from, Math.min(keys.size(), from + width));
            lane.add(new QueuedMetadataRead(
                    bound * batch.size(),
                    done -> tables.read(table, batch, records -> {
                        done.run();
                        batch.forEach(key -> bill(OmapTable.number(key), records.getOrDefault(key, Bytes.EMPTY)));
                        batch.forEach(key -> each.accept(OmapTable.number(key), records.get(key)));
                    })));
        }
    }

    private void bill(long ino, Bytes record) {
        LongConsumer debtor = debtors.remove(ino);
        if (debtor != null) {
            debtor.accept(Math.max(0, record.size() - ORDINARY_RECORD_BYTES) / DISCOUNT);
        }
    }

    /** Reads all records of a directory fragment. */
    void fragment(DirectoryFragment fragment, Consumer<Map<Bytes, Bytes>> then) {
        long bytes = ORDINARY_RECORD_BYTES + fragment.sizeBytes;
        scheduler.spend(bytes / DISCOUNT);
        ReadQueue lane = bytes > BATCH_BYTES / 16 ? largeDirectories : ordinary;
        lane.add(new QueuedMetadataRead(
                bytes,
                done -> tables.readAll(fragment.table(), records -> {
                    done.run();
                    then.accept(records);
                })));
    }

    /** Reads a few records of a directory fragment. */
    void dentries(OmapTable table, List<Bytes> keys, Consumer<Map<Bytes, Bytes>> then) {
        ordinary.add(new QueuedMetadataRead(
                ORDINARY_RECORD_BYTES,
                done -> tables.read(table, keys, records -> {
                    done.run();
                    then.accept(records);
                })));
    }
}
