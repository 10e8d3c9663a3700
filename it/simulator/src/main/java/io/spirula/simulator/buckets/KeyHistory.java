package io.spirula.simulator.buckets;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.journal.JournalStatus;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.DoubtfulObject;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.simulator.Simulation;
import io.spirula.simulator.SimulationFailure;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the history of one key's versions. All replies must be linearizable. Only the rebuild of a lost shard may
 * return a version to an earlier state, and only if no later change of it was {@linkplain Operation#isJournaled safe}.
 */
final class KeyHistory {
    private static final Logger LOG = LoggerFactory.getLogger(KeyHistory.class);
    static final String NULL = "null";
    private static final int LAST_EVENTS = 40;

    /** The time from which the record of an upload may be too old for a rebuild. */
    private static final Duration LATE = JournalStatus.TAKEOVER;

    /**
     * A version as clients see it.
     *
     * @param name {@link #NULL} or the writer
     * @param writer the operation that has created it, which the version has as its owner
     */
    record Version(String name, String writer, boolean isMarker, String tags, String acl, String lock) {
        static Version of(ObjectVersion stored) {
            return new Version(
                    stored.isNull() ? NULL : stored.owner(),
                    stored.owner(),
                    stored.deleteMarker(),
                    stored.attributes().getOrDefault(ObjectAttributeNames.TAGS, ""),
                    stored.acl().utf8(),
                    stored.attributes().getOrDefault(ObjectAttributeNames.LEGAL_HOLD, ""));
        }

        @Override
        public String toString() {
            return (name + "=" + writer + (isMarker ? " marker " : " ") + tags + " " + acl + " " + lock).strip();
        }
    }

    /** The versions of the key after an operation, the newest one first, and the versions in the reply. */
    record Effect(List<Version> next, List<Version> reply) {}

    /** One possible past: the versions, and the replies of the operations in progress that have taken effect. */
    private record Past(List<Version> versions, Map<Operation, List<Version>> done) {}

    /** One request. It changes at most the version with its name. */
    static final class Operation {
        final String label;
        final String name;
        final Function<List<Version>, Effect> model;

        /** The states of the version that the operation may have replaced. */
        final Set<Optional<Version>> replaced = new LinkedHashSet<>();

        /** The version that its data records, from which a rebuild restores it. */
        @Nullable
        Version recorded;

        /** Whether the journal is known to have this change or a later one. */
        boolean isJournaled;

        boolean mayBeCollected;
        boolean hasChanged;
        boolean isContended;

        /** Whether its reply says nothing, because it has none, or because a repair has come in between. */
        boolean isUndecided;

        long beginNanos;
        long endNanos = Long.MAX_VALUE;

        Operation(String label, String name, Function<List<Version>, Effect> model) {
            this.label = label;
            this.name = name;
            this.model = model;
        }

        @Override
        public String toString() {
            return label;
        }
    }

    final Bucket bucket;
    final Bytes key;

    /** The ids of the versions that clients know, by their names. */
    final SortedMap<String, String> ids = new TreeMap<>();

    /** Whether the bucket had no journal yet at the last loss of a shard. */
    boolean lacksJournal;

    private final Simulation simulation;
    private final List<Operation> inProgress = new ArrayList<>();
    private final List<Operation> changes = new ArrayList<>();
    private final Deque<String> log = new ArrayDeque<>();
    private Set<Past> pasts = Set.of(new Past(List.of(), Map.of()));
    private boolean isDamaged;

    KeyHistory(Simulation simulation, Bucket bucket, String key) {
        this.simulation = simulation;
        this.bucket = bucket;
        this.key = Bytes.of(key);
    }

    static Optional<Version> find(List<Version> versions, String name) {
        return versions.stream().filter(version -> version.name.equals(name)).findFirst();
    }

    int inProgress() {
        return inProgress.size();
    }

    boolean isChanging() {
        return inProgress.stream().anyMatch(changes::contains);
    }

    boolean isDamaged() {
        return isDamaged;
    }

    void note(String event) {
        if (log.size() == LAST_EVENTS) {
            log.remove();
        }
        log.add(simulation.nowNanos() / 1_000_000 + " ms: " + event);
        LOG.debug("{} at {}", this, log.getLast());
    }

    SimulationFailure failure(String what) {
        return new SimulationFailure(this + ": " + what + "\n  " + String.join("\n  ", log));
    }

    void begin(Operation operation) {
        note(operation + " begins");
        operation.beginNanos = simulation.nowNanos();
        operation.isUndecided = isDamaged;
        inProgress.stream().filter(other -> other.name.equals(operation.name)).forEach(other -> {
            other.isContended = true;
            operation.isContended = true;
        });
        inProgress.add(operation);
        if (!operation.name.isEmpty()) {
            changes.add(operation);
        }
    }

    /** Records the reply to an operation, or with null that it can no longer take effect. */
    void end(Operation operation, @Nullable List<Version> reply) {
        note(operation + (reply == null ? " is abandoned" : " ends with " + reply));
        Set<Past> left = new LinkedHashSet<>();
        for (Past past : expanded()) {
            Map<Operation, List<Version>> done = new HashMap<>(past.done);
            List<Version> expected = done.remove(operation);
            if (reply == null || reply.equals(expected)) {
                left.add(new Past(past.versions, done));
            }
        }
        if (left.isEmpty()) {
            throw failure("the reply to " + operation + " is not linearizable after " + pasts);
        }
        pasts = left;
        inProgress.remove(operation);
        operation.endNanos = simulation.nowNanos();
        operation.hasChanged = reply != null && !reply.isEmpty() && !operation.replaced.isEmpty();
    }

    /** Returns the pasts that follow if any of the operations in progress take effect, in any order. */
    private Set<Past> expanded() {
        Set<Past> all = new LinkedHashSet<>(pasts);
        Deque<Past> todo = new ArrayDeque<>(pasts);
        while (!todo.isEmpty()) {
            Past past = todo.remove();
            for (Operation operation : inProgress) {
                if (!past.done.containsKey(operation)) {
                    Effect effect = operation.model.apply(past.versions);
                    if (!effect.next.equals(past.versions)) {
                        operation.replaced.add(find(past.versions, operation.name));
                    }
                    Map<Operation, List<Version>> done = new HashMap<>(past.done);
                    done.put(operation, operation.isUndecided ? List.of() : effect.reply);
                    Past next = new Past(effect.next, done);
                    if (all.add(next)) {
                        todo.add(next);
                    }
                }
            }
        }
        return all;
    }

    /** Returns whether no other change of an operation's version has overlapped or followed it. */
    boolean isLastChange(Operation operation) {
        return changes.stream()
                .noneMatch(other -> other.name.equals(operation.name)
                        && !other.equals(operation)
                        && other.endNanos >= operation.beginNanos);
    }

    /** Records that the journal has all changes that had ended by some time. */
    void journaledUntil(long nanos) {
        changes.forEach(change -> change.isJournaled |= change.endNanos < nanos);
    }

    /**
     * Records that a forced garbage collection has met an older shard. If that shard agrees with the journal, nothing
     * tells an upload of the last seconds from one that has failed.
     */
    void forgetRecords() {
        changes.forEach(change -> change.mayBeCollected = true);
    }

    /** Stops checking replies, because the key's shard is lost or old. */
    void damage() {
        note("its shard is damaged");
        isDamaged = true;
        inProgress.forEach(operation -> operation.isUndecided = true);
    }

    /**
     * Returns the states in which a rebuild may leave each version. One that is not listed must be missing.
     *
     * @param doubtful the writers of the versions that the rebuild has listed as doubtful
     */
    Map<String, Set<Optional<Version>>> restorable(Set<String> doubtful) {
        Set<Past> all = expanded();
        Map<String, Set<Optional<Version>>> states = new TreeMap<>();
        Stream.concat(
                        changes.stream().map(change -> change.name),
                        all.stream().flatMap(past -> past.versions.stream()).map(Version::name))
                .forEach(name -> states.computeIfAbsent(name, _ -> new LinkedHashSet<>()));
        states.forEach((name, allowed) -> all.forEach(past -> allowed.add(find(past.versions, name))));
        for (Operation change : changes) {
            if (changes.stream()
                    .noneMatch(later -> later.name.equals(change.name)
                            && later.hasChanged
                            && later.beginNanos > change.endNanos
                            && isSafe(later, doubtful))) {
                Set<Optional<Version>> allowed = Objects.requireNonNull(states.get(change.name));
                allowed.addAll(isSafe(change, doubtful) ? Set.of() : change.replaced);
                // An upload that has failed may have left its record.
                Stream.ofNullable(change.hasChanged ? null : change.recorded)
                        .map(Optional::of)
                        .forEach(allowed::add);
            }
        }
        // The operations in progress may have met the rebuilt shard already.
        for (int round = 0; round < inProgress.size(); round++) {
            inProgress.stream().filter(changes::contains).forEach(change -> {
                Set<Optional<Version>> allowed = Objects.requireNonNull(states.get(change.name));
                List.copyOf(allowed)
                        .forEach(state -> allowed.add(
                                find(change.model.apply(state.stream().toList()).next, change.name)));
            });
        }
        return states;
    }

    /**
     * A rebuild restores a recent upload from its record. It may doubt one that is old or has raced with another
     * change.
     */
    private boolean isSafe(Operation change, Set<String> doubtful) {
        boolean mayBeDoubted =
                lacksJournal || change.isContended || simulation.nowNanos() - change.beginNanos > LATE.toNanos();
        return change.isJournaled
                || change.hasChanged
                        && change.recorded != null
                        && !change.mayBeCollected
                        && !(mayBeDoubted && doubtful.contains(change.recorded.writer));
    }

    /** Goes on from the versions that a repair has left. Another loss may undo what the journal does not have yet. */
    void restart(
            List<ObjectVersion> stored, Map<String, Set<Optional<Version>>> restorable, List<DoubtfulObject> givenUp) {
        List<Version> versions = stored.stream().map(Version::of).toList();
        note("the repair leaves " + versions);
        pasts = Set.of(new Past(versions, Map.of()));
        changes.stream()
                .filter(change -> !change.isJournaled)
                .forEach(change -> restorable
                        .computeIfAbsent(change.name, _ -> new LinkedHashSet<>())
                        .addAll(change.replaced));
        changes.removeIf(change -> !inProgress.contains(change) && (change.hasChanged || change.recorded == null));
        restorable.forEach((name, states) -> {
            Operation repair = new Operation("the repair", name, same -> new Effect(same, List.of()));
            repair.replaced.addAll(states);
            repair.endNanos = simulation.nowNanos();
            changes.add(repair);
        });
        // The data of a doubtful version keeps its record until it is collected.
        givenUp.stream()
                .flatMap(doubt -> Stream.ofNullable(doubt.recorded()))
                .map(doubt -> Version.of(doubt.version()))
                .forEach(version -> {
                    Operation doubt = new Operation("a doubt", version.name, same -> new Effect(same, List.of()));
                    doubt.recorded = version;
                    doubt.endNanos = simulation.nowNanos();
                    changes.add(doubt);
                });
        ids.clear();
        stored.forEach(version -> ids.put(Version.of(version).name, version.id()));
        isDamaged = false;
    }

    @Override
    public String toString() {
        return bucket.name() + "/" + key.utf8();
    }
}
