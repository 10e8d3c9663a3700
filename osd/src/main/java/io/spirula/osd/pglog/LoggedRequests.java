package io.spirula.osd.pglog;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.pg.OpReturn;
import io.spirula.common.pg.PgLogDup;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgLogEntry.ExtraReqId;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.EVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The results of the requests that a {@link PgLog} knows, by which it detects resends. The oldest ones are dups, whose
 * entries were trimmed. The others are in the order of their entries. Ceph: IndexedLog's caller_ops and dup_index.
 */
final class LoggedRequests {
    /** The most bytes of per-op results that a dup keeps: eight return codes, or four with one output. */
    private static final int RETURN_BYTES_MAX = 256;

    private static final int RETURN_BYTES = 32;
    private static final int OUTPUT_BYTES = 56;
    /** The approximate heap size in bytes of an element of {@link #copied}. */
    private static final int COPIED_BYTES = 128;

    /** The offset of the request id in an encoded dup, which follows the structure's header. */
    private static final int REQUEST_OFFSET = 6;

    private static final int DUP_BYTES = 64;
    private static final Bytes FORGOTTEN = ReqId.CODEC.toBytes(ReqId.NONE);

    private final RecordRing<PgLogDup> results = new RecordRing<>(PgLogDup.CODEC, REQUEST_OFFSET);
    /** The requests that had changed the sources of the copy-from requests in the log. */
    private final Map<ReqId, PgLogDup> copied = new HashMap<>(0);

    private int dupCount;

    /** Creates the results of a log without entries. */
    LoggedRequests(List<PgLogDup> dups) {
        dups.forEach(this::add);
        dupCount = dups.size();
    }

    private void add(PgLogDup result) {
        results.add(new Encoder(DUP_BYTES).put(PgLogDup.CODEC, result).toBytes());
    }

    /** Adds the requests of the log's newest entry. */
    void add(PgLogEntry entry) {
        if (!entry.reqId().equals(ReqId.NONE)) {
            add(new PgLogDup(entry.reqId(), entry.version(), entry.userVersion(), entry.returnCode(), kept(entry)));
        }
        for (ExtraReqId extra : entry.extraReqIds()) {
            copied.put(
                    extra.reqId(),
                    new PgLogDup(extra.reqId(), entry.version(), extra.userVersion(), extra.returnCode(), List.of()));
        }
    }

    /** Returns the per-op results that the dup of an entry keeps: all, or none if they are long. */
    private static List<OpReturn> kept(PgLogEntry entry) {
        long bytes = 0;
        for (OpReturn one : entry.opReturns()) {
            bytes += RETURN_BYTES
                    + (one.output().isEmpty() ? 0 : OUTPUT_BYTES + one.output().size());
        }
        return bytes > RETURN_BYTES_MAX ? List.of() : entry.opReturns();
    }

    /** Forgets the request of an entry, so that it is executed again if it is resent. */
    void forget(PgLogEntry entry) {
        int index = results.find(key(entry.reqId()), at -> results.version(at).equals(entry.version()));
        if (index >= 0) {
            results.hide(index, FORGOTTEN);
        }
        copied.remove(entry.reqId());
    }

    /** Returns the result of a request with the {@linkplain #kept short} per-op results, or null if it is unknown. */
    @Nullable
    PgLogDup find(ReqId request) {
        int index = indexOf(request);
        return index < 0 ? null : results.get(index);
    }

    /** Returns the result that the entry of a copy-from has for a request on its source, or null. */
    @Nullable
    PgLogDup findCopied(ReqId request) {
        return copied.get(request);
    }

    /** Returns whether there is a result for the request of this very entry. */
    boolean has(PgLogEntry entry) {
        int index = indexOf(entry.reqId());
        return index >= 0 && results.version(index).equals(entry.version());
    }

    boolean contains(ReqId request) {
        return indexOf(request) >= 0;
    }

    private int indexOf(ReqId request) {
        return request.equals(ReqId.NONE) ? -1 : results.find(key(request), _ -> true);
    }

    private static Bytes key(ReqId request) {
        return new Encoder(FORGOTTEN.size()).put(ReqId.CODEC, request).toBytes();
    }

    /** Turns the results of the entries up to {@code to} into dups. */
    void trimmed(EVersion to) {
        dupCount = results.firstAfter(to, dupCount);
        copied.values().removeIf(result -> result.version().compareTo(to) <= 0);
    }

    /** Drops the oldest dups until at most {@code most} are left. Returns how many were dropped. */
    int limitDups(int most) {
        int excess = Math.max(0, dupCount - Math.max(0, most));
        results.removeFirst(excess);
        dupCount -= excess;
        return excess;
    }

    /** Returns the number of dups. Forgotten requests count until they are dropped. */
    int dupCount() {
        return dupCount;
    }

    EVersion dupVersion(int index) {
        return results.version(index);
    }

    List<PgLogDup> dups() {
        return results.stream(0, dupCount)
                .filter(dup -> !dup.reqId().equals(ReqId.NONE))
                .toList();
    }

    /** Returns the {@link #dupCount} dups as an encoded list. */
    Bytes encodeDups() {
        return results.encodeList(dupCount);
    }

    /** Returns the approximate heap size in bytes of the requests that copy-from entries add. */
    long copiedBytes() {
        return (long) COPIED_BYTES * copied.size();
    }
}
