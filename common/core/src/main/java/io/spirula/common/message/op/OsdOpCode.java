package io.spirula.common.message.op;

import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The operations on objects and their classification. Ceph: CEPH_OSD_OP_* (include/rados.h).
 *
 * <p>The upper bits of a code tell whether it reads or modifies. {@link #CALL} is the exception: only the OSD knows
 * what a class method does.
 */
public enum OsdOpCode {
    READ(0x1201, "read", ArgsLayout.EXTENT),
    STAT(0x1202, "stat", ArgsLayout.RAW),
    MAPEXT(0x1203, "mapext", ArgsLayout.EXTENT),
    MASKTRUNC(0x1204, "masktrunc", ArgsLayout.EXTENT),
    SPARSE_READ(0x1205, "sparse-read", ArgsLayout.EXTENT),
    NOTIFY(0x1206, "notify", ArgsLayout.NOTIFY),
    NOTIFY_ACK(0x1207, "notify-ack", ArgsLayout.NOTIFY),
    ASSERT_VER(0x1208, "assert-version", ArgsLayout.ASSERT_VERSION),
    LIST_WATCHERS(0x1209, "list-watchers", ArgsLayout.RAW),
    LIST_SNAPS(0x120a, "list-snaps", ArgsLayout.RAW),
    SYNC_READ(0x120b, "sync_read", ArgsLayout.EXTENT),
    TMAPGET(0x120c, "tmapget", ArgsLayout.RAW),
    OMAPGETKEYS(0x1211, "omap-get-keys", ArgsLayout.RAW),
    OMAPGETVALS(0x1212, "omap-get-vals", ArgsLayout.RAW),
    OMAPGETHEADER(0x1213, "omap-get-header", ArgsLayout.RAW),
    OMAPGETVALSBYKEYS(0x1214, "omap-get-vals-by-keys", ArgsLayout.RAW),
    OMAP_CMP(0x1219, "omap-cmp", ArgsLayout.RAW),
    ISDIRTY(0x121d, "isdirty", ArgsLayout.RAW),
    COPY_GET(0x121e, "copy-get", ArgsLayout.RAW),
    CHECKSUM(0x121f, "checksum", ArgsLayout.CHECKSUM),
    CMPEXT(0x1220, "cmpext", ArgsLayout.EXTENT),

    WRITE(0x2201, "write", ArgsLayout.EXTENT),
    WRITEFULL(0x2202, "writefull", ArgsLayout.EXTENT),
    TRUNCATE(0x2203, "truncate", ArgsLayout.EXTENT),
    ZERO(0x2204, "zero", ArgsLayout.EXTENT),
    DELETE(0x2205, "delete", ArgsLayout.RAW),
    APPEND(0x2206, "append", ArgsLayout.EXTENT),
    STARTSYNC(0x2207, "startsync", ArgsLayout.RAW),
    SETTRUNC(0x2208, "settrunc", ArgsLayout.EXTENT),
    TRIMTRUNC(0x2209, "trimtrunc", ArgsLayout.EXTENT),
    TMAPUP(0x320a, "tmapup", ArgsLayout.RAW),
    TMAPPUT(0x220b, "tmapput", ArgsLayout.RAW),
    CREATE(0x220d, "create", ArgsLayout.RAW),
    ROLLBACK(0x220e, "rollback", ArgsLayout.SNAP),
    WATCH(0x220f, "watch", ArgsLayout.WATCH),
    OMAPSETVALS(0x2215, "omap-set-vals", ArgsLayout.RAW),
    OMAPSETHEADER(0x2216, "omap-set-header", ArgsLayout.RAW),
    OMAPCLEAR(0x2217, "omap-clear", ArgsLayout.RAW),
    OMAPRMKEYS(0x2218, "omap-rm-keys", ArgsLayout.RAW),
    COPY_FROM(0x221a, "copy-from", ArgsLayout.COPY_FROM),
    UNDIRTY(0x221c, "undirty", ArgsLayout.RAW),
    TMAP2OMAP(0x3222, "tmap2omap", ArgsLayout.RAW),
    SETALLOCHINT(0x2223, "set-alloc-hint", ArgsLayout.ALLOC_HINT),
    CACHE_PIN(0x2224, "cache-pin", ArgsLayout.RAW),
    CACHE_UNPIN(0x2225, "cache-unpin", ArgsLayout.RAW),
    WRITESAME(0x2226, "write-same", ArgsLayout.WRITE_SAME),
    SET_REDIRECT(0x2227, "set-redirect", ArgsLayout.RAW),
    TIER_PROMOTE(0x2229, "tier-promote", ArgsLayout.RAW),
    UNSET_MANIFEST(0x222a, "unset-manifest", ArgsLayout.RAW),
    COPY_FROM2(0x222d, "copy-from2", ArgsLayout.COPY_FROM),
    OMAPRMKEYRANGE(0x222c, "omap-rm-key-range", ArgsLayout.RAW),

    CACHE_FLUSH(0x821f, "cache-flush", ArgsLayout.RAW),
    CACHE_EVICT(0x8220, "cache-evict", ArgsLayout.RAW),
    CACHE_TRY_FLUSH(0x8221, "cache-try-flush", ArgsLayout.RAW),
    SET_CHUNK(0x8228, "set-chunk", ArgsLayout.RAW),
    TIER_FLUSH(0x822b, "tier-flush", ArgsLayout.RAW),
    TIER_EVICT(0x822c, "tier-evict", ArgsLayout.RAW),

    GETXATTR(0x1301, "getxattr", ArgsLayout.XATTR),
    GETXATTRS(0x1302, "getxattrs", ArgsLayout.RAW),
    CMPXATTR(0x1303, "cmpxattr", ArgsLayout.XATTR),
    SETXATTR(0x2301, "setxattr", ArgsLayout.XATTR),
    SETXATTRS(0x2302, "setxattrs", ArgsLayout.XATTR),
    RESETXATTRS(0x2303, "resetxattrs", ArgsLayout.XATTR),
    RMXATTR(0x2304, "rmxattr", ArgsLayout.XATTR),

    CALL(0x1401, "call", ArgsLayout.CALL),

    PGLS(0x1501, "pgls", ArgsLayout.PG_LIST),
    PGLS_FILTER(0x1502, "pgls-filter", ArgsLayout.PG_LIST),
    PG_HITSET_LS(0x1503, "pg-hitset-ls", ArgsLayout.RAW),
    PG_HITSET_GET(0x1504, "pg-hitset-get", ArgsLayout.RAW),
    PGNLS(0x1505, "pgnls", ArgsLayout.PG_LIST),
    PGNLS_FILTER(0x1506, "pgnls-filter", ArgsLayout.PG_LIST),
    SCRUBLS(0x1507, "scrubls", ArgsLayout.RAW);

    /**
     * The forms of arguments, which correspond to the members of ceph_osd_op's union. RAW stands for no arguments or
     * undecoded ones.
     */
    enum ArgsLayout {
        EXTENT,
        XATTR,
        CALL,
        PG_LIST,
        SNAP,
        WATCH,
        NOTIFY,
        ASSERT_VERSION,
        COPY_FROM,
        ALLOC_HINT,
        WRITE_SAME,
        CHECKSUM,
        RAW
    }

    /**
     * The bit of an op code that marks a read. Like the other {@code MODE_*} bits, it also classifies unknown
     * operations.
     */
    public static final int MODE_READ = 0x1000;

    public static final int MODE_WRITE = 0x2000;
    public static final int MODE_CACHE = 0x8000;
    private static final int TYPE_MASK = 0x0f00;
    private static final int TYPE_PG = 0x0500;

    private static final Map<Integer, OsdOpCode> BY_CODE =
            Stream.of(values()).collect(Collectors.toUnmodifiableMap(OsdOpCode::code, Function.identity()));

    private final int code;
    private final String label;
    private final ArgsLayout args;

    OsdOpCode(int code, String label, ArgsLayout args) {
        this.code = code;
        this.label = label;
        this.args = args;
    }

    /** Returns the operation with a code, or null if the code is unknown. */
    public static @Nullable OsdOpCode of(int code) {
        return BY_CODE.get(code);
    }

    public int code() {
        return code;
    }

    ArgsLayout args() {
        return args;
    }

    /**
     * Returns whether the operation reads from the object. False for {@link #CALL}, because the called method's flags
     * decide. Ceph: ceph_osd_op_mode_read.
     */
    public boolean reads() {
        return (code & MODE_READ) != 0 && this != CALL;
    }

    /**
     * Returns whether the operation modifies the object. False for {@link #CALL}, because the called method's flags
     * decide. Ceph: ceph_osd_op_mode_modify.
     */
    public boolean modifies() {
        return (code & MODE_WRITE) != 0;
    }

    /** Returns whether the operation applies to a placement group instead of an object. Ceph: ceph_osd_op_type_pg. */
    public boolean isPg() {
        return (code & TYPE_MASK) == TYPE_PG;
    }

    /** Returns Ceph's name of the operation, such as {@code omap-get-vals}. */
    @Override
    public String toString() {
        return label;
    }
}
