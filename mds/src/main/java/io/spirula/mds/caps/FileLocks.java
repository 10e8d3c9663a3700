package io.spirula.mds.caps;

import io.spirula.common.invariant.Invariant;
import io.spirula.common.message.cephfs.FileLock;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.mds.state.CephxKeyResourceUsage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The fcntl and flock locks of all files. They are not stored: clients report theirs to the next daemon. */
public final class FileLocks {
    /**
     * The result of a blocked lock request whose file has been exported to another rank. The request is then retried.
     */
    public static final int MOVED = -1;

    private static final int EDEADLK = 35;
    private static final int ENOLCK = 37;
    private static final int MAX_PER_FILE = 10_000;
    private static final int MAX_CHAIN = 16;
    private static final int MAX_COMPARISONS = 4_000_000;

    /**
     * The number of times that a blocked lock request is retried after one change of the file's locks, before it fails
     * with ENOLCK.
     */
    private static final int MAX_ATTEMPTS = 4;

    /** A lock on a file. */
    public record FileLockOnInode(long ino, int rule, FileLock lock) {}

    private record LockTableKey(long ino, int rule) {}

    private record Waiter(LockTableKey key, FileLock lock, IntConsumer answer) {}

    /** The last attempt to grant a blocked lock request, with the lock that conflicted with it. */
    private record BlockedLockAttempt(Waiter waiter, int number, FileLock obstacle) {
        boolean mayPassAfter(FileLock shared) {
            return waiter.lock.type() == FileLock.SHARED
                    && FileLockTable.sameOwner(obstacle, shared)
                    && FileLockTable.overlap(waiter.lock, shared);
        }
    }

    private final Map<LockTableKey, FileLockTable> tables = new LinkedHashMap<>();
    private final Set<Waiter> waiters = new LinkedHashSet<>();
    private final Map<LockTableKey, Set<Waiter>> waitersByFile = new HashMap<>();
    private final Map<Long, ClientLockCount> usageByClient = new HashMap<>();
    private final long perKey;
    private final LongFunction<CephxKeyResourceUsage> accountOf;

    /**
     * The number of file locks that a client holds, with the resource usage of its cephx key, against whose limit the
     * locks count.
     */
    private static final class ClientLockCount {
        final CephxKeyResourceUsage account;
        int locks;

        ClientLockCount(CephxKeyResourceUsage account) {
            this.account = account;
        }
    }

    /**
     * Creates an empty lock table.
     *
     * @param accountOf returns the account of a client that has a session
     */
    public FileLocks(long perKey, LongFunction<CephxKeyResourceUsage> accountOf) {
        this.perKey = perKey;
        this.accountOf = accountOf;
    }

    /** Returns whether a client's cephx key is still below its limit of file locks. */
    public boolean isBelowLimit(long client) {
        return usage(client).account.lockCount() < perKey;
    }

    private ClientLockCount usage(long client) {
        return usageByClient.computeIfAbsent(client, id -> new ClientLockCount(accountOf.apply(id)));
    }

    private void count(long client, int added) {
        ClientLockCount usage = usage(client);
        usage.locks += added;
        usage.account.addLocks(added);
    }

    /** Returns a lock of another owner that conflicts with {@code wanted}, or null. */
    public @Nullable FileLock conflict(long ino, int rule, FileLock wanted) {
        FileLockTable table = tables.get(new LockTableKey(ino, rule));
        return table == null || wanted.type() == FileLock.UNLOCK ? null : table.conflict(wanted);
    }

    /**
     * Locks or unlocks a byte range. {@code answer} gets 0 or an errno, immediately or, for a blocking request, when
     * the lock is free.
     */
    public void set(long ino, int rule, FileLock lock, boolean blocks, IntConsumer answer) {
        LockTableKey key = new LockTableKey(ino, rule);
        FileLock obstacle = conflict(ino, rule, lock);
        List<Waiter> waiting = List.copyOf(waitersByFile.getOrDefault(key, Set.of()));
        long comparisons = comparisons(key, waiting.size());
        if (obstacle == null) {
            // Lock holders have a higher limit than waiters, so that they can finish their work.
            answer.accept(apply(key, lock, isBelowLimit(lock.client()) && comparisons <= 2L * MAX_COMPARISONS));
            wake(waiting);
        } else if (!blocks) {
            answer.accept(Errno.EAGAIN);
        } else if (rule == RequestArgs.FileLockArgs.FCNTL && waitsFor(obstacle, lock, MAX_CHAIN)) {
            answer.accept(EDEADLK);
        } else if (comparisons > MAX_COMPARISONS) {
            answer.accept(ENOLCK);
        } else {
            var waiter = new Waiter(key, lock, answer);
            waiters.add(waiter);
            waitersByFile.computeIfAbsent(key, file -> new LinkedHashSet<>()).add(waiter);
        }
    }

    /**
     * Records a lock that a client reports after a failover, without checking for conflicts. A conflict is possible but
     * temporary: another client may still report a lock because it missed the reply to its unlock request, and will
     * resend that request.
     */
    public void restore(long ino, int rule, FileLock lock) {
        if (lock.type() != FileLock.UNLOCK) {
            FileLockTable table = tables.computeIfAbsent(new LockTableKey(ino, rule), key -> new FileLockTable());
            if (table.size() <= MAX_PER_FILE) { // The last lock that was granted may have split another one.
                table.restore(lock);
                count(lock.client(), 1);
            }
        }
    }

    /** Ends an owner's wait for a lock with EINTR. */
    public void interrupt(long ino, int rule, FileLock lock) {
        LockTableKey key = new LockTableKey(ino, rule);
        endWaits(
                w -> w.key.equals(key) && FileLockTable.sameOwner(w.lock, lock) && w.lock.start() == lock.start(),
                Errno.EINTR);
    }

