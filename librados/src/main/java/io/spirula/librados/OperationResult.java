package io.spirula.librados;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.op.ObjectOpResult;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.types.Errno;

/** The results of a compound operation's steps. */
public final class OperationResult {
    private final OsdOpReply reply;

    OperationResult(OsdOpReply reply) {
        this.reply = reply;
    }

    /**
     * Returns a step's result.
     *
     * @throws RadosException if the step failed; some steps can fail although the operation as a whole succeeds
     */
    public <T> T get(Step<T> step) {
        if (step.index >= reply.ops().size()) {
            throw new RadosException(Errno.EIO, "the OSD's reply has fewer results than the operation has steps");
        }
        ObjectOpResult result = reply.ops().get(step.index);
        if (result.result() < 0) {
            throw new RadosException(-result.result(), "step " + step.index);
        }
        try {
            return step.decode.apply(result.output());
        } catch (MalformedInput e) {
            throw new RadosException(Errno.EIO, "cannot decode the OSD's reply: " + e.getMessage(), e);
        }
    }

    /** Returns a step's return code: 0, a count, or a negative errno. */
    public int code(Step<?> step) {
        return reply.ops().get(step.index).result();
    }

    /** Returns the object's version after the operation, as clients see it. */
    public long version() {
        return reply.userVersion();
    }
}
