package io.spirula.osd.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.op.CopySourceReader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CopyFromReaderTest {
    private final ThreeOsdCluster cluster = new ThreeOsdCluster();

    /** One request can make thousands of copies, so their timers would fill the heap before they expire. */
    @Test
    void aReadThatHasEndedLeavesNoTimer() {
        ThreeOsdCluster.Host osd = cluster.hosts.getFirst();
        ObjectId inNoPool = ObjectId.head(99, Bytes.EMPTY, Bytes.EMPTY, Bytes.of("object"), 0);
        List<Integer> results = new ArrayList<>();
        int timers = cluster.pendingTimers();

        new CopyFromReader(osd, osd.pgs)
                .read(new CopySourceReader.Source(inNoPool, false), List.of(), (result, _, _) -> results.add(result));

        assertThat(results).containsExactly(-Errno.ENOENT);
        assertThat(cluster.pendingTimers()).isEqualTo(timers);
    }
}
