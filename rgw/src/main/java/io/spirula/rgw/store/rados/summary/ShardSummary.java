package io.spirula.rgw.store.rados.summary;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardCounters;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardOmapStore.PageRequest;
import io.spirula.rgw.store.rados.omap.ShardState.ShardRef;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The record of one shard in a table's summary.
 *
 * @param next the shard at which the range ends; null at the end of the table
 * @param sequence the {@link SummaryHeader#sequence} with which these values were published
 * @param version the version of the shard's object; 0 for a remainder, whose values are those of a larger range
 * @param sections the codes of the sparse sections in which the shard has entries
 */
public record ShardSummary(
        ShardRef shard,
        @Nullable ShardRef next,
        long sequence,
        long version,
        Map<String, Long> counters,
        Bytes sections) {
    private static final List<TableSection> SPARSE =
            Stream.of(TableSection.values()).filter(TableSection::isSparse).toList();

    /** The reads that summarize a shard: first its tallies, and then one entry of each sparse section. */
    public static final List<PageRequest> REQUESTS = Stream.concat(
                    Stream.of(ShardCounters.REQUEST),
                    SPARSE.stream()
                            .map(section -> SummaryKeys.after(Bytes.wrap(new byte[] {section.code()}), Bytes.EMPTY, 1)))
            .toList();

    /** Returns the summary of a shard, given the results of the {@link #REQUESTS}. */
    public static ShardSummary of(ShardRef shard, List<ShardOmapStore.Page> pages) {
        ShardOmapStore.Page tallies = pages.getFirst();
        Encoder sections = new Encoder(SPARSE.size());
        pages.stream()
                .skip(1)
                .flatMap(page -> page.pairs().stream())
                .filter(pair -> tallies.state().covers(OmapKeys.row(pair.getKey())))
                .forEach(pair -> sections.u8(pair.getKey().get(0)));
        return new ShardSummary(
                shard,
                tallies.state().next(),
                0,
                tallies.version(),
                ShardCounters.sum(tallies).counters(),
                sections.toBytes());
    }

    /** Returns the only record of a new summary. */
    static ShardSummary ofWholeTable(Bytes firstObject) {
        return new ShardSummary(new ShardRef(Bytes.EMPTY, firstObject), null, 0, 0, Map.of(), Bytes.EMPTY);
    }

    Bytes start() {
        return SummaryKeys.bound(shard.row());
    }

    Bytes end() {
        return next == null ? SummaryKeys.LAST_BOUND : SummaryKeys.bound(next.row());
    }

    Bytes key() {
        return SummaryKeys.join(SummaryKeys.RECORDS, end());
    }

    /** Returns whether the values were read from a shard with exactly this range. */
    public boolean isObserved() {
        return version != 0;
    }

    ShardSummary publishedWith(long number) {
        return new ShardSummary(shard, next, number, version, counters, sections);
    }

    /** Returns the remainder before a shard. It keeps the counters, as the lower shard of a split does. */
    ShardSummary before(ShardRef other) {
        return new ShardSummary(shard, other, sequence, 0, counters, sections);
    }

    /** Returns the remainder from a shard on. */
    ShardSummary from(ShardRef other) {
        return new ShardSummary(other, next, sequence, 0, Map.of(), sections);
    }

    /** Returns the omap pairs of this record and of its hints. */
    Map<Bytes, Bytes> pairs() {
        Encoder hint = new Encoder();
        ShardRef.encode(shard, hint);
        Bytes link = hint.toBytes();
        Map<Bytes, Bytes> pairs = new TreeMap<>(Map.of(key(), encode()));
        for (int i = 0; i < sections.size(); i++) {
            pairs.put(SummaryKeys.join(SummaryKeys.hints(sections.get(i)), end()), link);
        }
        return pairs;
    }

    private Bytes encode() {
        Encoder out = new Encoder();
        ShardRef.encode(shard, out);
        ShardRef.encode(next, out);
        return out.u64(sequence)
                .u64(version)
                .bytes(new ShardCounters(0, counters).encode())
                .bytes(sections)
                .toBytes();
    }

    static ShardSummary decode(Bytes value) {
        Decoder in = new Decoder(value);
        return new ShardSummary(
                decodeShard(in),
                ShardRef.decode(in),
                in.u64(),
                in.u64(),
                ShardCounters.decode(in.bytes()).counters(),
                in.name());
    }

    /** Decodes a hint, or the start of a record. */
    static ShardRef decodeShard(Decoder in) {
        ShardRef shard = ShardRef.decode(in);
        if (shard == null) {
            throw new MalformedInput("a record of a table's summary names no shard");
        }
        return shard;
    }
}
