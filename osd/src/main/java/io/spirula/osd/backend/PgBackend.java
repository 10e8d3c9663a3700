package io.spirula.osd.backend;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.pg.OsdRepOp;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.op.LogEntryWithChanges;
import io.spirula.osd.op.OpExecution;
import io.spirula.osd.pglog.PgFastInfo;
import io.spirula.osd.store.ObjectStore;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the objects of a placement group on all its OSDs. Callers do not know whether each OSD has a copy,
 * or a shard of an erasure code; {@link io.spirula.osd.layout.RedundancyScheme} describes the relation between the
 * OSDs' data. Ceph: PGBackend.
 */
public interface PgBackend {

    /**
     * Prepares the backend for a new peering interval in which this OSD is the primary. Called after the
     * {@link InFlightWriteQueue} has been started.
     */
    default void start() {}

    /** Drops all operations in flight, because the peering interval has ended. */
    default void stop() {}

    /** The result of {@link #prepare}: the old data that a partial overwrite of an object depends on. */
    interface OldDataForOverwrite {
        /** A write that needs no old data, such as one that changes attributes only. */
        OldDataForOverwrite NONE = new OldDataForOverwrite() {};
    }

    /**
     * Returns whether a write to an object's data needs {@link #prepare} before {@link #submit}, as in erasure-coded
     * pools.
     */
    default boolean preparesWrites() {
        return false;
    }

    /**
     * Reads the old data that {@link #submit} needs for a write to an object's data. The caller must hold the object's
     * lock until it submits the write. Calls neither callback after the interval has ended.
     *
     * @param write the executed operations, which are not sealed yet
     * @param ready gets the result, before this method returns if nothing has to be read
     * @param failed gets the errno instead
     */
    default void prepare(OpExecution write, Consumer<OldDataForOverwrite> ready, IntConsumer failed) {
        ready.accept(OldDataForOverwrite.NONE);
    }

    /**
     * Makes a write durable on all OSDs of the PG. An erasure-coded backend also records how to roll the write back, in
     * case it does not reach enough shards.
     *
     * @param steps at least one
     * @param prepared the result of {@link #prepare}
     * @param info the PG's info after the write
     * @param trimTo the version up to which all OSDs of the PG may trim their logs
     * @param durable runs once the write and all earlier ones are on the disk of every shard that they do not skip
     */
    void submit(
            List<LogEntryWithChanges> steps,
            OldDataForOverwrite prepared,
            PgFastInfo info,
            EVersion trimTo,
            Runnable durable);

    /**
     * Reads from an object as {@link ObjectStore#read} does, whichever OSDs have its data.
     *
     * @param info the object's version and size
     */
    void read(ObjectId object, ObjectInfo.VersionAndSize info, long offset, long length, ObjectStore.ReadCallback done);

    /** Returns the reader of the PG's erasure-coded shards, or null in a replicated pool. */
    default @Nullable ShardReader shards() {
        return null;
    }

    /**
     * Sends each shard the log entries of the partial writes that have skipped it. The shard applies them before any
     * later message.
     */
    default void sendSkipped() {}

    /**
     * On a replica: applies a primary's write, and replies once it is durable.
     *
     * @throws MalformedInput if the write cannot be decoded
     */
    void replicate(OsdRepOp message, int epoch);

    /** On a replica: notes that all OSDs of the PG have the writes up to a version on disk. */
    default void settled(EVersion durable) {}
}
