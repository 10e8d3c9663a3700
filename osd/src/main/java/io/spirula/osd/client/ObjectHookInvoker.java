package io.spirula.osd.client;

import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.env.Reactor;
import io.spirula.common.event.ObjectEvent;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.hook.ObjectHook;
import io.spirula.osd.hook.PoolHookSettings;
import io.spirula.osd.hook.ProposedWrite;
import io.spirula.osd.pgcore.PgMembership;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Invokes a pool's {@link ObjectHook}s before and after client writes. A hook that throws or times out fails only the
 * write concerned.
 */
record ObjectHookInvoker(PgMembership pg, OsdServicesForClientOps osd) {
    private static final Logger LOG = LoggerFactory.getLogger(ObjectHookInvoker.class);

    /**
     * Asks all {@link ObjectHook} plugins of the pool to approve a write. {@code decided} gets 0 if all allow it, or
     * the errno of the first refusal. It runs on the reactor, possibly before this method returns.
     */
    void ask(ClientOp op, PoolHookSettings pool, IntConsumer decided) {
        if (!pool.complete()) {
            decided.accept(Errno.EOPNOTSUPP);
            return;
        }
        op.message().ops().forEach(one -> PooledBuffer.keep(one.input())); // a hook may keep the write
        ObjectId object = op.message().object();
        String poolName = osd.map().poolName(pg.id().pg().pool());
        ProposedWrite write = new ProposedWrite(
                poolName == null ? "" : poolName, // the pool has just been deleted
                object.namespace(),
                object.key(),
                object.name(),
                op.user(),
                op.message().ops());
        new PendingWriteApproval(write, decided).ask(pool);
    }

    /**
     * Notifies the pool's {@link ObjectHook} plugins that a write has committed. Their exceptions are logged and
     * ignored.
     */
    void committed(PoolHookSettings pool, ObjectEvent event) {
        for (ObjectHook hook : pool.hooks()) {
            try {
                hook.committed(event);
            } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
                warn("the hook " + hook.name() + " failed after a write to " + event.object(), e);
            }
        }
    }

    private void warn(String line, @Nullable Throwable cause) {
        osd.logLimit().log(pg.id().pg().pool(), text -> LOG.warn(text, cause), () -> line);
    }

    /**
     * Collects the answers of a pool's {@link ObjectHook} plugins, each of which allows or refuses one write, with a
     * timeout. Accessed only on the reactor thread.
     */
    private final class PendingWriteApproval {
        private final ProposedWrite write;
        private final IntConsumer decided;
        private final Set<ObjectHook> awaited = new HashSet<>();
        private Reactor.@Nullable Timer deadline;
        private boolean made;

        PendingWriteApproval(ProposedWrite write, IntConsumer decided) {
            this.write = write;
            this.decided = decided;
        }

        void ask(PoolHookSettings pool) {
            awaited.addAll(pool.hooks());
            deadline = osd.reactor().schedule(pool.timeout(), this::expire);
            for (ObjectHook hook : pool.hooks()) {
                try {
                    hook.before(write, answerOf(hook));
                } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
                    warn("the hook " + hook.name() + " failed before a write to " + write.object(), e);
                    make(Errno.EIO);
                }
            }
        }

        /** Returns the callback through which a plugin allows or refuses the write. Any thread may call it. */
        private ObjectHook.VerdictCallback answerOf(ObjectHook hook) {
            return new ObjectHook.VerdictCallback() {
                @Override
                public void allow() {
                    answer(0);
                }

                @Override
                public void refuse(int errno) {
                    answer(errno > 0 ? errno : Errno.EPERM);
                }

                private void answer(int errno) {
                    if (osd.reactor().isCurrent()) {
                        answered(hook, errno);
                    } else {
                        osd.reactor().execute(() -> answered(hook, errno));
                    }
                }
            };
        }

        private void expire() {
            warn(
                    "no answer about a write to " + write.object() + " from "
                            + awaited.stream().map(ObjectHook::name).sorted().toList(),
                    null);
            make(Errno.ETIMEDOUT);
        }

        void answered(ObjectHook hook, int errno) {
            boolean isFirst = awaited.remove(hook);
            if (isFirst && errno != 0) {
                make(errno);
            } else if (awaited.isEmpty()) {
                make(0);
            }
        }

        private void make(int errno) {
            if (!made) {
                made = true;
                if (deadline != null) {
                    deadline.cancel();
                }
                decided.accept(errno);
            }
        }
    }
}
