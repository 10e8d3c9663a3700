package io.spirula.osd.backend;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.layout.StripeLayout;
import io.spirula.osd.op.LogEntryWithChanges;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pglog.EcPartialWrites;
import io.spirula.osd.pglog.EncodedLogEntry;
import io.spirula.osd.store.ObjectChange;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The primary's queue of unsent PG log records for shards that a {@linkplain EcPartialWrites partial write} has
 * skipped. A shard gets them before the next write that includes it, so its log has no gaps.
 *
 * <p>It also gets them before a scrub or a recovery needs it, or when the PG has been idle for a second. After 32
 * writes in a row, the next one does not skip the shard.
 */
final class PartialWriteLogQueue {
    /**
     * The maximum number of consecutive partial writes that may skip a shard. The next write waits for that shard's
     * OSD, even if it hangs.
     */
    private static final int MAX_RECORDS = 32;

    private final PgMembership pg;
    private final InFlightWriteQueue queue;
    private final StripeLayout layout;
    private final Map<PgShard, List<EncodedLogEntry>> records = new TreeMap<>();

    PartialWriteLogQueue(PgMembership pg, InFlightWriteQueue queue, StripeLayout layout) {
        this.pg = pg;
        this.queue = queue;
        this.layout = layout;
    }

    /** Drops the unsent log records, because the interval has ended. Peering brings the shards' logs up to date. */
    void clear() {
        records.clear();
    }

    /**
     * Turns a write into a {@linkplain EcPartialWrites partial write} if possible, by marking in its log entry the data
     * shards whose data it does not change. Returns the write unchanged if it changes the object's size, or anything
     * besides the data and the object info.
     *
     * @param shards the changes of each shard's data
     * @param old the object on this OSD before the write
     */
    LogEntryWithChanges skipping(LogEntryWithChanges write, List<List<ObjectChange>> shards, PreWriteObjectState old) {
        ObjectId object = write.entry().object();
        BitSet skipped = new BitSet();
        for (PgShard member : queue.others()) {
            if (layout.isData(member.shard())
                    && shards.get(member.shard()).isEmpty()
                    && records.getOrDefault(member, List.of()).size() < MAX_RECORDS
                    && pg.members().maySkip(member, object)) {
                skipped.set(member.shard());
            }
        }
        // The skipped shards must not suffice to serve the PG, because none of them knows of the write.
        if (skipped.isEmpty() || skipped.cardinality() == layout.dataShards().size()) {
            return write;
        }
        Bytes before = old.attributes().get(ObjectInfo.ATTRIBUTE);
        Bytes after = onlyNewInfo(write, old);
        return before == null || after == null || !haveSameSizes(before, after)
                ? write
                : new LogEntryWithChanges(
                        EcPartialWrites.skipping(write.entry(), skipped, before, after), write.changes());
    }

    /**
     * Returns the encoded object info that a write sets. Returns null if the write changes anything besides the
     * object's data and info, because such a write cannot skip shards.
     */
    private static @Nullable Bytes onlyNewInfo(LogEntryWithChanges write, PreWriteObjectState old) {
        Bytes info = null;
        for (ObjectChange change : write.changes()) {
            if (!change.object().equals(write.entry().object())) {
                return null;
            } else if (change instanceof ObjectChange.SetAttributes set) {
                for (Map.Entry<Bytes, Bytes> attribute : set.attributes().entrySet()) {
                    if (attribute.getKey().equals(ObjectInfo.ATTRIBUTE)) {
                        info = attribute.getValue();
                    } else if (!Objects.equals(
                            attribute.getValue(), old.attributes().get(attribute.getKey()))) {
                        return null;
                    }
                }
            } else if (!StripeUpdate.isOfData(change)) {
                return null;
            }
        }
        return info;
    }

    /**
     * Returns whether a write changes neither the object's size nor the length of its encoded object info. Only such a
     * write may skip shards.
     */
    private static boolean haveSameSizes(Bytes before, Bytes after) {
        ObjectInfo.VersionAndSize one = ObjectInfo.VersionAndSize.read(before);
        ObjectInfo.VersionAndSize other = ObjectInfo.VersionAndSize.read(after);
        return before.size() == after.size() && one != null && other != null && one.size() == other.size();
    }

    /** Queues the log record of a partial write for a shard that the write skips. */
    void add(PgShard member, EncodedLogEntry record) {
        records.computeIfAbsent(member, m -> new ArrayList<>()).add(record);
    }

    /**
     * Returns the object version that a shard will have after it has handled all messages sent so far. That version is
     * older than {@code newest} if the shard's log entries for the object are still in this queue.
     */
    EVersion versionAt(int shard, ObjectId object, EVersion newest) {
        for (Map.Entry<PgShard, List<EncodedLogEntry>> e : records.entrySet()) {
            if (e.getKey().shard() == shard) {
                for (EncodedLogEntry record : e.getValue()) {
                    if (record.entry().object().equals(object)) {
                        return record.entry().priorVersion();
                    }
                }
            }
        }
        return newest;
    }

    /** Removes and returns the log records queued for a shard. The caller sends them. */
    List<EncodedLogEntry> take(PgShard member) {
        List<EncodedLogEntry> taken = records.remove(member);
        return taken == null ? List.of() : taken;
    }

    /**
     * Sends all queued log records to their shards. OSDs handle messages in order, so the caller need not wait for the
     * replies.
     */
    void send() {
        records.forEach((member, skipped) -> pg.send(
                member,
                queue.message(
                        InFlightWriteQueue.NO_WRITE,
                        new WriteRecord(PgWrite.NONE.after(skipped)),
                        EVersion.ZERO,
                        member,
                        queue.lastDurable())));
        records.clear();
    }
}
