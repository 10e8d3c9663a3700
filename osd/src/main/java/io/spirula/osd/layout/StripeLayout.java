package io.spirula.osd.layout;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Crc32c;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.ScatteredBytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.pg.OsdEcSubOpRead.SubChunks;
import io.spirula.common.pg.PgShard;
import io.spirula.common.store.LruMap;
import io.spirula.erasure.ErasureCode;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.ObjIntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The layout of an object's data on the shards of an erasure-coded pool. The data is cut into stripe units, which go to
 * the data shards in turn. A stripe has one unit for each data shard, from which the coding shards are computed.
 *
 * <p>Shards are not padded to whole stripes. A data shard of a small object may be empty, and a coding shard is as long
 * as the longest data shard, rounded up to the code's {@linkplain ErasureCode#pieceSize piece size}. Ceph:
 * ECUtil::stripe_info_t, which pads shards to whole stripes.
 */
public final class StripeLayout implements RedundancyScheme {
    /** Receives the pieces of an object's byte range that has been split at stripe unit boundaries. */
    public interface StripeUnitVisitor {
        /**
         * Receives one piece of the byte range, which lies within a single stripe unit.
         *
         * @param index the number of the data chunk, in the order of the data
         * @param shardOffset the position of the piece in its shard
         * @param from the position of the piece in the visited range
         */
        void visit(int index, long shardOffset, int from, int length);
    }

    private record CacheKey(Map<String, String> profile, int stripeWidth) {}

    private static final int MAX_CACHED = 1000;
    /** Caches layouts by erasure code profile and stripe width, because building the matrices of some codes is slow. */
    private static final Map<CacheKey, StripeLayout> CACHE = Collections.synchronizedMap(new LruMap<>(MAX_CACHED));

    private final ErasureCode code;
    private final int unit;
    private final int piece;
    private final int[] indexes;
    private final Set<Integer> data = new TreeSet<>();

    /**
     * Creates the layout for an erasure code and a stripe unit.
     *
     * @param unit the stripe unit in bytes, a multiple of the code's piece size
     */
    public StripeLayout(ErasureCode code, int unit) {
        this.code = code;
        this.unit = unit;
        piece = code.pieceSize(unit);
        if (unit <= 0 || unit % piece != 0) {
            throw new IllegalArgumentException("a stripe unit of " + unit + " bytes for pieces of " + piece);
        }
        indexes = new int[code.chunks()];
        Arrays.fill(indexes, -1);
        for (int i = 0; i < code.dataChunks(); i++) {
            indexes[code.position(i)] = i;
            data.add(code.position(i));
        }
    }

    /** Returns the layout of an erasure-coded pool. */
    public static StripeLayout of(OsdMap map, PgPool pool) {
        Map<String, String> profile = map.erasureCodeProfiles().get(pool.erasureCodeProfile());
        if (profile == null) {
            throw new IllegalStateException("there is no erasure code profile " + pool.erasureCodeProfile());
        }

        return CACHE.computeIfAbsent(new CacheKey(Map.copyOf(profile), pool.stripeWidth()), known -> {
            ErasureCode code = ErasureCode.of(known.profile);
            return new StripeLayout(code, known.stripeWidth / code.dataChunks());
        });
    }

    public ErasureCode code() {
        return code;
    }

    public int unit() {
        return unit;
    }

    public int piece() {
        return piece;
    }

    public long width() {
        return (long) unit * code.dataChunks();
    }

    public int shards() {
        return code.chunks();
    }

