package io.spirula.osd.client;

import io.spirula.common.types.ObjectId;
import io.spirula.osd.backend.PgBackend;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.op.OpExecution;
import io.spirula.osd.pgcore.SpaceRequirement;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to execute a request on an object. It runs the {@link ClientOpStages} in order, and checks the
 * {@link ClientOpPreconditions} at the start and after every wait. Only this class takes and releases the object's lock
 * for a request.
 */
final class ClientOpDriver {
    /** A stage or a precondition. */
    interface Step {
        Outcome run(ClientOpDriver attempt);
    }

    enum Outcome {
        /** The next step runs at once. */
        CONTINUE,
        /** The step calls {@link #resume}, perhaps before it returns. The next stage follows. */
        WAIT,
        /** Like {@link #WAIT}, but the same stage runs again. */
        WAIT_AND_REPEAT,
        /** The write is in the PG's log, and keeps the lock until {@link #answered}. */
        SUBMITTED,
        /** The request has been answered or dropped, or begins a new attempt later. The lock is released. */
        END
    }

    final ClientOp op;
    final ObjectId object;

    /** The execution of the request's operations, once it has begun. */
    @Nullable
    OpExecution execution;

    PgBackend.OldDataForOverwrite prepared = PgBackend.OldDataForOverwrite.NONE;
    SpaceRequirement need = SpaceRequirement.NONE;

    /** The errno from the hooks or from the read of old shards, or 0. The stage that follows handles it. */
    int errno;

    private final List<Step> preconditions;
    private final List<Step> stages;
    private int stage;
    private @Nullable ObjectContext locked;
    private boolean isRunning;
    private boolean isResumed;

    ClientOpDriver(ClientOp op, ObjectId object, List<Step> preconditions, List<Step> stages) {
        this.op = op;
        this.object = object;
        this.preconditions = preconditions;
        this.stages = stages;
    }

    /** Begins the attempt, or ends a wait. */
    void resume() {
        isResumed = true;
        if (isRunning) {
            return;
        }
        isRunning = true;
        Outcome outcome;
        do {
            isResumed = false;
            outcome = advance();
        } while (isResumed);
        isRunning = false;
        if (locked != null) {
            settle(locked, outcome);
        }
    }

    void resumeWith(int result) {
        errno = result;
        resume();
    }

    private Outcome advance() {
        Outcome outcome = Outcome.CONTINUE;
        for (int i = 0; outcome == Outcome.CONTINUE && i < preconditions.size(); i++) {
            outcome = preconditions.get(i).run(this);
        }
        while (outcome == Outcome.CONTINUE) {
            outcome = stages.get(stage).run(this);
            stage += outcome == Outcome.WAIT_AND_REPEAT ? 0 : 1;
        }
        return outcome;
    }

    /** Releases the lock of an attempt that has ended, and keeps later requests behind a write that waits. */
    private void settle(ObjectContext lock, Outcome outcome) {
        if (outcome == Outcome.END) {
            lock.release();
        }
        if (outcome == Outcome.END || outcome == Outcome.SUBMITTED) {
            lock.open(this);
        } else if (op.traits().writeOrdered()) {
            lock.close(this); // Writes share the lock, so later ones would overtake this one.
        }
    }

    /** Takes the object's lock, which excludes other writes if the request {@code reads}. */
    Outcome lock(ObjectContext context, boolean reads) {
        Runnable granted = () -> {
            locked = context;
            resume();
        };
        if (context.acquire(reads, op.traits().writeOrdered(), op.sequence, granted)) {
            locked = context;
            return Outcome.CONTINUE;
        }
        op.reached(ClientOp.Stage.DELAYED, "waiting for rw locks");
        return Outcome.WAIT;
    }

    /** Ends a {@linkplain Outcome#SUBMITTED submitted} write. */
    void answered() {
        context().release();
    }

    boolean hasLock() {
        return locked != null;
    }

    ObjectContext context() {
        return Objects.requireNonNull(locked, "the object is not locked yet");
    }

    OpExecution execution() {
        return Objects.requireNonNull(execution, "not executed yet");
    }

    /** Returns whether the execution has changes to commit. */
    boolean hasChanges() {
        return execution != null && op.traits().writes() && execution.isModified();
    }

    /** Returns whether the request has yet to read or to change its object. */
    boolean needsObject() {
        return execution == null || hasChanges();
    }
}
