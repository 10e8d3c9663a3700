package io.spirula.rgw.store.rados.summary;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.rgw.store.rados.omap.ShardCounters;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The totals of a table's summary. Each change of the records compares and replaces the header.
 *
 * @param epoch a random number that tells this summary from earlier ones of the table
 * @param sequence the number of changes in this epoch
 * @param shards the number of records
 * @param counters the sums of the records' counters
 */
record SummaryHeader(
        long epoch, long sequence, long shards, Map<String, Long> counters, Coverage coverage, SweepCursor cursor) {
    /** The extent to which a summary reflects the table. The codes are part of the stored format. */
    enum Coverage {
        /** No sweep has begun, so changes from before the summary, or by gateways of release 0.1, may be missing. */
        PARTIAL(0),
        /** All gateways publish their changes, and the first sweep has not ended. */
        BUILDING(1),
        /** Each shard has been read since all gateways publish their changes. */
        COMPLETE(2);

        private final int code;

        Coverage(int code) {
            this.code = code;
        }
    }

    static SummaryHeader initial(long epoch) {
        return new SummaryHeader(epoch, 0, 1, Map.of(), Coverage.PARTIAL, SweepCursor.START);
    }

    Bytes encode() {
        Encoder out = new Encoder()
                .u64(epoch)
                .u64(sequence)
                .u64(shards)
                .bytes(new ShardCounters(0, counters).encode())
                .u8(coverage.code);
        cursor.encode(out);
        return out.toBytes();
    }

    /** Returns null for a missing or garbled header. The summary is then built again. */
    static @Nullable SummaryHeader decode(Bytes value) {
        Decoder in = new Decoder(value);
        try {
            return value.isEmpty()
                    ? null
                    : new SummaryHeader(
                            in.u64(),
                            in.u64(),
                            in.u64(),
                            ShardCounters.decode(in.bytes()).counters(),
                            Decoder.constant(Coverage.values(), coverage -> coverage.code, in.u8(), "coverage"),
                            SweepCursor.decode(in));
        } catch (MalformedInput e) {
            return null;
        }
    }
}
