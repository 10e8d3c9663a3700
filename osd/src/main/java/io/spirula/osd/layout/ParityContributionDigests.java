package io.spirula.osd.layout;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Crc32c;
import io.spirula.common.encoding.Encoder;
import java.util.Arrays;

/**
 * Computes, for a deep scrub, the CRC of one data shard's contribution to each coding shard. A coding shard is the XOR
 * of these contributions and CRCs are linear, so the primary can derive each coding shard's expected CRC without
 * transferring data.
 */
public final class ParityContributionDigests {
    /** The name under which a scrub map has the digests, as if they were an attribute of the object. */
    public static final Bytes ATTRIBUTE = Bytes.of("coding");

    private final StripeLayout layout;
    private final int position;
    private final int[] digests;

    ParityContributionDigests(StripeLayout layout, int position) {
        this.layout = layout;
        this.position = position;
        digests = new int[layout.shards()];
    }

    /**
     * Feeds the next part of the shard into the digests. Each part but the last has the length that
     * {@link StripeLayout#stride} returns.
     */
    public void add(Bytes data) {
        int length = (int) layout.pieces(data.size());
        byte[][] chunks = new byte[digests.length][];
        for (int shard = 0; shard < chunks.length; shard++) {
            chunks[shard] = layout.isData(shard) ? null : new byte[length];
        }
        chunks[position] = Arrays.copyOf(data.toReadOnlyArray(), length);
        layout.encodeShares(position, chunks, length);
        for (int shard = 0; shard < chunks.length; shard++) {
            if (!layout.isData(shard)) {
                digests[shard] = Crc32c.of(digests[shard], chunks[shard], 0, length);
            }
        }
    }

    /**
     * Returns the CRC32C (seed 0) of this shard's contribution to each coding shard, encoded as one 32-bit value per
     * shard position. The values at the positions of data shards are 0.
     */
    public Bytes digests() {
        Encoder out = new Encoder(4 * digests.length);
        for (int digest : digests) {
            out.u32(digest);
        }
        return out.toBytes();
    }
}
