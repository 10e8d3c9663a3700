package io.spirula.osd.peering;

import io.spirula.common.pg.PgInfo;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgMissing;
import io.spirula.common.pg.PgQuery;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pglog.EcPartialWrites;
import io.spirula.osd.pglog.MissingSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A primary's search for objects that are missing here and on all peers with known infos. It requests the log and the
 * missing set of every OSD that took part since the PG was last clean, and of every other OSD that turns out to have a
 * copy. Ceph: might_have_unfound, MissingLoc, discover_all_missing.
 *
 * <p>Incomplete copies of the PG are the last resort. Their logs do not tell which objects they have, so each counts as
 * a source until it has failed to deliver exactly the needed version. Shards with damaged blocks are a last resort,
 * too, because their other stripes are intact.
 */
public final class UnfoundObjectSearch {
    private final PgPeeringData core;
    private final TreeSet<PgShard> candidates = new TreeSet<>();
    private final TreeSet<PgShard> asked = new TreeSet<>();
    /** The incomplete copies that have turned out to lack each object. */
    private final TreeMap<ObjectId, Set<PgShard>> triedInVain = new TreeMap<>();

    /** The members whose shard of each object is missing only because it has damaged blocks. */
    private final TreeMap<ObjectId, Set<PgShard>> partlyIntact = new TreeMap<>();

    /** Like {@link #partlyIntact}, but also has the shards that do not suffice to restore their object. */
    private final TreeMap<ObjectId, Set<PgShard>> withBadBlocks = new TreeMap<>();

    UnfoundObjectSearch(PgPeeringData core) {
        this.core = core;
    }

    void reset() {
        candidates.clear();
        asked.clear();
        triedInVain.clear();
        partlyIntact.clear();
        withBadBlocks.clear();
    }

    /** Begins or continues the search, because members miss objects. */
    void begin() {
        candidates.addAll(allCandidates());
        ask();
    }

    /** Returns the OSDs that might have unfound objects, even if the search has not begun. */
    private Set<PgShard> allCandidates() {
        TreeSet<PgShard> all = new TreeSet<>(candidates);
        all.addAll(core.past.allParticipants());
        all.addAll(core.peerInfo.keySet());
        all.remove(core.self);
        return all;
    }

    /** Adds an OSD that has reported a copy of the PG to those that might have unfound objects. */
    void add(PgShard peer) {
        candidates.add(peer);
    }

    /** Forgets the queries to OSDs that are down. They are queried again when they are up. */
    void forgetDown() {
        asked.removeIf(p -> !core.map.isUp(p.osd()));
    }

    /** Requests the log and missing set of every OSD that might have unfound objects, is up and was not queried yet. */
    private void ask() {
        for (PgShard peer : candidates) {
            PgInfo info = core.peerInfo.get(peer);
            boolean empty = info != null && (info.isEmpty() || info.doesNotExist());
            if (core.map.isUp(peer.osd()) && !empty && !core.peerMissing.containsKey(peer) && asked.add(peer)) {
                core.query(peer, PgQuery.Kind.FULL_LOG, EVersion.ZERO);
            }
        }
    }

    /** Returns whether this peer has been queried for unfound objects. */
    boolean isAsked(PgShard peer) {
        return asked.contains(peer);
    }

    SortedSet<PgShard> candidates() {
        return Collections.unmodifiableSortedSet(candidates);
    }

    /** Returns an OSD's status in the {@code might_have_unfound} list of {@code pg query}. */
    String status(PgShard peer) {
        return core.peerMissing.containsKey(peer)
                ? "already probed"
                : asked.contains(peer) ? "querying" : !core.map.isUp(peer.osd()) ? "osd is down" : "not queried";
    }

    /**
     * Returns the unfound objects: the objects that this OSD misses and that no queried OSD can supply. For an object
     * that an operator has reverted, the older version can be supplied too. In an erasure-coded PG, an object is
     * unfound if too few of its shards are left.
     */
    public List<ObjectId> objects() {
        return objects(Integer.MAX_VALUE);
    }

    /** Returns up to {@code most} {@linkplain #objects() unfound objects}. */
    public List<ObjectId> objects(int most) {
        return List.copyOf(unfound(most));
    }

    boolean isAny() {
        return !unfound(1).isEmpty();
    }

    /** Returns up to {@code most} unfound objects. */
    private Set<ObjectId> unfound(int most) {
        Set<ObjectId> unfound = new LinkedHashSet<>(0);
        List<MissingSet> sets = core.map.redundancy().isReplicated() ? List.of(core.missing) : core.missingSets();
        if (sets.stream().allMatch(MissingSet::isEmpty) || somebodyHasAll()) {
            return unfound;
        }
        for (MissingSet set : sets) {
            for (Map.Entry<ObjectId, PgMissing.Item> e : set.items().entrySet()) {
                if (unfound.size() < most
                        && !isRecoverable(e.getKey(), e.getValue().need())) {
                    unfound.add(e.getKey());
                }
            }
        }
        return unfound;
    }

