package io.spirula.osd.recovery;

import io.spirula.common.pg.PgInfo;
import io.spirula.common.pg.PgMissing;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.peering.PgPeeringView;
import io.spirula.osd.pglog.MissingSet;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.Transaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The order in which a primary recovers objects within one interval. Objects missing here are pulled first. Then
 * objects missing on others are pushed, in the order of their writes, and backfill comes last. An object that is being
 * copied takes no writes.
 *
 * <p>Each missing set is traversed once, so a step's cost depends only on the objects that it starts. Objects to retry,
 * because they were pulled and others miss them too, or because copying failed, are kept separately.
 */
public final class RecoveryPlan {
    /**
     * The dependencies of a recovery plan and its backfills.
     *
     * @param mayCopy whether an object may be copied now: no write to it is in flight, and none will begin before it
     *     has been copied. If not, the caller calls {@link #next} again later.
     * @param proceed triggers another call of {@link #next}, after data that it needed has been read from the disk
     */
    public record PlanDependencies(
            ObjectStore store, Supplier<RecoverySettings> settings, Predicate<ObjectId> mayCopy, Runnable proceed) {}

    private final PgPeeringView members;
    private final PlanDependencies env;
    private final Map<ObjectId, PgShard> pulling = new HashMap<>();
    private final Map<ObjectId, Map<PgShard, EVersion>> pushing = new HashMap<>();
    /** The clones that are being copied, by their heads. */
    private final Map<ObjectId, ObjectId> cloneByHead = new HashMap<>();

    private final Set<ObjectId> wanted = new LinkedHashSet<>();
    private final ArrayDeque<ObjectId> again = new ArrayDeque<>();
    /** The version up to which each member's missing set has been traversed. */
    private final TreeMap<PgShard, EVersion> passed = new TreeMap<>();

    private final TreeMap<PgShard, Backfill> backfills = new TreeMap<>();

    public RecoveryPlan(PgPeeringView members, PlanDependencies env) {
        this.members = members;
        this.env = env;
    }

    /** Recovers an object next, because a client waits for it. */
    public void prioritize(ObjectId object) {
        wanted.add(object);
    }

    /** Returns whether a pull or push of an object is in flight, so that writes to it wait. */
    public boolean isInFlight(ObjectId object) {
        return pulling.containsKey(object) || pushing.containsKey(object);
    }

    /** Returns whether an object is being pulled from {@code from}. */
    public boolean isPulledFrom(PgShard from, ObjectId object) {
        return from.equals(pulling.get(object));
    }

    /** Returns all objects that are being copied, in order. */
    public SortedSet<ObjectId> inFlight() {
        TreeSet<ObjectId> all = new TreeSet<>(pulling.keySet());
        all.addAll(pushing.keySet());
        return all;
    }

    /** Returns the number of objects whose pulls or pushes are in flight. */
    public int active() {
        return pulling.size() + pushing.size();
    }

    /** Returns the recovery steps for objects that clients wait for. They bypass the recovery throttle. */
    public List<RecoveryStep> urgent() {
        if (wanted.isEmpty()) {
            return List.of();
        }
        List<RecoveryStep> steps = new ArrayList<>();
        for (ObjectId object : List.copyOf(wanted)) {
            recover(object, steps);
        }
        wanted.clear();
        return steps;
    }

    /**
     * Returns the recovery and backfill steps that may start now.
     *
     * @param limit the number of further objects that may be copied
     * @param backfill whether backfill may continue
     */
    public List<RecoveryStep> next(int limit, boolean backfill) {
        List<RecoveryStep> steps = new ArrayList<>();
        int most = active() + limit;
        cloneByHead.values().removeIf(clone -> !isInFlight(clone));
        for (int i = again.size(); i > 0 && active() < most; i--) {
            recoverOrDefer(again.remove(), steps);
        }
        goThrough(members.self(), most, steps);
        for (PgShard peer : members.others()) {
            goThrough(peer, most, steps);
        }
        if (backfill && isRecovered()) {
            backfill(most, steps);
        }
        return steps;
    }

