package io.spirula.librados;

import io.spirula.common.message.op.OsdOp;

/**
 * Chooses the OSD that gets a read in a replicated pool. A replica answers only if its copy is current, and otherwise
 * the client asks the primary. So a read sees all writes that were acknowledged before it began. Unlike a read from the
 * primary, it may overtake this client's own writes that are still in flight.
 *
 * @see IoCtx#withReadPolicy
 */
public enum ReadPolicy {
    /** Reads from the PG's primary. This is the default. */
    PRIMARY(0),
    /** Spreads the reads over all OSDs of the PG. Ceph: LIBRADOS_OPERATION_BALANCE_READS. */
    BALANCE(OsdOp.FLAG_BALANCE_READS),
    /**
     * Reads from the OSD that is nearest in the CRUSH hierarchy to the option {@code crush_location}, or to this host.
     * Ceph: LIBRADOS_OPERATION_LOCALIZE_READS.
     */
    LOCALIZE(OsdOp.FLAG_LOCALIZE_READS);

    final int flag;

    ReadPolicy(int flag) {
        this.flag = flag;
    }
}
