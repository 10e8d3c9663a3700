package io.spirula.osd.pgcore;

import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.op.ObjectStatSumDelta;
import io.spirula.osd.peering.PeeringEvent;

/** Receives the events of one part of a PG that concern its other parts. */
public interface PgListener {
    void handle(PeeringEvent event);

    /** Notes that the PG's state or statistics should be reported soon. */
    void stateChanged();

    /** On the primary: notes that a comparison, such as a scrub, has found the same objects on other members. */
    void copiesCompared();

    /** On the primary: notes that a scrub has found the same objects on all members. */
    void scrubbedClean();

    /** On the primary: notes that a write to an object is being submitted. */
    void writing(ObjectId object);

    /** On the primary: marks a peer's damaged copy of an object as missing, so that recovery replaces it. */
    void reportDamagedCopy(PgShard member, ObjectId object);

    /** On the primary: marks a member's copy of an object as missing, because others have the newer {@code current}. */
    void reportStaleCopy(PgShard member, ObjectId object, EVersion current);

    /** Notes an object's change in statistics, when an operation has read the object or is about to change it. */
    void changing(ObjectId object, ObjectStatSumDelta delta);

    /** Checks that the metadata which was read from the store for an object is not stale, then runs {@code done}. */
    void checkLoaded(ObjectContext loaded, Runnable done);
}