    /** Returns whether the OSDs that have a missing object, or may have it, suffice to restore it. */
    public boolean isRecoverable(ObjectId object, EVersion need) {
        List<PgShard> having = new ArrayList<>(knownSources(object, need));
        if (suffice(having, object)) {
            return true;
        }
        having.addAll(incompleteCopies(object, need));
        return suffice(having, object);
    }

    /** Returns whether the OSDs whose logs show that they have a missing object suffice to restore it. */
    boolean isKnownToBeRecoverable(ObjectId object, EVersion need) {
        return suffice(knownSources(object, need), object);
    }

    private boolean suffice(List<PgShard> peers, ObjectId object) {
        List<PgShard> having = new ArrayList<>(peers);
        if (!core.missing.contains(object)) {
            having.add(core.self);
        }
        return core.map.redundancy().isRecoverable(having);
    }

    private boolean somebodyHasAll() {
        if (!core.map.redundancy().isReplicated()) {
            return false;
        }
        for (PgShard peer : core.otherParticipants()) {
            MissingSet theirs = core.peerMissing.get(peer);
            PgInfo info = core.peerInfo.get(peer);
            if (theirs != null && theirs.isEmpty() && info != null && !info.isIncomplete() && !info.isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the OSDs from which a missing object can be recovered. If an operator has reverted the object to an older
     * version, OSDs with that version count too, including this OSD.
     */
    public List<PgShard> sources(ObjectId object, EVersion need) {
        List<PgShard> known = knownSources(object, need);
        return known.isEmpty() ? incompleteCopies(object, need) : known;
    }

    /**
     * Returns the peers that are up, may have an object in an incomplete copy of the PG, and were not tried yet. Adds
     * the members whose shard is partly intact.
     */
    List<PgShard> incompleteCopies(ObjectId object, EVersion need) {
        if (core.map.redundancy().isReplicated()
                && (isUnknown(need) || !toGet(object, need).equals(need))) {
            return List.of(); // nothing would confirm that their version is the right one
        }
        Set<PgShard> tried = triedInVain.getOrDefault(object, Set.of());
        Stream<PgShard> incomplete = core.peerInfo.keySet().stream()
                .filter(peer -> core.map.isUp(peer.osd()) && isIncompleteAt(peer, object) && !tried.contains(peer));
        return Stream.concat(incomplete, partlyIntact.getOrDefault(object, Set.of()).stream())
                .toList();
    }

    /** Records that a member's shard has just become missing, and has no other fault than damaged blocks. */
    public void markPartlyIntact(PgShard member, ObjectId object) {
        if (core.participants.contains(member) && core.missingAt(member).contains(object)) {
            partlyIntact.computeIfAbsent(object, _ -> new TreeSet<>()).add(member);
            withBadBlocks.computeIfAbsent(object, _ -> new TreeSet<>()).add(member);
        }
    }

    /** Returns the members whose missing shard of an object can still serve reads of its intact stripes. */
    public List<PgShard> withBadBlocks(ObjectId object) {
        return withBadBlocks.getOrDefault(object, Set.of()).stream()
                .filter(member -> core.map.isUp(member.osd()))
                .toList();
    }

    /** Stops using a member's partly intact shard, because it has been replaced or has another fault. */
    void forgetPartlyIntact(PgShard member, ObjectId object) {
        for (Map<ObjectId, Set<PgShard>> shards : List.of(partlyIntact, withBadBlocks)) {
            shards.computeIfPresent(
                    object, (_, members) -> members.remove(member) && members.isEmpty() ? null : members);
        }
    }

    /** Stops using an object's partly intact shards, because they do not suffice to restore it. */
    public void forgetPartlyIntact(ObjectId object) {
        partlyIntact.remove(object);
    }

    /** Returns whether backfill has yet to bring an object to a peer, whose copy of it may be absent or of any age. */
    public boolean isIncompleteAt(PgShard peer, ObjectId object) {
        PgInfo theirs = core.peerInfo.get(peer);
        return theirs != null
                && (object.compareTo(theirs.lastBackfill()) > 0
                        || core.backfillsInFlight
                                .getOrDefault(peer, Collections.emptySortedSet())
                                .contains(object));
    }

    /** Records that a peer's incomplete copy of the PG lacks the needed version of an object. */
    public void triedInVain(PgShard peer, ObjectId object) {
        triedInVain.computeIfAbsent(object, _ -> new TreeSet<>()).add(peer);
    }

    /** Returns whether a needed version is the placeholder for an object whose info is damaged and not in the log. */
    private static boolean isUnknown(EVersion need) {
        return need.epoch() == 0 && !need.equals(EVersion.ZERO);
    }

    private List<PgShard> knownSources(ObjectId object, EVersion need) {
        List<PgShard> having = having(object, need);
        EVersion wanted = toGet(object, need);
        if (!having.isEmpty() || wanted.equals(need)) {
            return having;
        }
        List<PgShard> older = new ArrayList<>();
        if (olderHere(object).equals(wanted)) {
            older.add(core.self);
        }
        core.peerInfo.forEach((peer, theirs) -> {
            if (olderThere(peer, theirs, object).equals(wanted)) {
                older.add(peer);
            }
        });
        return older;
    }

    /** Returns the peers that are up and have an object in the needed version. */
    List<PgShard> having(ObjectId object, EVersion need) {
        return core.peerInfo.entrySet().stream()
                .filter(e -> has(e.getKey(), e.getValue(), object, need))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the version of an object to request from a source. */
    public EVersion versionFrom(PgShard source, ObjectId object, EVersion need) {
        EVersion older = toGet(object, need);
        return older.equals(need) || having(object, need).contains(source) ? need : older;
    }

    /**
     * Returns the version that recovery has to fetch for a missing object. This is {@code need}, unless
     * {@code mark_unfound_lost revert} has chosen an older version to take its place.
     */
    private EVersion toGet(ObjectId object, EVersion need) {
        PgLogEntry latest = core.log.latest(object);
        return latest != null
                        && latest.op() == PgLogEntry.Op.LOST_REVERT
                        && latest.version().equals(need)
                ? latest.revertingTo()
                : need;
    }

    /**
     * Returns the newest version of an unfound object that any OSD has, including this one; zero if there is none.
     * Ceph: pick_newest_available.
     */
    public EVersion newestAvailable(ObjectId object) {
        EVersion newest = olderHere(object);
        for (Map.Entry<PgShard, PgInfo> e : core.peerInfo.entrySet()) {
            EVersion theirs = olderThere(e.getKey(), e.getValue(), object);
            newest = theirs.compareTo(newest) > 0 ? theirs : newest;
        }
        return newest;
    }

    private EVersion olderHere(ObjectId object) {
        PgMissing.Item item = core.missing.find(object);
        return item == null ? EVersion.ZERO : item.have();
    }

    /**
     * Returns the outdated version that a peer still has of a missing object, or zero if it has none. Unlike in Ceph,
     * the peer may be a stray.
     */
    private EVersion olderThere(PgShard peer, PgInfo theirs, ObjectId object) {
        MissingSet theirMissing = core.peerMissing.get(peer);
        if (theirMissing == null
                || !core.map.isUp(peer.osd())
                || theirs.isEmpty()
                || object.compareTo(theirs.lastBackfill()) > 0) {
            return EVersion.ZERO;
        }
        PgMissing.Item item = theirMissing.find(object);
        if (item != null) {
            return item.have();
        }
        boolean reachesBack = theirs.lastUpdate().compareTo(core.log.tail()) >= 0;
        PgLogEntry next = reachesBack ? core.log.firstAbout(object, theirs.lastUpdate()) : null;
        return next == null ? EVersion.ZERO : next.priorVersion();
    }

    private boolean has(PgShard peer, PgInfo theirs, ObjectId object, EVersion need) {
        MissingSet theirMissing = core.peerMissing.get(peer);
        return theirMissing != null // otherwise its log may have divergent entries
                && core.map.isUp(peer.osd())
                && !theirs.isEmpty()
                && (theirs.lastUpdate().compareTo(need) >= 0 || isSkippedUpTo(need, peer, theirs))
                && (!isUnknown(need) || theirs.lastUpdate().compareTo(core.log.tail()) >= 0)
                && !isIncompleteAt(peer, object)
                && !theirMissing.contains(object);
    }

    /**
     * Returns whether a shard is up to date for {@code version} although its log ends earlier, because all entries in
     * between are partial writes that skip it.
     */
    private boolean isSkippedUpTo(EVersion version, PgShard peer, PgInfo theirs) {
        EVersion head = theirs.lastUpdate();
        return core.participants.contains(peer)
                && head.compareTo(core.log.tail()) >= 0
                && !core.map.redundancy().isReplicated()
                && EcPartialWrites.firstLacked(core.log.streamAfter(head), head, peer.shard())
                                .compareTo(version)
                        > 0;
    }

    /**
     * Returns whether every OSD that might have unfound objects has answered, has no data, or was marked lost. Ceph:
     * all_unfound_are_queried_or_lost.
     */
    public boolean isExhausted() {
        for (PgShard peer : allCandidates()) {
            PgInfo info = core.peerInfo.get(peer);
            boolean heard = core.peerMissing.containsKey(peer)
                    || info != null && (info.isEmpty() || info.doesNotExist())
                    || core.purged.contains(peer)
                    || !core.map.exists(peer.osd());
            if (!heard && core.map.lostAt(peer.osd()) <= core.map.upFrom(peer.osd())) {
                return false;
            }
        }
        return true;
    }
}
