package io.spirula.mds.rank;

import static java.util.Objects.requireNonNull;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.Errno;
import io.spirula.mds.rank.QuiesceRequest.Action;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The quiesce sets of a file system, and the commands that await them. It does no I/O: commands, the time and the
 * states of the members go in, and {@link WritesAndReplies} come out. Source of the semantics: mds/QuiesceDbManager.cc.
 */
final class QuiesceDb {
    /** The limit of the memory, in bytes, that the active quiesce sets of one cephx key take. */
    static final long MAX_KEY_BYTES = 1 << 20;

    /** The limit of the memory, in bytes, that all quiesce sets take. Terminated sets are dropped to stay below it. */
    static final long MAX_BYTES = 8 << 20;

    static final int MAX_AWAITS_PER_KEY = 64;

    /**
     * The journal writes and command replies that result from one call of {@link #advance}.
     *
     * @param records the quiesce sets to store by their ids; an empty value removes one
     * @param answers the replies to send when the records are durable
     */
    record WritesAndReplies(SortedMap<String, Bytes> records, List<PendingReply> answers) {}

    record PendingReply(CommandHandlerResult outcome, Consumer<CommandHandlerResult> reply) implements Runnable {
        @Override
        public void run() {
            reply.accept(outcome);
        }
    }

    /** A {@code quiesce db} command that has not been answered yet. */
    private static final class PendingQuiesceCommand {
        final QuiesceRequest request;
        final Consumer<CommandHandlerResult> reply;
        final long deadlineNanos;

        @Nullable
        String id;

        /** The result, or null while the request awaits its set. */
        @Nullable
        CommandHandlerResult result;

        PendingQuiesceCommand(QuiesceRequest request, Consumer<CommandHandlerResult> reply, long nowNanos) {
            this.request = request;
            this.reply = reply;
            deadlineNanos = nowNanos + request.awaitNanos();
            id = request.setId();
        }
    }

    private static final CommandHandlerResult SUCCESS = CommandHandlerResult.text("");

    private final SortedMap<String, QuiesceSet> sets = new TreeMap<>();
    private final SortedSet<String> unsaved = new TreeSet<>();
    private final List<PendingQuiesceCommand> calls = new ArrayList<>();
    private long version;
    private boolean hasChanged;

    /**
     * Loads the stored quiesce sets after a failover. The active ones fail, because their quiesce locks were lost with
     * the previous daemon.
     */
    void load(Map<Bytes, Bytes> records, long nowNanos) {
        records.forEach((key, record) -> {
            QuiesceSet set;
            try {
                set = QuiesceSet.CODEC.fromBytes(record);
            } catch (MalformedInput e) {
                set = new QuiesceSet(key.utf8(), "", nowNanos); // It is active, and so fails.
            }
            sets.put(set.id, set);
            version = Math.max(version, set.version);
        });
        for (QuiesceSet set : active().toList()) {
            set.end(QuiesceState.FAILED, nowNanos);
            changed(set);
        }
    }

    private Stream<QuiesceSet> active() {
        return sets.values().stream().filter(QuiesceSet::isActive);
    }