    private void goThrough(PgShard whose, int most, List<RecoveryStep> steps) {
        MissingSet missing = members.missingAt(whose);
        EVersion from = passed.getOrDefault(whose, EVersion.ZERO);
        if (missing.isEmpty() || active() >= most) {
            return;
        }
        for (Map.Entry<EVersion, ObjectId> e : missing.byNeed().tailMap(from).entrySet()) {
            if (active() >= most) {
                return;
            }
            if (!e.getKey().equals(from)) {
                recoverOrDefer(e.getValue(), steps);
                passed.put(whose, e.getKey());
            }
        }
    }

    /** Returns whether log-based recovery is finished on all OSDs of the PG. Backfill may remain. */
    public boolean isRecovered() {
        return !members.needsRecovery();
    }

    public boolean isBackfilled() {
        return members.backfillTargets().stream().noneMatch(members::needsBackfill);
    }

    /** Returns whether {@link #next} returned nothing because all remaining objects are unfound. */
    public boolean isStuck() {
        return active() == 0
                && again.isEmpty()
                && wanted.isEmpty()
                && (members.isReplicated() ? !members.missing().isEmpty() : !isRecovered());
    }

    /** Restarts the traversal of the missing sets, so that unfound objects are tried again. */
    public void rescanMissing() {
        passed.clear();
    }

    /**
     * Starts the recovery of an object, or defers it while a clone of the same head is being recovered. The wait lets
     * one of the two serve as the {@linkplain io.spirula.common.pg.IncrementalPushBase base} for an incremental push of
     * the other.
     */
    private void recoverOrDefer(ObjectId object, List<RecoveryStep> steps) {
        ObjectId head = object.withSnap(ObjectId.HEAD);
        if (cloneByHead.containsKey(head) && !isInFlight(object)) {
            again.add(object);
            return;
        }
        recover(object, steps);
        if (members.isReplicated() && object.snap() != ObjectId.HEAD && isInFlight(object)) {
            cloneByHead.put(head, object);
        }
    }

    private void recover(ObjectId object, List<RecoveryStep> steps) {
        if (isInFlight(object)) {
            return;
        }
        PgMissing.Item mine = members.missing().find(object);
        if (mine != null && members.isReplicated()) {
            List<PgShard> sources = members.unfound().sources(object, mine.need());
            if (!sources.isEmpty()) {
                // The source depends on the object, so that pulls are spread over the peers.
                PgShard from = sources.contains(members.self())
                        ? members.self()
                        : sources.get(Math.floorMod(object.hash(), sources.size()));
                pulling.put(object, from);
                steps.add(
                        new RecoveryStep.Pull(from, object, members.unfound().versionFrom(from, object, mine.need())));
            }
            return;
        }
        TreeMap<PgShard, EVersion> targets = new TreeMap<>();
        EVersion newest = EVersion.ZERO;
        if (mine != null) { // this OSD's shard is restored like those of the others
            targets.put(members.self(), mine.need());
            newest = mine.need();
        }
        for (PgShard peer : members.others()) {
            PgMissing.Item item = members.missingAt(peer).find(object);
            if (item != null) {
                targets.put(peer, item.need());
                newest = item.need().compareTo(newest) > 0 ? item.need() : newest;
            }
        }
        for (PgShard target : backfills.keySet()) {
            if (backfills.get(target).isInFlight(object)) {
                targets.putIfAbsent(target, EVersion.ZERO);
            }
        }
        if (!targets.isEmpty() && !members.isReplicated() && !members.unfound().isRecoverable(object, newest)) {
            return;
        }
        if (!targets.isEmpty() && !members.isDegraded(object) && !env.mayCopy.test(object)) {
            again.add(object); // writes to it do not wait for members that miss it, so copying it waits for the writes
        } else if (!targets.isEmpty()) {
            pushing.put(object, targets);
            steps.add(new RecoveryStep.Push(
                    List.copyOf(targets.keySet()), object, newest.equals(EVersion.ZERO) ? EVersion.MAX : newest));
        }
    }

