package io.spirula.osd.op;

import io.spirula.common.message.op.CopyFromSourceObject;
import io.spirula.common.message.op.OsdOpCode;

/**
 * The objects that an operation accesses. The client needs capabilities for all of them. An operation writes to the
 * request's object only, and its code says whether it does.
 */
public enum OpAccessScope {
    /** The op accesses only the request's object and its clones. */
    OBJECT,
    /** The op accesses the request's object, and reads a {@link CopyFromSourceObject}. */
    COPY_SOURCE,
    /** The op reads all of the PG's objects in the request's namespace, as a listing does. */
    NAMESPACE,
    /** The op reads the PG's objects in all namespaces. */
    POOL;

    /** Returns an operation's scope. The switch has no default, so that a new operation must declare its scope. */
    public static OpAccessScope of(OsdOpCode code) {
        return switch (code) {
            case COPY_FROM, COPY_FROM2 -> COPY_SOURCE;
            case PGLS, PGLS_FILTER, PGNLS, PGNLS_FILTER -> NAMESPACE;
            case SCRUBLS, PG_HITSET_LS, PG_HITSET_GET -> POOL;
            case SET_REDIRECT, SET_CHUNK -> OBJECT; // They name a second object, but fail without accessing it.
            case READ,
                    STAT,
                    MAPEXT,
                    MASKTRUNC,
                    SPARSE_READ,
                    NOTIFY,
                    NOTIFY_ACK,
                    ASSERT_VER,
                    LIST_WATCHERS,
                    LIST_SNAPS,
                    SYNC_READ,
                    TMAPGET,
                    OMAPGETKEYS,
                    OMAPGETVALS,
                    OMAPGETHEADER,
                    OMAPGETVALSBYKEYS,
                    OMAP_CMP,
                    ISDIRTY,
                    COPY_GET,
                    CHECKSUM,
                    CMPEXT,
                    WRITE,
                    WRITEFULL,
                    TRUNCATE,
                    ZERO,
                    DELETE,
                    APPEND,
                    STARTSYNC,
                    SETTRUNC,
                    TRIMTRUNC,
                    TMAPUP,
                    TMAPPUT,
                    CREATE,
                    ROLLBACK,
                    WATCH,
                    OMAPSETVALS,
                    OMAPSETHEADER,
                    OMAPCLEAR,
                    OMAPRMKEYS,
                    UNDIRTY,
                    TMAP2OMAP,
                    SETALLOCHINT,
                    CACHE_PIN,
                    CACHE_UNPIN,
                    WRITESAME,
                    TIER_PROMOTE,
                    UNSET_MANIFEST,
                    OMAPRMKEYRANGE,
                    CACHE_FLUSH,
                    CACHE_EVICT,
                    CACHE_TRY_FLUSH,
                    TIER_FLUSH,
                    TIER_EVICT,
                    GETXATTR,
                    GETXATTRS,
                    CMPXATTR,
                    SETXATTR,
                    SETXATTRS,
                    RESETXATTRS,
                    RMXATTR,
                    CALL -> OBJECT;
        };
    }
}