    /** Returns the paths that must be quiesced: the members of all active sets. */
    SortedSet<String> roots() {
        return active().flatMap(set -> set.roots().stream()).collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Returns the time of the next timeout or expiration, at which {@link #advance} must be called;
     * {@code Long.MAX_VALUE} if there is none.
     */
    long deadlineNanos() {
        return LongStream.concat(
                        active().mapToLong(QuiesceSet::deadlineNanos),
                        calls.stream().mapToLong(call -> call.deadlineNanos))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /**
     * Applies a {@code quiesce db} command to the quiesce sets. A later {@link #advance} produces the reply. The caller
     * must call {@code advance} before and after this method, with the same {@code nowNanos}.
     */
    void submit(QuiesceRequest request, long nowNanos, Consumer<CommandHandlerResult> reply) {
        var call = new PendingQuiesceCommand(request, reply, nowNanos);
        try {
            carryOut(call, nowNanos);
            call.result = request.awaitNanos() == QuiesceRequest.NONE ? SUCCESS : null;
        } catch (CommandException r) {
            call.result = CommandHandlerResult.refused(r.errno(), r.text());
        }
        calls.add(call);
    }

    private void carryOut(PendingQuiesceCommand call, long nowNanos) {
        QuiesceRequest request = call.request;
        if (call.id == null && !request.addsRoots()) {
            if (request.action() == Action.CANCEL) {
                active().filter(request::mayUse).forEach(set -> change(set, request, nowNanos));
            }
            return;
        }
        boolean awaits = request.awaitNanos() != QuiesceRequest.NONE;
        long awaiting = calls.stream()
                .filter(other -> other.request.owner().equals(request.owner()))
                .count();
        require(!awaits || awaiting < MAX_AWAITS_PER_KEY, Errno.EAGAIN, "too many commands of this key await sets");
        String id = call.id == null ? newId(nowNanos) : call.id;
        call.id = id;
        QuiesceSet set = sets.get(id);
        if (set == null && request.addsRoots() && request.ifVersion() <= 0) {
            set = new QuiesceSet(id, request.owner(), nowNanos);
        } else if (set == null) {
            require(
                    !request.isChange() && !awaits,
                    Errno.ENOENT,
                    "there is no set '" + CommandInvocation.shown(id) + "'");
            return;
        }
        require(request.mayUse(set), Errno.EACCES, "the set belongs to another key");
        require(
                request.ifVersion() == QuiesceRequest.NONE || request.ifVersion() == set.version,
                Errno.ESTALE,
                "the set has the version " + set.version);
        if (request.action() == Action.RELEASE) {
            release(set, request, nowNanos);
        } else {
            if (request.isChange()) {
                change(set, request, nowNanos);
            }
            require(!awaits || set.isActive(), Errno.EPERM, "the set is " + set.state());
        }
    }

    private String newId(long nowNanos) {
        int number = Long.hashCode((nowNanos + version) * 0x9e3779b97f4a7c15L);
        while (sets.containsKey(Integer.toHexString(number))) {
            number++;
        }
        return Integer.toHexString(number);
    }

    private void release(QuiesceSet set, QuiesceRequest request, long nowNanos) {
        if (set.state() != QuiesceState.RELEASED) {
            require(set.state() == QuiesceState.QUIESCED, Errno.EPERM, "the set is " + set.state());
            set.setTimes(request);
            set.end(QuiesceState.RELEASED, nowNanos);
            changed(set);
        }
    }

    private void change(QuiesceSet set, QuiesceRequest request, long nowNanos) {
        require(set.isActive() || request.action() == Action.RESET, Errno.EPERM, "the set is " + set.state());
        boolean hasNewOwner = request.addsRoots() && !set.owner.equals(request.owner());
        if (request.addsRoots()) {
            trimTerminatedSets(set, request);
            // The earlier owner may have no right to the new members, and must not prolong their pause.
            set.owner = request.owner();
            sets.put(set.id, set);
        }
        set.setTimes(request);
        boolean hasOtherMembers = set.changeMembers(request, nowNanos);
        if (hasOtherMembers || hasNewOwner || request.setsTimes()) {
            changed(set);
        }
        for (PendingQuiesceCommand call : calls) {
            if (hasOtherMembers && set.isActive() && set.id.equals(call.id)) {
                call.result = CommandHandlerResult.refused(Errno.EINTR, "the members of the set have changed");
            }
        }
    }

    /**
     * Drops terminated quiesce sets until a new or enlarged set fits within the memory limit. The cephx key whose
     * terminated sets take the most memory loses its oldest ones first, so that one key cannot push out the results of
     * another.
     */
    private void trimTerminatedSets(QuiesceSet set, QuiesceRequest request) {
        long own = set.bytesWith(request.roots());
        long active = own;
        Map<String, Long> endedBytes = new TreeMap<>();
        Map<String, List<QuiesceSet>> ended = new TreeMap<>();
        for (QuiesceSet other : sets.values()) {
            if (other != set && other.isActive()) {
                active += other.bytes();
                own += other.owner.equals(request.owner()) ? other.bytes() : 0;
            } else if (other != set) {
                endedBytes.merge(other.owner, other.bytes(), Long::sum);
                ended.computeIfAbsent(other.owner, owner -> new ArrayList<>()).add(other);
            }
        }
        require(own <= MAX_KEY_BYTES, Errno.EDQUOT, "the active sets of this key have too many members");
        require(active <= MAX_BYTES * 3 / 4, Errno.ENOSPC, "the active sets of the file system have too many members");
        long total = endedBytes.values().stream().reduce(active, Long::sum);
        while (total > MAX_BYTES) {
            String owner = Collections.max(endedBytes.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
            List<QuiesceSet> choice = ended.getOrDefault(owner, List.of());
            QuiesceSet oldest = Collections.min(choice, Comparator.comparingLong(other -> other.version));
            choice.remove(oldest);
            sets.remove(oldest.id);
            unsaved.add(oldest.id);
            endedBytes.merge(owner, -oldest.bytes(), Long::sum);
            total -= oldest.bytes();
        }
    }

    /**
     * Marks a quiesce set as changed and unsaved. All sets that change in one {@link #advance} get the same version.
     */
    private void changed(QuiesceSet set) {
        version += hasChanged ? 0 : 1;
        hasChanged = true;
        set.version = version;
        unsaved.add(set.id);
    }

    /**
     * Updates the quiesce sets from the states of their members and the time, and answers the commands that have a
     * result.
     *
     * @param pauses returns QUIESCING, QUIESCED or FAILED for a path
     * @param header the first fields of each answer
     */
    WritesAndReplies advance(Function<String, QuiesceState> pauses, Json header, long nowNanos) {
        long wereActive = active().count();
        active().filter(set -> set.follow(pauses, nowNanos)).forEach(this::changed);
        // An await succeeds before an expiration of 0 ends the set, which makes a barrier.
        calls.stream().filter(call -> call.result == null).forEach(call -> call.result = await(call, nowNanos));
        active().filter(set -> set.expire(nowNanos)).forEach(this::changed);
        hasChanged = false;

        var effects = new WritesAndReplies(new TreeMap<>(), new ArrayList<>());
        for (PendingQuiesceCommand call : calls) {
            if (call.result != null) {
                Bytes listing = Json.render(describe(call, header, nowNanos), "json-pretty");
                var outcome = new CommandHandlerResult(call.result.result(), call.result.text(), listing, false);
                effects.answers.add(new PendingReply(outcome, call.reply));
            }
        }
        calls.removeIf(call -> call.result != null);
        // The progress of single members is stored only when an answer may reveal it.
        if (!effects.answers.isEmpty() || active().count() < wereActive) {
            for (String id : unsaved) {
                QuiesceSet set = sets.get(id);
                effects.records.put(id, set == null ? Bytes.EMPTY : QuiesceSet.CODEC.toBytes(set));
            }
            unsaved.clear();
        }
        return effects;
    }

    /**
     * Returns the result of a command with {@code --await}, or null if it keeps waiting. A successful await restarts
     * the set's expiration timer.
     */
    private @Nullable CommandHandlerResult await(PendingQuiesceCommand call, long nowNanos) {
        QuiesceSet set = requireNonNull(sets.get(call.id));
        String text = "the set is " + set.state();
        return switch (set.state()) {
            case QUIESCING ->
                nowNanos < call.deadlineNanos ? null : CommandHandlerResult.refused(Errno.EINPROGRESS, text);
            case QUIESCED -> {
                set.renew(nowNanos);
                changed(set);
                yield SUCCESS;
            }
            case RELEASED -> SUCCESS;
            case EXPIRED, TIMEDOUT -> CommandHandlerResult.refused(Errno.ETIMEDOUT, text);
            case FAILED -> CommandHandlerResult.refused(Errno.EBADF, text);
            case CANCELED -> CommandHandlerResult.refused(Errno.ECANCELED, text);
        };
    }

    private Json describe(PendingQuiesceCommand call, Json header, long nowNanos) {
        QuiesceRequest request = call.request;
        Stream<QuiesceSet> shown = call.id != null
                ? Stream.ofNullable(sets.get(call.id))
                : request.action() != Action.QUERY ? Stream.empty() : request.all() ? sets.values().stream() : active();
        Json listed = Json.object();
        shown.filter(request::mayUse).forEach(set -> listed.put(set.id, set.describe(nowNanos)));
        return Json.object().putAll(header).put("set_version", version).put("sets", listed);
    }

    private static void require(boolean condition, int errno, String otherwise) {
        if (!condition) {
            throw new CommandException(errno, otherwise);
        }
    }
}
