package io.spirula.mds.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.op.ObjectOp;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;

/** Checks that the writes of a checkpoint fit a small OSD. A refused one would stop each daemon that takes the rank. */
class JournalCheckpointTest implements RadosIo, MetadataPoolIo.FailureHandler {
    private static final int WRITE_BYTES = 4 << 20;
    private static final OmapTable TABLE = new OmapTable(OmapTable.Kind.DIRECTORY, 1);

    private final JournalSegment segment = new JournalSegment(1);
    private final List<Bytes> inputs = new ArrayList<>();

    @Test
    void manySmallRemovalsTakeSeveralWrites() {
        for (int i = 0; i < 200_000; i++) {
            segment.apply(JournalSegment.REMOVE, TABLE, OmapTable.key(i), Bytes.EMPTY);
        }

        checkpoint();

        List<Integer> counts =
                inputs.stream().map(input -> new Decoder(input).i32()).toList();
        assertThat(counts).allMatch(count -> count <= 32_768);
        assertThat(counts.stream().mapToInt(count -> count).sum()).isEqualTo(200_000);
    }

    @Test
    void aLargeValueHasAWriteOfItsOwn() {
        segment.apply(JournalSegment.PUT, TABLE, OmapTable.key(1), Bytes.zeros(3 << 20));
        segment.apply(JournalSegment.PUT, TABLE, OmapTable.key(2), Bytes.zeros(5 << 20));
        segment.apply(JournalSegment.PUT, TABLE, OmapTable.key(3), Bytes.zeros(1 << 20));

        checkpoint();

        assertThat(inputs.stream().map(input -> input.size() >> 20)).containsExactly(3, 5, 1);
    }

    private void checkpoint() {
        JournalCheckpoint.run(new MetadataPoolIo(this, 1, 0, this), segment, WRITE_BYTES, () -> {});
    }

    @Override
    public void write(ObjectLocation object, List<ObjectOp> ops, SnapContext snaps, Consumer<OsdReply> then) {
        if (object.name().equals(TABLE.objectName())) {
            inputs.add(ops.getFirst().input());
        }
        then.accept(new OsdReply(0, Bytes.EMPTY));
    }

    @Override
    public void read(ObjectLocation object, ObjectOp op, Consumer<OsdReply> then) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void list(long pool, BiConsumer<List<ObjectLocation>, Runnable> page, IntConsumer then) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void refused(String why) {
        throw new AssertionError(why);
    }

    @Override
    public void damaged(String why) {
        throw new AssertionError(why);
    }
}
