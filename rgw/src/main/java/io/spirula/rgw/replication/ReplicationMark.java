package io.spirula.rgw.replication;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.RetryBackoff;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An entry of a bucket's sync log that says that a version has changed, and that the target may lack the change.
 *
 * @param order the sort key of the version; empty for {@link Kind#CHECK}
 * @param nonce makes the mark unique, so that its removal cannot lose a later change
 * @param version the version as it was, by which its copy is recognized after it is gone
 * @param failure the last failure to send the change, or null
 */
public record ReplicationMark(
        Bytes key,
        String order,
        String nonce,
        Kind kind,
        Instant since,
        VersionOutline version,
        @Nullable Failure failure) {
    /** The start of the column names. The marks for other zones begin with a zone's id instead. */
    static final Bytes PREFIX = Bytes.of("=target/");

    private static final RetryBackoff RETRY = RetryBackoff.doubling(Duration.ofSeconds(5), Duration.ofMinutes(10));
    private static final int MAX_REASON_CHARS = 300;

    /** The kinds of marks. Their names are part of the stored format. */
    public enum Kind {
        WRITTEN,
        EDITED,
        REMOVED,
        /**
         * All versions of the key are to be compared with the target. The outline's size is that of the missing ones.
         */
        CHECK
    }

    /**
     * A failure to send a change.
     *
     * @param count the number of failures so far
     */
    public record Failure(String reason, Instant time, int count) {}

    /** Returns whether a cell of the sync log is a mark for a target, and not for a zone. */
    public static boolean isMark(Table.Entry entry) {
        return entry.column().startsWith(PREFIX);
    }

    /** Returns the number of bytes that the target probably needs. */
    public long bytes() {
        // A check that has failed leaves a mark for each missing version.
        return kind == Kind.WRITTEN || kind == Kind.CHECK && failure == null ? version.size() : 0;
    }

    /** Returns whether the change is to be sent now. Failures from before {@code resync} cause no pause. */
    public boolean isDue(Instant now, Instant resync) {
        return failure == null
                || failure.time.isBefore(resync)
                || Duration.between(failure.time, now).abs().compareTo(RETRY.delay(failure.count - 1)) >= 0;
    }

    /** Returns this mark after a further failure. */
    public ReplicationMark failed(String reason, Instant now) {
        String brief = reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS));
        return new ReplicationMark(
                key,
                order,
                nonce,
                kind,
                since,
                version,
                new Failure(brief, now, failure == null ? 1 : failure.count + 1));
    }

    public CellAddress cell() {
        return new CellAddress(TableSection.PENDING, Bytes.concat(List.of(PREFIX, Bytes.of(order + "/" + nonce))));
    }

    public RowCompareAndSet addTo(RowCompareAndSet change) {
        Consumer<Encoder> fields = out -> {
            version.encode(out.string(kind.name()).time(since));
            out.bool(failure != null);
            if (failure != null) {
                out.string(failure.reason).time(failure.time).u32(failure.count);
            }
        };
        return change.put(cell(), new Encoder().struct(1, 1, fields).toBytes());
    }

    static ReplicationMark of(Table.Entry entry) {
        String[] name = entry.column().utf8().split("/", 3);
        return new Decoder(entry.value())
                .struct(
                        1,
                        (in, v) -> new ReplicationMark(
                                entry.row().compact(),
                                name[1],
                                name[2],
                                Kind.valueOf(in.string()),
                                in.time(),
                                VersionOutline.decode(in),
                                in.bool() ? new Failure(in.string(), in.time(), in.i32()) : null));
    }
}
