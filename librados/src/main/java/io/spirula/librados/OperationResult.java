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
     * {@return a step's result}
     *
     * @param <T> the type of the step's result
     * @param step the handle that the operation returned for the step
     * @throws RadosException if the step failed; some steps can fail although the operation as a whole succeeds
     */
    public <T> T get(Step<T> step) {
        if (step.index >= reply.ops().size()) {
            throw RadosException.of(Errno.EIO, "the OSD's reply has fewer results than the operation has steps");
        }
        ObjectOpResult result = reply.ops().get(step.index);
        if (result.result() < 0) {
            throw RadosException.of(-result.result(), "step " + step.index);
        }
        try {
            return step.decode.apply(result.output());
        } catch (MalformedInput e) {
            throw RadosException.of(Errno.EIO, "cannot decode the OSD's reply: " + e.getMessage(), e);
        }
    }

    /**
     * {@return a step's return code: 0, a count, or a negative errno}
     *
     * @param step the handle that the operation returned for the step
     */
    public int code(Step<?> step) {
        return reply.ops().get(step.index).result();
    }

    /** {@return the object's version after the operation, as clients see it} Ceph: rados_get_last_version. */
    public long version() {
        return reply.userVersion();
    }
}
