package io.spirula.rgw.store.copy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import java.time.Instant;
import java.util.HexFormat;

/**
 * Names one snapshot and the log that follows it. Both are stored as numbered chunks.
 *
 * @param epoch higher than that of each generation that was completed before
 * @param id a random number, which keeps the chunks of concurrent attempts apart
 */
record Generation(String pool, long epoch, Instant begun, long id) {
    static final Codec<Generation> CODEC = Codec.of(
            (g, out) -> out.string(g.pool).u64(g.epoch).time(g.begun).u64(g.id),
            in -> new Generation(in.string(), in.u64(), in.time(), in.u64()));

    Bytes chunk(int index) {
        return Bytes.of("chunk." + HexFormat.of().toHexDigits(id) + "." + index);
    }
}