    /** Returns a new set with the positions of all shards. */
    public Set<Integer> allShards() {
        return IntStream.range(0, shards()).boxed().collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the positions of the data shards. */
    public Set<Integer> dataShards() {
        return data;
    }

    public boolean isData(int shard) {
        return indexes[shard] >= 0;
    }

    @Override
    public boolean isRecoverable(Collection<PgShard> having) {
        Set<Integer> shards = new TreeSet<>();
        having.forEach(member -> shards.add(member.shard()));
        return code.isRecoverable(data, shards);
    }

    @Override
    public long storedBytes(PgShard member, long objectBytes) {
        return shardSize(member.shard(), objectBytes);
    }

    @Override
    public boolean isReplicated() {
        return false;
    }

    @Override
    public @Nullable ParityContributionDigests codingShares(PgShard member) {
        return isData(member.shard()) ? new ParityContributionDigests(this, member.shard()) : null;
    }

    @Override
    public boolean shardsAreConsistent(Map<PgShard, Integer> digests, Map<PgShard, Bytes> shares, long objectBytes) {
        boolean isKnown = shares.values().stream().allMatch(share -> share.size() == 4 * shards());
        if (shares.size() < code.dataChunks() || !isKnown) {
            return true;
        }
        for (Map.Entry<PgShard, Integer> e : digests.entrySet()) {
            int coding = e.getKey().shard();
            if (isData(coding)) {
                continue;
            }
            long length = shardSize(coding, objectBytes);
            int expected = Crc32c.zeros(-1, length);
            for (Map.Entry<PgShard, Bytes> share : shares.entrySet()) {
                int digest = new Decoder(share.getValue().slice(4 * coding, 4)).i32();
                expected ^= Crc32c.zeros(
                        digest, length - pieces(shardSize(share.getKey().shard(), objectBytes)));
            }
            if (expected != e.getValue()) {
                return false;
            }
        }
        return true;
    }

    @Override
    public long stride(long bytes) {
        return Math.max(1, bytes / unit) * unit;
    }

    /** Returns the size of a shard of an object of that size. */
    public long shardSize(int shard, long objectSize) {
        long rest = objectSize % width();
        long whole = objectSize / width() * unit;
        return isData(shard)
                ? whole + Math.clamp(rest - (long) indexes[shard] * unit, 0, unit)
                : whole + pieces(Math.min(rest, unit));
    }

    /** Rounds a byte count up to a multiple of the erasure code's {@linkplain ErasureCode#pieceSize piece size}. */
    public long pieces(long bytes) {
        return (bytes + piece - 1) / piece * piece;
    }

    /** Splits a range of an object at the stripe unit boundaries, and passes the parts to {@code visitor} in order. */
    public void visit(long offset, int length, StripeUnitVisitor visitor) {
        int done = 0;
        while (done < length) {
            long at = offset + done;
            long inStripe = at % width();
            int column = (int) (inStripe % unit);
            int size = Math.min(length - done, unit - column);
            visitor.visit((int) (inStripe / unit), at / width() * unit + column, done, size);
            done += size;
        }
    }

    /**
     * Returns the part of {@code bytes} that belongs to one data shard, without copying it.
     *
     * @param offset the position of {@code bytes} in the object
     */
    public Bytes partOf(int shard, long offset, Bytes bytes) {
        int size = (int) (shardSize(shard, offset + bytes.size()) - shardSize(shard, offset));
        long at = shardSize(shard, offset);
        long firstUnit = at / unit * width() + (long) indexes[shard] * unit - offset;
        int skipped = (int) (at % unit);
        if (skipped + size <= unit) {
            return size == 0 ? Bytes.EMPTY : bytes.slice((int) (firstUnit + skipped), size);
        }
        return ScatteredBytes.of(size, List.of(bytes), place -> {
            for (long start = firstUnit; start < bytes.size(); start += width()) {
                int from = (int) Math.max(0, start);
                place.at(0, from, (int) Math.min(start + unit, bytes.size()) - from);
            }
        });
    }

    /**
     * Assembles a range of an object from its data shards, without copying.
     *
     * @param shards the data shards that have bytes of the range, by position, from {@code start} on
     */
    public Bytes join(Map<Integer, Bytes> shards, long start, long offset, int length) {
        Bytes[] chunks = new Bytes[code.dataChunks()];
        Arrays.setAll(chunks, index -> shards.getOrDefault(code.position(index), Bytes.EMPTY));
        if (offset % unit + length <= unit) {
            return chunks[(int) (offset % width() / unit)].slice(0, length);
        }
        return ScatteredBytes.of(
                length,
                List.of(chunks),
                place -> visit(offset, length, (index, at, _, size) -> place.at(index, (int) (at - start), size)));
    }

    /**
     * Computes the coding chunks of consecutive stripes.
     *
     * @param chunks all chunks by position
     * @param length the number of bytes of each chunk, a multiple of the piece size
     */
    public void encode(byte[][] chunks, int length) {
        eachStripe(chunks, length, code::encode);
    }

    /**
     * Computes one data chunk's contribution to each coding chunk, for consecutive stripes.
     *
     * @param chunks the data chunk, and an array for each coding chunk, by position; null for the other data chunks
     */
    void encodeShares(int position, byte[][] chunks, int length) {
        eachStripe(chunks, length, (some, size) -> {
            byte[][] shares = some.clone();
            shares[position] = null;
            code.encodeDifference(position, some[position], shares, size);
        });
    }

    /** Returns whether the coding chunks of consecutive stripes match the data chunks. */
    boolean isEncoded(byte[][] chunks, int length) {
        byte[][] encoded = chunks.clone();
        for (int shard = 0; shard < chunks.length; shard++) {
            encoded[shard] = isData(shard) ? chunks[shard] : new byte[length];
        }
        encode(encoded, length);
        return Arrays.deepEquals(encoded, chunks);
    }

    /** Returns the fewest of the available shards that restore the wanted ones, or null if they do not suffice. */
    public @Nullable Set<Integer> sources(Set<Integer> wanted, Set<Integer> available) {
        Set<Integer> fewest = code.minimumToDecode(wanted, available);
        return fewest == null ? code.minimumToDecode(data, available) : fewest;
    }

    /**
     * Decodes the wanted chunks of consecutive stripes from the available ones. As in Ceph, a layered code (LRC) may be
     * able to decode the data but not a coding chunk; the data is then encoded again.
     */
    public void decode(byte[][] chunks, Set<Integer> wanted, Set<Integer> available, int length) {
        if (code.isRecoverable(wanted, available)) {
            eachStripe(chunks, length, (some, size) -> code.decode(some, wanted, available, size));
            return;
        }
        byte[][] all = new byte[chunks.length][];
        Arrays.setAll(all, i -> available.contains(i) ? Arrays.copyOf(chunks[i], length) : new byte[length]);
        eachStripe(all, length, (some, size) -> code.decode(some, data, available, size));
        encode(all, length);
        for (int shard : wanted) {
            if (!available.contains(shard)) {
                System.arraycopy(all[shard], 0, chunks[shard], 0, length);
            }
        }
    }

    /**
     * Returns the sub-chunks of each stripe unit to read from the shards that {@link ErasureCode#minimumToDecode}
     * chooses, as for a CLAY repair. Returns an empty list if whole units are needed.
     */
    public List<SubChunks> subChunksToDecode(Set<Integer> wanted, Set<Integer> available) {
        SortedMap<Integer, List<ErasureCode.SubChunks>> reads =
                code.subChunks() == 1 ? null : code.readsToDecode(wanted, available);
        if (reads == null) {
            return List.of();
        }
        List<SubChunks> parts = reads.firstEntry().getValue().stream()
                .map(some -> new SubChunks(some.first(), some.count()))
                .toList();
        return selectedSize(unit, parts) == unit ? List.of() : parts;
    }

    /** Returns whether {@code parts} are valid sub-chunk ranges of a stripe unit, in ascending order. */
    public boolean areSubChunks(List<SubChunks> parts) {
        int end = 0;
        for (SubChunks part : parts) {
            if (part.first() < end || part.count() <= 0 || part.count() > code.subChunks() - part.first()) {
                return false;
            }
            end = part.first() + part.count();
        }
        return true;
    }

    /**
     * Returns the size in bytes of the given sub-chunks within {@code length} bytes of a shard, or {@code length} if
     * {@code parts} is empty.
     */
    public int selectedSize(int length, List<SubChunks> parts) {
        int count = 0;
        for (SubChunks part : parts) {
            count += part.count();
        }
        return count == 0 ? length : Math.ceilDiv(length, unit) * count * (unit / code.subChunks());
    }

    /** Extracts the given sub-chunks from each of consecutive stripe units. A short last unit is padded with zeros. */
    public Bytes select(Bytes units, List<SubChunks> parts) {
        byte[] selected = new byte[selectedSize(units.size(), parts)];
        int size = unit / code.subChunks();
        int to = 0;
        for (int at = 0; at < units.size(); at += unit) {
            for (SubChunks part : parts) {
                int from = Math.min(at + part.first() * size, units.size());
                units.slice(from, Math.min(part.count() * size, units.size() - from))
                        .copyTo(selected, to);
                to += part.count() * size;
            }
        }
        return Bytes.wrap(selected);
    }

    /**
     * Decodes one chunk of consecutive stripes from the {@linkplain #select sub-chunks} of other shards.
     *
     * @param selected the parts by position; those of a shard that ends early count as zeros
     * @param length the number of bytes to restore, a multiple of the unit
     */
    public Bytes decodeParts(Map<Integer, Bytes> selected, List<SubChunks> parts, int wanted, int length) {
        int size = selectedSize(unit, parts);
        byte[] restored = new byte[length];
        for (int stripe = 0; stripe < length / unit; stripe++) {
            byte[][] reads = new byte[shards()][];
            int from = stripe * size;
            selected.forEach((shard, all) ->
                    reads[shard] = from < all.size() ? all.slice(from, size).toArray() : new byte[size]);
            reads[wanted] = new byte[unit];
            code.decodeReads(reads, Set.of(wanted), selected.keySet(), unit);
            System.arraycopy(reads[wanted], 0, restored, stripe * unit, unit);
        }
        return Bytes.wrap(restored);
    }

    /**
     * Runs an encoding or decoding function over consecutive stripes. One call covers all stripes if the code works on
     * {@linkplain ErasureCode#pieceSize pieces} smaller than the stripe unit. Otherwise the function is called once per
     * stripe.
     */
    private void eachStripe(byte[][] chunks, int length, ObjIntConsumer<byte[][]> coder) {
        if (piece < unit || length <= unit) {
            coder.accept(chunks, length);
            return;
        }
        byte[][] one = new byte[chunks.length][];
        for (int i = 0; i < chunks.length; i++) {
            one[i] = chunks[i] == null ? null : new byte[unit];
        }
        for (int at = 0; at < length; at += unit) {
            for (int i = 0; i < chunks.length; i++) {
                if (chunks[i] != null) {
                    System.arraycopy(chunks[i], at, one[i], 0, unit);
                }
            }
            coder.accept(one, unit);
            for (int i = 0; i < chunks.length; i++) {
                if (chunks[i] != null) {
                    System.arraycopy(one[i], 0, chunks[i], at, unit);
                }
            }
        }
    }
}
