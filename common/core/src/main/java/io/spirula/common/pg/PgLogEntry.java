package io.spirula.common.pg;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One entry of a placement group's log. Ceph: pg_log_entry_t.
 *
 * @param revertingTo the version that {@link Op#LOST_REVERT} restores; zero for other entries
 * @param snaps the encoded snapshots of a clone
 * @param rollback the description of how to undo the entry locally, an encoded ObjectModDesc; see {@link #NO_ROLLBACK}
 * @param extraReqIds further requests that the entry includes, each with its user version and result
 */
public record PgLogEntry(
        Op op,
        ObjectId object,
        EVersion version,
        EVersion priorVersion,
        EVersion revertingTo,
        ReqId reqId,
        Instant mtime,
        Bytes snaps,
        long userVersion,
        Bytes rollback,
        List<ExtraReqId> extraReqIds,
        CleanRegions cleanRegions,
        int returnCode,
        List<OpReturn> opReturns) {
    /** The kind of change that a log entry describes. Ceph: pg_log_entry_t's enum. */
    public enum Op {
        MODIFY(1, "modify"),
        CLONE(2, "clone"),
        DELETE(3, "delete"),
        BACKLOG(4, "backlog"),
        LOST_REVERT(5, "l_revert"),
        LOST_DELETE(6, "l_delete"),
        LOST_MARK(7, "l_mark"),
        PROMOTE(8, "promote"),
        CLEAN(9, "clean"),
        ERROR(10, "error");

        private static final Op[] ALL = values();

        private final int code;
        private final String label;

        Op(int code, String label) {
            this.code = code;
            this.label = label;
        }

        static Op of(int code) {
            if (code < 1 || code > 10) {
                throw new MalformedInput("no log entry of kind " + code);
            }
            return ALL[code - 1];
        }

        @Override
        public String toString() {
            return label;
        }
    }

    /**
     * A request that was executed on the source of a copy-from, with its result. The copy's log entry keeps it. Ceph:
     * extra_reqids and extra_reqid_return_codes, which are encoded apart from each other.
     */
    public record ExtraReqId(ReqId reqId, long userVersion, int returnCode) {
        public static void encodeIds(List<ExtraReqId> requests, Encoder out) {
            out.list(requests, (r, l) -> l.put(ReqId.CODEC, r.reqId).u64(r.userVersion));
        }

        /** Encodes the return codes other than 0, by the position of their request. */
        public static void encodeReturnCodes(List<ExtraReqId> requests, Encoder out) {
            Map<Integer, Integer> codes = new LinkedHashMap<>();
            for (int i = 0; i < requests.size(); i++) {
                if (requests.get(i).returnCode != 0) {
                    codes.put(i, requests.get(i).returnCode);
                }
            }
            out.map(codes, (i, o) -> o.u32(i), (code, o) -> o.u32(code));
        }

        /** Decodes requests, all with the return code 0. */
        public static List<ExtraReqId> decodeIds(Decoder in) {
            return in.list(d -> new ExtraReqId(d.get(ReqId.CODEC), d.u64(), 0));
        }

        /** Decodes the return codes of the given requests, and returns the requests with them. */
        public static List<ExtraReqId> decodeReturnCodes(List<ExtraReqId> requests, Decoder in) {
            List<ExtraReqId> result = new ArrayList<>(requests);
            in.map(Decoder::i32, Decoder::i32).forEach((i, code) -> {
                if (i >= 0 && i < result.size()) {
                    ExtraReqId r = result.get(i);
                    result.set(i, new ExtraReqId(r.reqId, r.userVersion, code));
                }
            });
            return result;
        }
    }

    /**
     * The rollback information of an entry that cannot be undone locally, which applies to all writes in replicated
     * pools.
     */
    public static final Bytes NO_ROLLBACK =
            new Encoder().struct(1, 1, o -> o.bool(false).bool(false).u32(0)).toBytes();

    public static final Codec<PgLogEntry> CODEC = Codec.struct(14, 4, PgLogEntry::encode, PgLogEntry::decode);

    public PgLogEntry {
        extraReqIds = List.copyOf(extraReqIds);
        opReturns = List.copyOf(opReturns);
    }

    /** Returns an entry of a write that cannot be rolled back, without results of operations. */
    public static PgLogEntry of(
            Op op,
            ObjectId object,
            EVersion version,
            EVersion priorVersion,
            ReqId reqId,
            Instant mtime,
            long userVersion) {
        return new PgLogEntry(
                op,
                object,
                version,
                priorVersion,
                EVersion.ZERO,
                reqId,
                mtime,
                Bytes.EMPTY,
                userVersion,
                NO_ROLLBACK,
                List.of(),
                CleanRegions.DIRTY,
                0,
                List.of());
    }

    /** Returns this entry with the results that a repeated request gets. */
    public PgLogEntry withResults(int result, List<OpReturn> results) {
        return with(snaps, rollback, extraReqIds, cleanRegions, result, results);
    }

    /** Returns a copy of this log entry with the snapshots of its clone, newest first. */
    public PgLogEntry withSnaps(List<Long> ids) {
        Encoder encoded = new Encoder(4 + 8 * ids.size()).list(ids, (id, o) -> o.u64(id));
        return with(encoded.toBytes(), rollback, extraReqIds, cleanRegions, returnCode, opReturns);
    }

    /** Returns this entry with another encoded ObjectModDesc. */
    public PgLogEntry withRollback(Bytes description) {
        return with(snaps, description, extraReqIds, cleanRegions, returnCode, opReturns);
    }

    /** Returns a copy of this log entry with the regions of the object that the write leaves unchanged. */
    public PgLogEntry withCleanRegions(CleanRegions clean) {
        return with(snaps, rollback, extraReqIds, clean, returnCode, opReturns);
    }

    /** Returns a copy of this log entry with the requests that had changed the source of a copy-from. */
    public PgLogEntry withExtraReqIds(List<ExtraReqId> requests) {
        return with(snaps, rollback, requests, cleanRegions, returnCode, opReturns);
    }

    private PgLogEntry with(
            Bytes snaps,
            Bytes rollback,
            List<ExtraReqId> extraReqIds,
            CleanRegions cleanRegions,
            int returnCode,
            List<OpReturn> opReturns) {
        return new PgLogEntry(
                op,
                object,
                version,
                priorVersion,
                revertingTo,
                reqId,
                mtime,
                snaps,
                userVersion,
                rollback,
                extraReqIds,
                cleanRegions,
                returnCode,
                opReturns);
    }

    public boolean isDelete() {
        return op == Op.DELETE || op == Op.LOST_DELETE;
    }

    /** Returns whether the entry discards newer versions of the object, because an operator declared them lost. */
    public boolean isLost() {
        return op == Op.LOST_REVERT || op == Op.LOST_DELETE;
    }

    public boolean isError() {
        return op == Op.ERROR;
    }

    /** Returns whether an encoded entry {@linkplain #isError is that of an error}, without decoding it. */
    public static boolean isError(Bytes encoded) {
        return new Decoder(encoded).skip(6).i32() == Op.ERROR.code;
    }

    public boolean isClone() {
        return op == Op.CLONE;
    }

    private void encode(Encoder out) {
        out.u32(op.code).put(ObjectId.CODEC, object).put(EVersion.CODEC, version);
        // Older releases read the version to restore in place of the prior version. Source:
        // pg_log_entry_t::encode.
        out.put(EVersion.CODEC, op == Op.LOST_REVERT ? revertingTo : priorVersion);
        out.put(ReqId.CODEC, reqId).time(mtime);
        if (op == Op.LOST_REVERT) {
            out.put(EVersion.CODEC, priorVersion);
        }
        out.bytes(snaps).u64(userVersion).raw(rollback);
        ExtraReqId.encodeIds(extraReqIds, out);
        if (op == Op.ERROR) {
            out.u32(returnCode);
        }
        if (!extraReqIds.isEmpty()) {
            ExtraReqId.encodeReturnCodes(extraReqIds, out);
        }
        out.put(CleanRegions.CODEC, cleanRegions);
        if (op != Op.ERROR) {
            out.u32(returnCode);
        }
        out.list(opReturns, (r, l) -> l.put(OpReturn.CODEC, r));
    }

    private static PgLogEntry decode(Decoder in, int structVersion) {
        Op op = Op.of(in.i32());
        ObjectId object = in.get(ObjectId.CODEC);
        EVersion version = in.get(EVersion.CODEC);
        EVersion prior = in.get(EVersion.CODEC);
        ReqId reqId = in.get(ReqId.CODEC);
        Instant mtime = in.time();
        EVersion revertingTo = EVersion.ZERO;
        if (op == Op.LOST_REVERT) {
            revertingTo = prior;
            prior = in.get(EVersion.CODEC);
        }
        Bytes snaps = in.bytes().compact();
        long userVersion = in.u64();
        Bytes rollback = in.structBytes();
        rollback = rollback.equals(NO_ROLLBACK) ? NO_ROLLBACK : rollback.compact();
        List<ExtraReqId> extra = ExtraReqId.decodeIds(in);
        int returnCode = op == Op.ERROR ? in.i32() : 0;
        if (!extra.isEmpty() && structVersion >= 11) {
            extra = ExtraReqId.decodeReturnCodes(extra, in);
        }
        CleanRegions clean = structVersion >= 13 ? in.get(CleanRegions.CODEC) : CleanRegions.DIRTY;
        List<OpReturn> returns = List.of();
        if (structVersion >= 14) {
            returnCode = op == Op.ERROR ? returnCode : in.i32();
            returns = in.list(d -> d.get(OpReturn.CODEC));
        }
        return new PgLogEntry(
                op,
                object,
                version,
                prior,
                revertingTo,
                reqId,
                mtime,
                snaps,
                userVersion,
                rollback,
                extra,
                clean,
                returnCode,
                returns);
    }
}
