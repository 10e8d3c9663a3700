package io.spirula.osd.client;

import io.spirula.common.auth.caps.OsdCaps;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.event.WriteEventObjectNames;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.op.CopyFromSourceObject;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.op.OpAccessScope;
import io.spirula.osd.op.OpInfo;
import io.spirula.osd.op.PgObjectLister;
import io.spirula.osd.pgcore.PgMembership;
import java.util.List;

/**
 * Validates a client request independently of the object's state (caps, blocklist, size limits, full flags), and
 * decides whether it is executed, refused or dropped. Source of the order: PrimaryLogPG::do_op.
 */
record ClientOpValidator(PgMembership pg, OsdServicesForClientOps osd) {
    private static final OsdCaps.RequiredPermissions READ = new OsdCaps.RequiredPermissions(true, false, List.of());
    private static final int OPERATIONS_MAX = 4096;
    private static final int SNAPSHOTS_MAX = 16_384;

    /**
     * Returns whether a write is dropped, so that its client sends it again later. Writes are dropped if the client
     * sent them before it knew that the pool was marked full: they must not overtake the writes that were dropped while
     * the pool was full. Clients themselves observe the map's flags that pause reads and writes. Source:
     * PrimaryLogPG::do_op.
     */
    boolean mustDrop(ClientOp op, OpInfo traits) {
        OsdOp m = op.message();
        if (!traits.writes() && !traits.writeOrdered() || m.hasFlag(OsdOp.FLAG_FULL_TRY)) {
            return false;
        }
        boolean tooOld = !m.hasFlag(OsdOp.FLAG_FULL_FORCE)
                && Integer.compareUnsigned(
                                m.epoch(), pg.members().info().history().lastEpochMarkedFull())
                        < 0;
        if (tooOld) {
            osd.shareMap(op.connection());
        }
        return tooOld;
    }

    /** Returns the errno with which a request is refused, or 0 if it is not. */
    int refusal(ClientOp op, OpInfo traits) {
        OsdOp m = op.message();
        ObjectId id = m.object();
        if (m.hasFlag(OsdOp.FLAG_PARALLELEXEC)
                || !traits.reads()
                        && !traits.writes()
                        && !traits.cache()
                        && traits.needs().calls().isEmpty()) {
            return Errno.EINVAL;
        }
        if (!allowed(op, traits)) {
            return Errno.EPERM;
        }
        if (op.isBlocklisted(osd.map())) {
            return Errno.ESHUTDOWN;
        }
        if (m.ops().size() > (traits.isPgOp() ? 1 : OPERATIONS_MAX)
                || m.snaps().snaps().size() > SNAPSHOTS_MAX) {
            return Errno.EMSGSIZE;
        }
        if (traits.isPgOp()) {
            return 0;
        }
        if (osd.limits().isTooLong(id)) {
            return Errno.ENAMETOOLONG;
        }
        if (id.name().isEmpty()) {
            return Errno.EINVAL;
        }

        if (traits.writes() && id.snap() != ObjectId.HEAD) {
            return Errno.EINVAL;
        }
        if (traits.writes()
                && id.namespace().equals(WriteEventObjectNames.NAMESPACE)
                && !m.ops().stream().allMatch(one -> one.op() == OsdOpCode.DELETE)) {
            return Errno.EPERM; // clients only read events and remove them
        }
        if (traits.writes() && op.inputBytes() > osd.limits().maxWriteBytes()) {
            return Errno.EMSGSIZE;
        }
        boolean ofClones = id.snap() == ObjectId.SNAPDIR;
        for (ObjectOp one : m.ops()) {
            if ((one.op() == OsdOpCode.LIST_SNAPS) != ofClones) {
                return Errno.EINVAL;
            }
        }
        return 0;
    }

    /**
     * Returns whether the client's caps cover all objects that the request accesses, including copy sources and listed
     * namespaces. Ceph: PG::op_has_sufficient_caps.
     */
    private boolean allowed(ClientOp op, OpInfo traits) {
        OsdCaps caps = osd.capsOf(op.connection());
        if (caps.allowsAll()) {
            return true;
        }
        ObjectId id = op.message().object();
        long pool = pg.id().pg().pool();
        for (ObjectOp one : op.message().ops()) {
            OsdOpCode code = one.op(); // An unknown operation is not executed.
            boolean allowed = code == null
                    || switch (OpAccessScope.of(code)) {
                        case OBJECT -> true;
                        case COPY_SOURCE -> allowsSource(caps, one);
                        case NAMESPACE -> allows(caps, pool, id.namespace(), Bytes.EMPTY, READ);
                        case POOL -> allows(caps, pool, PgObjectLister.ALL_NAMESPACES, Bytes.EMPTY, READ);
                    };
            if (!allowed) {
                return false;
            }
        }
        return allows(caps, pool, id.namespace(), id.effectiveKey(), traits.needs());
    }

    private boolean allowsSource(OsdCaps caps, ObjectOp copy) {
        try {
            CopyFromSourceObject source = CopyFromSourceObject.decode(new Decoder(copy.input()));
            return allows(caps, source.locator().pool(), source.locator().namespace(), source.effectiveKey(), READ);
        } catch (MalformedInput e) {
            return false;
        }
    }

    /**
     * Returns whether the caps grant the required access to an object, or to a whole namespace.
     *
     * @param key an object's locator key or name; empty for all objects, which no grant with a prefix covers
     */
    private boolean allows(OsdCaps caps, long poolId, Bytes namespace, Bytes key, OsdCaps.RequiredPermissions needs) {
        String name = osd.map().poolName(poolId);
        PgPool pool = osd.map().pool(poolId);
        return name != null
                && pool != null
                && caps.allows(
                        new OsdCaps.TargetObject(name, namespace.utf8(), pool.applications(), key.utf8()), needs);
    }
}
