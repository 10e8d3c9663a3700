package io.spirula.mds.request;

import io.spirula.common.message.cephfs.ClientSession;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.types.Errno;
import io.spirula.mds.caps.QuiesceLocks;
import io.spirula.mds.state.ErrnoException;
import io.spirula.mds.state.RetryException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Delays the requests that would change something below a quiesced directory. */
final class QuiesceRequestGate {
    /**
     * The snapshot operations, which may run in a quiesced directory: they are the purpose of a quiesce, and change
     * nothing below it.
     */
    private static final Set<MdsOp> EXEMPT = EnumSet.of(MdsOp.MKSNAP, MdsOp.RMSNAP, MdsOp.RENAMESNAP);

    private QuiesceRequestGate() {}

    /**
     * Checks the directories and inodes at the ends of a request's paths.
     *
     * @throws RetryException if a quiesce lock covers one of them
     * @throws ErrnoException with EAGAIN instead, if the client has asked not to wait
     */
    static void await(MdsRequest request, ResolvedPath target, @Nullable ResolvedPath source) {
        QuiesceLocks locks = request.coherence.caps().quiesceLocks();
        if (locks.isEmpty() || EXEMPT.contains(request.op)) {
            return;
        }
        List<QuiesceLocks.QuiesceLock> found = new ArrayList<>(locks.of(target.parent()));
        found.addAll(locks.of(target.inode()));
        if (source != null) {
            found.addAll(locks.of(source.parent()));
            found.addAll(locks.of(source.inode()));
            found.addAll(locks.within(source.inode()));
        }
        if (!found.isEmpty()) {
            ErrnoException.unless(!request.session.metadata().containsKey(ClientSession.NO_QUIESCE_WAIT), Errno.EAGAIN);
            // The request must not keep readers from their capabilities, or other subtrees from their ranks.
            request.release();
            request.settle();
            request.crossesBorder = false;
            found.getFirst().addWaiter(request);
            throw new RetryException();
        }
    }
}
