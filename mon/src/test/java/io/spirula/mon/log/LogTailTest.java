package io.spirula.mon.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogTailTest {
    private final LogTail tail = new LogTail();

    /** Returns an entry that shares nothing with others, as one from the store. */
    private static LogEntry entry(int osd, String channel, int sequence) {
        return LogEntry.CODEC.fromBytes(LogEntry.CODEC.toBytes(new LogEntry(
                new EntityName(EntityType.OSD, Integer.toString(osd)),
                new EntityId(EntityType.OSD, osd),
                EntityAddrs.NONE,
                Instant.ofEpochSecond(sequence),
                sequence,
                LogEntry.Level.INFO,
                "line " + sequence,
                channel)));
    }

    @Test
    void theEntriesOfASenderShareOneCopyOfIt() {
        List.of(entry(1, LogEntry.CLUSTER, 1), entry(2, LogEntry.CLUSTER, 2), entry(1, LogEntry.CLUSTER, 3))
                .forEach(entry -> tail.append(entry, _ -> {}));

        List<LogEntry> kept = tail.newestFirst().toList();
        assertThat(kept.getFirst().name()).isSameAs(kept.getLast().name());
        assertThat(kept.getFirst().addrs()).isSameAs(kept.getLast().addrs());
        assertThat(kept.getFirst().channel()).isSameAs(kept.getLast().channel());
    }

    @Test
    void eachEntryKeepsItsSenderAndChannelAmongManySenders() {
        List<LogEntry> entries = IntStream.range(0, 3000)
                .mapToObj(i -> entry(i * i % 701, i % 3 == 0 ? LogEntry.AUDIT : LogEntry.CLUSTER, i))
                .toList();
        entries.forEach(entry -> tail.append(entry, _ -> {}));

        assertThat(tail.newestFirst()).containsExactlyElementsOf(entries.reversed());
    }
}
