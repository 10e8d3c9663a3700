package io.spirula.osd.scrub;

import io.spirula.osd.backend.PgWriteReplicator;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.op.ObjectContextCache;
import io.spirula.osd.op.OpExecution;
import io.spirula.osd.peering.PgPeeringView;
import io.spirula.osd.pgcore.PgTasks;
import java.util.List;

/**
 * Stores the digests that a scrub has computed in the infos of the objects, so that later scrubs can check the data
 * against them. The PG writes them without a client. Source: the last part of PrimaryLogPG::scrub_snapshot_metadata.
 */
record ScrubDigestWriter(PgPeeringView members, ObjectContextCache contexts, PgTasks tasks, PgWriteReplicator writes) {
    /**
     * Starts to store digests. Clients' later writes to the objects wait. {@code done} runs when all digests are
     * durable, but not if the interval ends before.
     */
    void note(List<ScrubFindings.DigestUpdate> all, Runnable done) {
        if (all.isEmpty()) {
            done.run();
            return;
        }
        int[] left = {all.size()};
        Runnable written = () -> {
            if (--left[0] == 0) {
                done.run();
            }
        };
        for (ScrubFindings.DigestUpdate one : all) {
            ObjectContext context = contexts.load(one.object());
            tasks.whenLocked(context, () -> write(context, one, written));
        }
    }

    private void write(ObjectContext context, ScrubFindings.DigestUpdate digests, Runnable done) {
        if (context.exists() && !members.isDegraded(context.id())) {
            OpExecution execution = writes.begin(context);
            execution.noteDigests(digests.data(), digests.omap());
            if (execution.isApplicable()) { // otherwise the next scrub reports the object
                writes.submit(execution, done);
                return;
            }
        }
        context.release();
        done.run();
    }
}
