package io.spirula.osd.recovery;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PushOp;
import io.spirula.common.pg.RecoveryInfo;
import io.spirula.common.pg.RecoveryProgress;
import io.spirula.common.pg.SnapSet;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.backend.ShardPositionAttribute;
import io.spirula.osd.backend.ShardReader;
import io.spirula.osd.store.StoreException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Restores the lost shards of an object as pushes, chunk by chunk, from the shards that are left. Ceph:
 * ECBackend::continue_recovery_op.
 *
 * @param from the progress after the previous chunks
 * @param limit the number of bytes of each shard in a chunk
 * @param done gets the chunk for each member
 * @param failed gets the error of reading
 */
record EcShardPushBuilder(
        ShardReader shards,
        List<PgShard> to,
        ObjectId object,
        RecoveryProgress from,
        int limit,
        BiConsumer<PgShard, PushOp> done,
        Consumer<StoreException> failed) {
    /** Reconstructs the next chunk of the lost shards, and passes it to {@code done} for each target. */
    void read() {
        shards.readAttributes(object, this::readData, failed);
    }

    private void readData(ShardReader.ObjectMetadata found) {
        SortedMap<Bytes, Bytes> attributes = found.attributes();
        ObjectInfo info = found.info();
        long longest = 0;
        TreeSet<Integer> wanted = new TreeSet<>();
        for (PgShard member : to) {
            wanted.add(member.shard());
            longest = Math.max(longest, shards.layout().storedBytes(member, info.size()));
        }
        long at = from.dataRecoveredTo();
        int length = Math.clamp(longest - at, 0, limit);
        RecoveryProgress after = new RecoveryProgress(false, at + length >= longest, at + length, Bytes.EMPTY, true);
        if (length == 0) {
            end(attributes, info, after, Map.of());
            return;
        }
        shards.restore(found, at, length, wanted, new ShardReader.ReadCallback() {
            @Override
            public void read(Map<Integer, Bytes> data) {
                end(attributes, info, after, data);
            }

            @Override
            public void failed(StoreException why) {
                failed.accept(why);
            }
        });
    }

    private void end(
            SortedMap<Bytes, Bytes> attributes, ObjectInfo info, RecoveryProgress after, Map<Integer, Bytes> data) {
        for (PgShard member : to) {
            Bytes piece = data.getOrDefault(member.shard(), Bytes.EMPTY);
            IntervalSet included =
                    piece.isEmpty() ? IntervalSet.EMPTY : IntervalSet.EMPTY.plus(from.dataRecoveredTo(), piece.size());
            long size = shards.layout().storedBytes(member, info.size());
            SnapSet clones = SnapSet.read(attributes.get(SnapSet.ATTRIBUTE));
            RecoveryInfo whole =
                    new RecoveryInfo(object, info.version(), size, info, clones, included, Map.of(), false);
            Map<Bytes, Bytes> sent = from.first() ? ShardPositionAttribute.with(attributes, member.shard()) : Map.of();
            done.accept(member, PushBuilder.withoutOmap(whole, piece, sent, from, after));
        }
    }
}
