package io.spirula.osd.peering;

import io.spirula.common.pg.PgInfo;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgLogSlice;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.osd.layout.RedundancyScheme;
import io.spirula.osd.pglog.EcPartialWrites;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The newest write that an erasure-coded PG keeps when it peers. Later writes are rolled back. A shard counts as having
 * the log entries after its head that {@linkplain EcPartialWrites skip it}.
 *
 * @param log the newest PG log, cut after that write
 * @param info the PG info after that write
 * @param revertedShards the shards that lack a write which they had committed, because their disk reverted to an
 *     earlier state
 * @param having the shards that have that write
 * @param isDoubtful whether a later write may have been acknowledged, because only one restarted shard lacks it
 */
record EcCommonLogHead(
        PgLogSlice log, PgInfo info, SortedSet<PgShard> revertedShards, Set<PgShard> having, boolean isDoubtful) {
    /**
     * Computes the newest write to keep from the shards' PG infos and the newest PG log.
     *
     * @param candidates the infos of the complete shards of the last active interval
     * @param newest the info of the candidate with the newest log
     * @param log that candidate's log, starting at the oldest head among the shards that it covers
     * @param restarted the candidates whose OSDs have booted since they were last active, so that their disks may have
     *     reverted to an earlier state
     * @param minSize the number of shards that must have a write which a restarted one lacks
     */
    static EcCommonLogHead of(
            SortedMap<PgShard, PgInfo> candidates,
            PgInfo newest,
            PgLogSlice log,
            RedundancyScheme redundancy,
            Set<PgShard> restarted,
            int minSize) {
        EVersion settled = newest.logTail();
        TreeSet<EVersion> versions = new TreeSet<>();
        for (PgInfo info : candidates.values()) {
            settled = info.settled().compareTo(settled) > 0 ? info.settled() : settled;
            versions.add(info.lastUpdate()); // after a split, a head need not be the version of an entry
        }
        versions.add(settled);
        log.entries().forEach(entry -> versions.add(entry.version()));

        TreeMap<PgShard, EVersion> reached = new TreeMap<>();
        TreeSet<PgShard> goneBack = new TreeSet<>();
        for (Map.Entry<PgShard, PgInfo> e : candidates.entrySet()) {
            EVersion head = e.getValue().lastUpdate();
            EVersion lacked = EcPartialWrites.firstLacked(
                    log.entries().stream(), head, e.getKey().shard());
            if (head.compareTo(newest.logTail()) < 0 || lacked.compareTo(settled) <= 0) {
                goneBack.add(e.getKey());
            } else {
                reached.put(e.getKey(), Objects.requireNonNull(versions.lower(lacked)));
            }
        }
        Predicate<List<PgShard>> mayBeAcknowledged = having -> having.size() >= minSize
                && redundancy.isRecoverable(having)
                && reached.keySet().stream()
                        .allMatch(member -> having.contains(member)
                                ? !Objects.requireNonNull(candidates.get(member))
                                        .hasMissing()
                                : restarted.contains(member));
        EVersion head = newestRestorable(reached, mayBeAcknowledged.or(having -> canLoseAny(having, redundancy)));
        EVersion doubtful = newestRestorable(
                reached,
                having -> reached.keySet().stream().allMatch(one -> having.contains(one) || restarted.contains(one)));
        PgLogSlice kept = upTo(log, head);
        // Writes that skip a shard change no object's size, so the statistics of a skipped member are right.
        PgInfo closest = candidates.entrySet().stream()
                .filter(e -> head.equals(reached.get(e.getKey())))
                .map(Map.Entry::getValue)
                .max(Comparator.comparing(PgInfo::lastUpdate))
                .orElseThrow();
        reached.values().removeIf(version -> version.compareTo(head) < 0);
        return new EcCommonLogHead(
                kept,
                PgInfoUpdates.withUpdate(closest, head, head, lastUserVersion(closest, kept)),
                goneBack,
                reached.keySet(),
                doubtful.compareTo(head) > 0);
    }

    /**
     * Returns the infos with each settled version lowered to one that enough shards may have reached. A read-only PG
     * may have noted a version on only some members, and others may have undone the write since. The note stays if a
     * single reverted disk explains it, because the write may then have been acknowledged.
     *
     * @param unheard a shard for each position that has not answered, and may have every write
     */
    static SortedMap<PgShard, PgInfo> withoutUnfinishedSettling(
            SortedMap<PgShard, PgInfo> candidates,
            PgLogSlice log,
            RedundancyScheme redundancy,
            Set<PgShard> restarted,
            List<PgShard> unheard) {
        SortedMap<PgShard, EVersion> lacked = new TreeMap<>();
        candidates.forEach((member, info) -> lacked.put(
                member, EcPartialWrites.firstLacked(log.entries().stream(), info.lastUpdate(), member.shard())));
        Function<EVersion, List<PgShard>> lacking = version -> lacked.entrySet().stream()
                .filter(e -> e.getValue().compareTo(version) <= 0)
                .map(Map.Entry::getKey)
                .toList();
        Predicate<EVersion> mayStay = version -> {
            List<PgShard> without = lacking.apply(version);
            List<PgShard> mayHave = new ArrayList<>(candidates.keySet());
            mayHave.removeAll(without);
            mayHave.removeIf(member -> mayLackData(Objects.requireNonNull(candidates.get(member)), version));
            mayHave.addAll(unheard);
            return redundancy.isRecoverable(mayHave) || without.size() <= 1 && restarted.containsAll(without);
        };
        SortedMap<PgShard, PgInfo> result = new TreeMap<>(candidates);
        result.replaceAll((_, info) -> mayStay.test(info.settled())
                ? info
                : info.toBuilder()
                        .settled(log.entries().reversed().stream()
                                .map(PgLogEntry::version)
                                .filter(version -> version.compareTo(info.settled()) < 0 && mayStay.test(version))
                                .findFirst()
                                .orElse(EVersion.ZERO))
                        .build());
        return result;
    }

    /** Returns whether a shard may have got a write's entry from peering. One that has noted the write counts. */
    private static boolean mayLackData(PgInfo info, EVersion version) {
        return info.hasMissing()
                && info.lastComplete().compareTo(version) < 0
                && info.settled().compareTo(version) < 0;
    }

    /**
     * Returns the version of the newest write that peering keeps. A write is kept if all shards have it. It is also
     * kept if only one shard lacks it and the others suffice: if the object could survive the loss of another shard, or
     * if the one shard may have lost the write and min_size accepts writes to the others. Later writes are rolled back,
     * because they would leave their objects with too little redundancy.
     *
     * <p>Ceph also rolls back writes that a single shard lacks, and so loses acknowledged writes if one disk has
     * reverted to an earlier state.
     */
    private static EVersion newestRestorable(SortedMap<PgShard, EVersion> reached, Predicate<List<PgShard>> suffice) {
        TreeSet<EVersion> versions = new TreeSet<>(reached.values());
        for (EVersion version : versions.descendingSet()) {
            List<PgShard> having = reached.entrySet().stream()
                    .filter(e -> e.getValue().compareTo(version) >= 0)
                    .map(Map.Entry::getKey)
                    .toList();
            if (having.size() == reached.size() - 1 && suffice.test(having)) {
                return version;
            }
        }
        return versions.getFirst();
    }

    private static boolean canLoseAny(List<PgShard> members, RedundancyScheme redundancy) {
        return members.stream()
                .allMatch(lost -> redundancy.isRecoverable(
                        members.stream().filter(member -> !member.equals(lost)).toList()));
    }

    /** Returns a log without the entries after a version. */
    static PgLogSlice upTo(PgLogSlice log, EVersion head) {
        List<PgLogEntry> kept = log.entries().stream()
                .filter(entry -> entry.version().compareTo(head) <= 0)
                .toList();
        return new PgLogSlice(head, log.tail(), kept, head, log.rollbackInfoTrimmedTo(), log.dups());
    }

    /** Returns the last_user_version that a PG info has after the entries of {@code log} are appended. */
    static long lastUserVersion(PgInfo info, PgLogSlice log) {
        return log.entries().stream().mapToLong(PgLogEntry::userVersion).reduce(info.lastUserVersion(), Math::max);
    }

    /**
     * Returns whether every acknowledged write is certain to be known to a shard that has answered during peering. That
     * is so if these shards suffice to reconstruct an object, because a partial write never skips that many shards.
     * Shards whose disks were replaced or reverted do not count.
     *
     * @param started the last epoch in which the PG is known to have become active
     */
    boolean isCertain(SortedMap<PgShard, PgInfo> infos, int started, RedundancyScheme redundancy) {
        return redundancy.isRecoverable(infos.entrySet().stream()
                .filter(e -> !e.getValue().isIncomplete() && e.getValue().lastEpochStarted() >= started)
                .map(Map.Entry::getKey)
                .filter(member -> !revertedShards.contains(member))
                .toList());
    }
}
