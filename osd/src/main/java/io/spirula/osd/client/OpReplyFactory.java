package io.spirula.osd.client;

import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpResult;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.Errno;
import io.spirula.osd.op.OpExecution.OpResult;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pglog.PgLog;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the replies to client requests, with the same versions and flags as Ceph. Source: Ceph's
 * messages/MOSDOpReply.h.
 */
final class OpReplyFactory {
    private static final int DONE = OsdOp.FLAG_ACK | OsdOp.FLAG_ONDISK;
    private static final int KINDS_OF_DONE = DONE | OsdOp.FLAG_ONNVRAM;

    private OpReplyFactory() {}

    /** Returns the reply to a request that was not executed. */
    static OsdOpReply error(ClientOp op, int errno, int epoch) {
        return build(op, -errno, epoch, List.of(), EVersion.ZERO, EVersion.ZERO, 0);
    }

    /**
     * Returns the ENOENT reply for an object that does not exist. It carries the PG's last user version, which is a
     * lower bound for the version that the object gets if it is created. Ceph: set_enoent_reply_versions.
     */
    static OsdOpReply absent(ClientOp op, PgMembership pg, List<OpResult> outcomes) {
        return build(op, -Errno.ENOENT, pg.epoch(), outcomes, EVersion.ZERO, pg.lastUpdate(), pg.lastUserVersion());
    }

    static OsdOpReply read(ClientOp op, int result, int epoch, List<OpResult> outcomes, long userVersion) {
        return written(op, result, epoch, outcomes, EVersion.ZERO, userVersion);
    }

    static OsdOpReply written(
            ClientOp op, int result, int epoch, List<OpResult> outcomes, EVersion version, long userVersion) {
        EVersion bad = userVersion == 0 ? version : new EVersion(version.epoch(), userVersion);
        return build(op, result, epoch, outcomes, version, bad, userVersion);
    }

    /** Returns the reply to a duplicate write, from the result that the PG log recorded for the original. */
    static OsdOpReply repeated(ClientOp op, int epoch, PgLog.LoggedResult first) {
        List<OpResult> outcomes = first.opReturns().stream()
                .map(r -> new OpResult(r.result(), r.output()))
                .toList();
        return written(op, first.returnCode(), epoch, outcomes, first.version(), first.userVersion());
    }

    private static OsdOpReply build(
            ClientOp op,
            int result,
            int epoch,
            List<OpResult> outcomes,
            EVersion replay,
            EVersion badReplay,
            long userVersion) {
        OsdOp request = op.message();
        List<ObjectOp> ops = request.ops();
        List<ObjectOpResult> results = new ArrayList<>(ops.size());
        for (int i = 0; i < ops.size(); i++) {
            OpResult outcome = i < outcomes.size() ? outcomes.get(i) : OpResult.NOT_RUN;
            results.add(ObjectOpResult.of(ops.get(i), outcome.code(), outcome.output()));
        }
        return new OsdOpReply(
                request.tid(),
                request.object().name(),
                request.pg().pg(),
                (request.flags() & ~KINDS_OF_DONE) | DONE,
                result,
                badReplay,
                epoch,
                results,
                request.retryAttempt(),
                replay,
                userVersion,
                null);
    }
}