    /** Completes a pull: removes the object from the local missing set, in the transaction that stores it. */
    public void pulled(ObjectId object, EVersion version, Transaction transaction) {
        pulling.remove(object);
        members.recoveredLocally(object, version, transaction);
        again.add(object); // others may miss the object and have waited for it to arrive here
    }

    /**
     * Handles a failed pull: the source counts as missing the object, and another source is tried. Ceph:
     * on_failed_pull.
     */
    public void pullFailed(PgShard from, ObjectId object) {
        if (isPulledFrom(from, object)) {
            pulling.remove(object);
            PgMissing.Item mine = members.missing().find(object);
            if (mine != null && !from.equals(members.self())) {
                members.markUnavailableOnPeer(from, object, mine.need());
            }
            again.add(object);
        }
    }

    /**
     * Cancels the pulls from OSDs that are down, so that they are retried from other sources. Ceph:
     * check_recovery_sources.
     */
    public void sourcesGone(IntPredicate isUp) {
        pulling.entrySet().removeIf(e -> {
            boolean gone = !isUp.test(e.getValue().osd());
            if (gone) {
                again.add(e.getKey());
            }
            return gone;
        });
    }

    /** Notes that an object need not be sent to backfill targets any more, because it was deleted. */
    public void settled(ObjectId object) {
        backfills.values().forEach(backfill -> backfill.arrived(object));
    }

    /** Handles a push for which too few shards could be read. It is retried with the remaining shards. */
    public void pushFailed(ObjectId object) {
        pushing.remove(object);
        again.add(object);
    }

    /** Marks this OSD's copy of an object as damaged, so that it is pulled from another OSD. */
    public void unreadableHere(ObjectId object, EVersion version, Transaction transaction) {
        pushing.remove(object);
        members.markMissingLocally(object, version, transaction);
        again.add(object);
    }

    /** Notes that a peer has made a pushed object durable. */
    public void pushed(PgShard peer, ObjectId object) {
        Map<PgShard, EVersion> targets = pushing.get(object);
        EVersion version = targets == null ? null : targets.remove(peer);
        if (targets == null || version == null) {
            return; // of an earlier attempt
        }
        if (targets.isEmpty()) {
            pushing.remove(object);
        }
        members.recoveredOnPeer(peer, object, version);
        Backfill backfill = backfills.get(peer);
        if (backfill != null) {
            backfill.arrived(object);
        }
        if (!isInFlight(object) && isStillNeeded(object)) {
            again.add(object); // Another member's turn has come during this push, or its copy was found damaged.
        }
    }

    private boolean isStillNeeded(ObjectId object) {
        return members.missingAnywhere(object) != null
                || backfills.values().stream().anyMatch(backfill -> backfill.isInFlight(object));
    }

    // Backfill

    private void backfill(int most, List<RecoveryStep> steps) {
        TreeMap<ObjectId, List<PgShard>> pushes = new TreeMap<>();
        for (PgShard target : members.backfillTargets()) {
            PgInfo theirs = members.peerInfo(target);
            if (theirs == null || !members.needsBackfill(target)) {
                continue;
            }
            Backfill backfill = backfills.computeIfAbsent(target, t -> new Backfill(t, theirs, members, env));
            List<ObjectId> some = new ArrayList<>();
            backfill.next(Math.max(0, most - active()), some, steps);
            for (ObjectId object : some) {
                pushing.computeIfAbsent(object, o -> new TreeMap<>()).put(target, EVersion.ZERO);
                pushes.computeIfAbsent(object, o -> new ArrayList<>()).add(target);
            }
        }
        pushes.forEach((object, targets) -> steps.add(new RecoveryStep.Push(targets, object, EVersion.MAX)));
    }

    /** Handles an OSD's reply to a backfill scan: the objects that it has from {@code begin} on. */
    public void scanned(PgShard from, ObjectId begin, BackfillInterval found) {
        backfills.values().forEach(backfill -> backfill.scanned(from, begin, found));
    }

    /** Records that a backfill target has acknowledged the end of its backfill. */
    public void backfilled(PgShard target) {
        if (backfills.remove(target) != null) {
            members.backfillFinished(target);
        }
    }
}
