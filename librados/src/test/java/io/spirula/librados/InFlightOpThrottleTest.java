package io.spirula.librados;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.call.InFlightOpThrottle;
import io.spirula.librados.call.InFlightOpThrottle.Admission;
import io.spirula.librados.call.InFlightOpThrottle.Kind;
import io.spirula.librados.call.InFlightOpThrottle.Permit;
import io.spirula.librados.objecter.OperationTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class InFlightOpThrottleTest {
    private static final int MIB = 1 << 20;

    private final InFlightOpThrottle throttle = new InFlightOpThrottle(32, 80 * MIB);
    private final List<String> started = new ArrayList<>();
    private Admission last = Admission.GRANTED;

    private Permit request(long pool, String object, Kind kind, long bytes) {
        Permit permit = throttle.permit(
                new OperationTarget.OfObject(pool, Bytes.EMPTY, Bytes.EMPTY, Bytes.of(object)), kind, bytes);
        last = permit.request(() -> started.add(object + " " + kind));
        return permit;
    }

    @Test
    void aSmallOperationDoesNotOvertakeALargeOneOfItsQueue() {
        request(1, "a", Kind.WRITE, 50 * MIB);
        Permit large = request(1, "b", Kind.WRITE, 50 * MIB);
        request(1, "c", Kind.WRITE, 1);
        assertThat(last).isEqualTo(Admission.CALLER_WAITS);

        large.release();

        assertThat(started).containsExactly("a WRITE", "c WRITE");
    }

    @Test
    void blockedWritesLeaveAShareToOtherPoolsAndKinds() {
        IntStream.range(0, 30).forEach(i -> request(1, "full" + i, Kind.WRITE, 4 * MIB));
        assertThat(started).hasSize(20);
        started.clear();

        List.of("a", "b", "c").forEach(object -> request(2, object, Kind.WRITE, 4 * MIB));
        request(1, "d", Kind.READ, 100 * MIB);
        request(1, "e", Kind.WRITE_DESPITE_FULL, 0);
        request(1, "full29", Kind.EXEMPT, 0);

        assertThat(started).containsExactly("a WRITE", "b WRITE", "d READ", "e WRITE_DESPITE_FULL", "full29 EXEMPT");
    }

    @Test
    void theOperationsOfAnObjectKeepTheirOrderAcrossQueues() {
        Permit first = request(1, "a", Kind.WRITE, 200 * MIB);
        request(1, "b", Kind.WRITE, 1);
        request(1, "b", Kind.READ, 1);
        request(1, "c", Kind.READ, 1);

        first.release();

        assertThat(started).containsExactly("a WRITE", "c READ", "b WRITE", "b READ");
    }

    @Test
    void dataCountsUntilTheExecutorHasTakenIt() {
        List<Permit> reads = IntStream.range(0, 30)
                .mapToObj(i -> request(1, "o" + i, Kind.READ_FOR_EXECUTOR, InFlightOpThrottle.UNKNOWN_SIZE))
                .toList();
        reads.subList(0, 20).forEach(read -> read.answered(4 * MIB));
        assertThat(started).hasSize(20);
        assertThat(last).as("the caller may be the executor").isEqualTo(Admission.QUEUED);

        reads.forEach(Permit::release);

        assertThat(started).hasSize(30);
        assertThat(throttle.isIdle()).isTrue();
    }

    @Test
    void theQueueIsBounded() {
        IntStream.rangeClosed(0, 32 + InFlightOpThrottle.MAX_WAITING).forEach(i -> request(1, "o", Kind.WRITE, 0));
        assertThat(started).hasSize(32);
        assertThat(last).isEqualTo(Admission.REFUSED);
    }
}
