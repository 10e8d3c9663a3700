package io.spirula.mds.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import org.junit.jupiter.api.Test;

class JournalBatchAssemblerTest {
    private static final OmapTable TABLE = OmapTable.of(OmapTable.Kind.GLOBALS);

    private final JournalBatchAssembler split = new JournalBatchAssembler();
    private final Bytes changes = changes();

    @Test
    void aBatchCountsWithItsLastPartAndBelongsToTheSegmentOfItsFirst() {
        JournalSegment first = read(1, 0, 5, JournalBatchAssembler.FIRST);
        read(2, 5, 10, 0);
        assertThat(first.tables).isEmpty();

        assertThat(read(3, 10, changes.size(), JournalBatchAssembler.LAST).tables)
                .isEmpty();
        assertThat(first.tables).containsOnlyKeys(TABLE);
        assertThat(split.applied()).isEqualTo(1);
    }

    @Test
    void theBatchOfTheNextWriterEndsAnIncompleteOne() {
        JournalSegment first = read(1, 0, 5, JournalBatchAssembler.FIRST);

        assertThat(read(2, 0, changes.size(), JournalBatchAssembler.WHOLE).tables)
                .containsOnlyKeys(TABLE);
        assertThat(first.tables).isEmpty();
    }

    @Test
    void theRestOfABatchThatACheckpointHasWrittenIsSkipped() {
        JournalSegment first = read(1, 0, 5, JournalBatchAssembler.FIRST);
        split.trim(7);

        assertThat(read(7, 10, changes.size(), JournalBatchAssembler.LAST).tables)
                .isEmpty();
        assertThat(first.tables).isEmpty();
    }

    private JournalSegment read(long number, int from, int to, int position) {
        JournalSegment segment = new JournalSegment(number);
        segment.replay(JournalSegment.batch(changes.slice(from, to - from), position, true), split);
        return segment;
    }

    private static Bytes changes() {
        Encoder out = new Encoder();
        JournalSegment.encode(JournalSegment.PUT, TABLE, Bytes.of("key"), Bytes.of("value"), out);
        return out.toBytes();
    }
}
