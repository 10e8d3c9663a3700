package io.spirula.osd.backend;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.message.pg.OsdRepOpReply;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.pglog.EncodedLogEntry;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class InFlightWriteQueueTest {
    @Test
    void aWriteWaitsForEachOfAHundredMembers() {
        List<PgShard> others =
                IntStream.rangeClosed(1, 100).mapToObj(i -> new PgShard(i, i)).toList();
        @SuppressWarnings("NullAway") // successful replies do not use the PG
        InFlightWriteQueue queue = new InFlightWriteQueue(null, null, null);
        queue.start(5, others, EVersion.ZERO);
        EVersion version = new EVersion(5, 1);
        PgLogEntry entry =
                PgLogEntry.of(PgLogEntry.Op.MODIFY, ObjectId.MIN, version, EVersion.ZERO, ReqId.NONE, Instant.EPOCH, 1);
        long tid = queue.add(PgWrite.NONE.after(List.of(EncodedLogEntry.of(entry, null))), () -> {});
        queue.committedLocally(tid, version);
        for (PgShard other : others) {
            assertThat(queue.lastDurable()).isEqualTo(EVersion.ZERO);
            queue.acknowledged(
                    new OsdRepOpReply(tid, 5, 5, ReqId.NONE, new ShardPgId(new PgId(1, 0), 0), 1, 0, version, other));
        }
        assertThat(queue.lastDurable()).isEqualTo(version);
    }
}
