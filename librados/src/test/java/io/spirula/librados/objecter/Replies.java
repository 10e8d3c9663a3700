package io.spirula.librados.objecter;

import io.spirula.common.message.op.ObjectOpResult;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.message.op.RequestRedirect;
import io.spirula.common.types.EVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An OSD's answers to what a client has sent. */
final class Replies {
    private Replies() {}

    static OsdOpReply to(OsdOp op, int result, List<ObjectOpResult> results, @Nullable RequestRedirect redirect) {
        return new OsdOpReply(
                op.tid(),
                op.object().name(),
                op.pg().pg(),
                op.flags(),
                result,
                EVersion.ZERO,
                op.epoch(),
                results,
                op.retryAttempt(),
                EVersion.ZERO,
                1,
                redirect);
    }
}
