package io.spirula.mds.request;

import io.spirula.common.env.Reactor;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.types.Errno;
import io.spirula.mds.hook.FsEvent;
import io.spirula.mds.hook.FsHook;
import io.spirula.mds.state.ErrnoException;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.RetryException;
import io.spirula.mds.state.SubtreeMap;
import io.spirula.mds.store.Journal;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the {@link FsHook} plugins that a directory tree has enabled: before a change, which they may veto, and after
 * its commit. Also records changes in the {@link FsEventLog}.
 */
public final class FsChangeHookInvoker {
    static final String HOOKS = "ceph.dir.hooks";
    static final String EVENTS = "ceph.dir.events";

    private static final Logger LOG = LoggerFactory.getLogger(FsChangeHookInvoker.class);
    private static final CallerCredentials UNKNOWN = new CallerCredentials(-1, -1, List.of());
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final SubtreeMap subtrees;
    private final Journal journal;
    private final Reactor reactor;
    private final FsEventLog events;
    private final Map<String, FsHook> installed = new HashMap<>();

    public FsChangeHookInvoker(
            SubtreeMap subtrees, Journal journal, Reactor reactor, FsEventLog events, List<FsHook> hooks) {
        this.subtrees = subtrees;
        this.journal = journal;
        this.reactor = reactor;
        this.events = events;
        hooks.forEach(hook -> installed.put(hook.name(), hook));
    }

    boolean areInstalled(String names) {
        return installed.keySet().containsAll(split(names));
    }

    private static List<String> split(String names) {
        return Stream.of(names.split("[, ]+")).filter(name -> !name.isEmpty()).toList();
    }

    /**
     * Asks the {@link FsHook} plugins of the affected directories to approve a change, and records the change in the
     * event log if that is enabled. If this method returns normally, the caller must make the change immediately.
     *
     * @throws RetryException if a hook has yet to answer
     * @throws ErrnoException if a hook refuses the change or is not installed
     */
    void announce(MdsRequest request, ResolvedPath target, @Nullable ResolvedPath source) {
        String names = policy(target, HOOKS) + "," + policy(source, HOOKS);
        boolean logged = (policy(target, EVENTS) + policy(source, EVENTS)).contains("1");
        if (!logged && split(names).isEmpty()) {
            return;
        }
        ErrnoException.unless(request.isReplay() || areInstalled(names), Errno.EIO);
        List<FsHook> hooks = named(names);
        FsEvent change =
                describe(request.session, request.message.caller(), String.valueOf(request.op), target, source);
        for (FsHook hook : request.isReplay() ? List.<FsHook>of() : hooks) {
            Integer errno = request.verdicts.get(hook.name());
            if (errno == null) {
                ask(hook, change, request);
                throw new RetryException();
            }
            ErrnoException.unless(errno == 0, errno);
        }
        report(change, logged, hooks);
    }

    /**
     * Reports that a client has written to a file, as its cap flush shows, to the {@link FsHook} plugins and the
     * {@link FsEventLog}. Plugins cannot veto a write.
     */
    public void written(MdsSession session, Inode file) {
        ResolvedPath target = ResolvedPath.of(file);
        if (mayApply(target)) {
            // Another rank gets such a flush only as a repetition, and must not write to the log.
            report(
                    describe(session, UNKNOWN, "write", target, null),
                    subtrees.self == 0 && policy(target, EVENTS).contains("1"),
                    named(policy(target, HOOKS)));
        }
    }

    private List<FsHook> named(String names) {
        return split(names).stream()
                .distinct()
                .map(installed::get)
                .filter(Objects::nonNull)
                .toList();
    }

    private FsEvent describe(
            MdsSession session,
            CallerCredentials caller,
            String operation,
            ResolvedPath target,
            @Nullable ResolvedPath source) {
        return new FsEvent(
                0,
                reactor.clock().now(),
                operation,
                Inode.shortened(target.path()),
                source == null ? "" : Inode.shortened(source.path()),
                session.metadata().getOrDefault(MdsSession.ENTITY, ""),
                Integer.toUnsignedLong(caller.uid()),
                Integer.toUnsignedLong(caller.gid()));
    }

    private void report(FsEvent change, boolean logged, List<FsHook> hooks) {
        FsEvent event = logged ? events.append(change) : change;
        journal.whenDurable(journal.openBatch(), () -> hooks.forEach(hook -> tell(hook, event)));
    }

    /**
     * Returns whether changes of an inode are reported: whether a directory above it enables {@link FsHook} plugins
     * ({@code ceph.dir.hooks}) or the event log ({@code ceph.dir.events}).
     */
    public static boolean watch(Inode inode) {
        ResolvedPath target = ResolvedPath.of(inode);
        return mayApply(target)
                && !split(policy(target, HOOKS) + policy(target, EVENTS)).isEmpty();
    }

    /**
     * Returns whether an inode lies below a directory with {@code ceph.dir.events}. Such inodes stay on rank 0, so that
     * all events have one order.
     */
    public static boolean keepsEvents(Inode inode) {
        return Inode.nearest(inode, at -> at.attributes().policies().containsKey(EVENTS)) != null;
    }

    /**
     * A quick check for the usual case that no {@link FsHook} and no event log applies to a path. Returns false if no
     * directory above the path has any policy xattr, such as {@code ceph.dir.hooks}.
     */
    static boolean mayApply(@Nullable ResolvedPath target) {
        return target != null
                && Inode.nearest(
                                target.nearest(),
                                at -> !at.attributes().policies().isEmpty())
                        != null;
    }

    /**
     * Returns the values that the xattr {@code name}, such as {@code ceph.dir.hooks}, has in all directories above a
     * path, joined by commas.
     */
    private static String policy(@Nullable ResolvedPath target, String name) {
        StringJoiner values = new StringJoiner(",");
        for (Inode at = target == null ? null : target.nearest(); at != null; at = at.parent()) {
            values.add(at.attributes().policies().getOrDefault(name, ""));
        }
        return values.toString();
    }

    private void ask(FsHook hook, FsEvent change, MdsRequest request) {
        IntConsumer answer = errno -> reactor.execute(() -> {
            if (request.verdicts.putIfAbsent(hook.name(), errno < 0 ? Errno.EIO : errno) == null) {
                request.run();
            }
        });
        reactor.schedule(TIMEOUT, () -> answer.accept(Errno.ETIMEDOUT));
        try {
            hook.before(change, answer);
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
            LOG.warn("the hook {} has failed", hook.name(), e);
            answer.accept(Errno.EIO);
        }
    }

    private static void tell(FsHook hook, FsEvent event) {
        try {
            hook.committed(event);
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
            LOG.warn("the hook {} has failed", hook.name(), e);
        }
    }
}