    private void endWaits(Predicate<Waiter> which, int answer) {
        List<Waiter> ended = waiters.stream().filter(which).toList();
        ended.forEach(this::forget);
        ended.forEach(waiter -> waiter.answer.accept(answer));
    }

    private void forget(Waiter waiter) {
        waiters.remove(waiter);
        waitersByFile.computeIfPresent(waiter.key, (file, rest) -> rest.remove(waiter) && rest.isEmpty() ? null : rest);
    }

    public void removeClients(Set<Long> clients) {
        endWaits(waiter -> clients.contains(waiter.lock.client()), Errno.ESHUTDOWN);
        boolean hadLocks = false;
        for (long client : clients) {
            ClientLockCount usage = usageByClient.remove(client);
            if (usage != null && usage.locks != 0) {
                usage.account.addLocks(-usage.locks);
                hadLocks = true;
            }
        }
        if (!hadLocks) {
            return;
        }
        Map<LockTableKey, List<Waiter>> waiting = waiters.stream().collect(Collectors.groupingBy(Waiter::key));
        List<List<Waiter>> concerned = new ArrayList<>();
        tables.forEach((key, table) -> {
            if (table.removeClients(clients)) {
                concerned.add(waiting.getOrDefault(key, List.of()));
            }
        });
        tables.values().removeIf(table -> table.size() == 0);
        concerned.forEach(this::wake);
    }

    /** Returns the number of locks that each client holds on some files. */
    public Map<Long, Long> countByClient(Set<Long> files) {
        return tables.entrySet().stream()
                .filter(table -> files.contains(table.getKey().ino))
                .flatMap(table -> table.getValue().all().stream())
                .collect(Collectors.groupingBy(FileLock::client, Collectors.counting()));
    }

    /** Removes and returns the locks on files that are being exported to another rank. */
    public List<FileLockOnInode> removeFiles(Set<Long> files) {
        List<FileLockOnInode> removed = new ArrayList<>();
        tables.forEach((key, table) -> {
            if (files.contains(key.ino)) {
                table.all().forEach(lock -> removed.add(new FileLockOnInode(key.ino, key.rule, lock)));
            }
        });
        removed.forEach(held -> count(held.lock.client(), -1));
        tables.keySet().removeIf(key -> files.contains(key.ino));
        endWaits(waiter -> files.contains(waiter.key.ino), MOVED);
        return removed;
    }

    private int apply(LockTableKey key, FileLock lock, boolean keyIsBelowLimit) {
        FileLockTable table = tables.computeIfAbsent(key, k -> new FileLockTable());
        int before = table.size();
        boolean fits =
                keyIsBelowLimit && before < MAX_PER_FILE || lock.type() == FileLock.UNLOCK && !table.isSplitBy(lock);
        if (fits) {
            Invariant.check(conflict(key.ino, key.rule, lock) == null, "a granted lock conflicts with no other", key);

            table.set(lock);
            count(lock.client(), table.size() - before);
        }
        if (table.size() == 0) {
            tables.remove(key);
        }
        return fits ? 0 : ENOLCK;
    }

    /**
     * Retries the blocked lock requests of one file, and grants those that no longer conflict. A granted shared lock
     * may replace its owner's exclusive lock, so the requests that the exclusive lock blocked are then tried again.
     */
    private void wake(List<Waiter> waiting) {
        Deque<BlockedLockAttempt> candidates = new ArrayDeque<>();
        waiting.forEach(waiter -> candidates.add(new BlockedLockAttempt(waiter, 0, waiter.lock)));
        List<BlockedLockAttempt> blocked = new ArrayList<>();
        while (!candidates.isEmpty()) {
            BlockedLockAttempt last = candidates.removeFirst();
            Waiter waiter = last.waiter;
            FileLock obstacle = obstacle(waiter);
            if (obstacle != null && last.number < MAX_ATTEMPTS) {
                blocked.add(new BlockedLockAttempt(waiter, last.number + 1, obstacle));
                continue;
            }
            forget(waiter);
            int errno = obstacle != null ? ENOLCK : apply(waiter.key, waiter.lock, isBelowLimit(waiter.lock.client()));
            waiter.answer.accept(errno);
            if (errno == 0 && waiter.lock.type() == FileLock.SHARED) {
                blocked.stream()
                        .filter(other -> other.mayPassAfter(waiter.lock))
                        .forEach(candidates::add);
                blocked.removeIf(other -> other.mayPassAfter(waiter.lock));
            }
        }
    }

    /**
     * Estimates the number of lock comparisons that one change of a file's locks costs, given the number of waiters.
     */
    private long comparisons(LockTableKey key, long waiting) {
        FileLockTable table = tables.get(key);
        return waiting * (waiting + (table == null ? 0 : table.size()));
    }

    private @Nullable FileLock obstacle(Waiter waiter) {
        return conflict(waiter.key.ino, waiter.key.rule, waiter.lock);
    }

    /**
     * Detects fcntl deadlocks: returns whether the owner of the lock {@code from} waits for the owner of {@code to},
     * directly or through a chain of up to {@code depth} waiters.
     */
    private boolean waitsFor(FileLock from, FileLock to, int depth) {
        FileLock next = waiters.stream()
                .filter(waiter ->
                        waiter.key.rule == RequestArgs.FileLockArgs.FCNTL && FileLockTable.sameOwner(waiter.lock, from))
                .findFirst()
                .map(this::obstacle)
                .orElse(null);
        return next != null && depth > 0 && (FileLockTable.sameOwner(next, to) || waitsFor(next, to, depth - 1));
    }
}
