package io.spirula.librados.objecter;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.types.ObjectId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class InFlightOpTableTest {
    private final InFlightOpTable table = new InFlightOpTable();

    private Operation add(long tid) {
        Operation op = new Operation(
                new OperationTarget.OfObject(1, Bytes.EMPTY, Bytes.EMPTY, Bytes.of("a")),
                List.of(),
                0,
                SnapContext.EMPTY,
                ObjectId.HEAD,
                Instant.EPOCH,
                Duration.ofSeconds(1),
                Operation.Listener.of(reply -> {}, (errno, reason) -> {}));
        op.tid = tid;
        table.add(op);
        return op;
    }

    @Test
    void aStuckOperationDoesNotMakeTheRingGrow() {
        Operation stuck = add(1);
        int capacity = table.capacity();
        for (long tid = 2; tid < 100_000; tid++) {
            assertThat(table.remove(add(tid))).isTrue();
        }
        Operation latest = add(100_000);

        assertThat(table.capacity()).isEqualTo(capacity);
        assertThat(table.find(1)).isSameAs(stuck);
        assertThat(table.inOrder()).containsExactly(stuck, latest);
        assertThat(table.remove(stuck)).isTrue();
        assertThat(table.remove(stuck)).isFalse();
        assertThat(table.size()).isEqualTo(1);
    }

    @Test
    void theRingGrowsWithTheNumberOfOperations() {
        List<Operation> all = LongStream.range(1, 3000).mapToObj(this::add).toList();

        assertThat(table.inOrder()).isEqualTo(all);
        assertThat(all).allMatch(op -> table.find(op.tid) == op);
        assertThat(table.capacity()).isBetween(3000, 12_000);
    }
}
