package io.spirula.osd.recovery;

import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.layout.StripeLayout;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.pgcore.PgListener;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import io.spirula.osd.queue.HedgedReadPolicy;
import io.spirula.osd.store.ObjectChange;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A check that the primary's replica or shard of an object is current, before the primary uses its metadata. A disk
 * that has lost a write holds an older copy with valid checksums, or none, or one that was deleted. The PG log reveals
 * that only while it has an entry for the object. Otherwise the primary asks other members for their versions.
 *
 * <p>A version is current if two replicas agree on it, or m + 1 shards, because at most m shards may be bad. So one or
 * m members are asked first, and the others only if one of these is slow or disagrees. All copies that lack the newest
 * version are then marked as missing. No copy is ever removed because others lack the object.
 */
final class PrimaryCopyCheck {
    private final PgMembership pg;
    private final PgStorage storage;
    private final PgTasks tasks;
    private final PgListener listener;
    private final HedgedReadPolicy hedging;
    private final PeerVersionQueries queries;
    private final ObjectContext loaded;
    private final ObjectId object;
    private final EVersion own;
    private final Runnable done;
    /** The version that each member has reported, including this OSD; zero if the member lacks the object. */
    private final TreeMap<PgShard, EVersion> versions = new TreeMap<>();

    private final ArrayDeque<PgShard> notAsked = new ArrayDeque<>();
    private int awaited;
    private boolean over;

    /** @param done runs when the stale copies are marked as missing, but not if the interval ends before */
    PrimaryCopyCheck(
            PgMembership pg,
            PgStorage storage,
            PgTasks tasks,
            PgListener listener,
            HedgedReadPolicy hedging,
            PeerVersionQueries queries,
            ObjectContext loaded,
            Runnable done) {
        this.pg = pg;
        this.storage = storage;
        this.tasks = tasks;
        this.listener = listener;
        this.hedging = hedging;
        this.queries = queries;
        this.done = done;
        this.loaded = loaded;
        object = loaded.id();
        own = loaded.summary().version();
    }

    void start() {
        PgLogEntry latest = pg.log().latest(object);
        if (latest != null) {
            if (latest.isDelete() && !own.equals(EVersion.ZERO)) {
                pg.logError("removing the leftover copy of the deleted object " + object);
                storage.submit(transaction -> transaction.add(storage.collection(), new ObjectChange.Remove(object)));
                storage.contexts().changed(object);
            } else if (!own.equals(pg.log().versionOf(object))) {
                // A newer copy has a divergent write. A stray that was removed keeps no record of such a write.
                listener.reportStaleCopy(pg.self(), object, latest.version());
                tasks.soon(done); // a request looks at the missing set again only if it has waited for the lock
                return;
            }
            done.run();
            return;
        }
        versions.put(pg.self(), own);
        pg.members().having(object).stream()
                .filter(member ->
                        !member.equals(pg.self()) && pg.members().participants().contains(member))
                .filter(member -> !pg.members().unfound().isIncompleteAt(member, object))
                .sorted(Comparator.comparing(member -> !isWitness(member) || hedging.isSlow(member.osd())))
                .forEach(notAsked::add);
        ask(witnessesNeeded(pg));
        if (awaited == 0) {
            end();
        } else if (!notAsked.isEmpty()) {
            tasks.later(hedging.usual(), () -> ask(Integer.MAX_VALUE));
        }
    }

    /** Returns the number of other members that must agree with the primary. */
    static int witnessesNeeded(PgMembership pg) {
        return pg.map().redundancy() instanceof StripeLayout layout
                ? layout.shards() - layout.dataShards().size()
                : 1;
    }

    /** Returns whether a member's version is evidence. A backfill target's only repeats that of a primary. */
    private boolean isWitness(PgShard member) {
        return !pg.members().backfillTargets().contains(member);
    }

    private void ask(int most) {
        for (int i = 0; i < most && !over && !notAsked.isEmpty(); i++) {
            PgShard member = notAsked.remove();
            awaited++;
            queries.version(member, object, version -> answered(member, version));
        }
    }

    private void answered(PgShard member, Optional<EVersion> version) {
        awaited--;
        if (over) {
            return;
        }
        version.ifPresent(theirs -> versions.put(member, theirs));
        if (witnessesOf(own).size() > witnessesNeeded(pg)) {
            end();
            return;
        }
        if (awaited == 0 || !version.equals(Optional.of(own))) {
            ask(Integer.MAX_VALUE);
        }
        if (awaited == 0) {
            end();
        }
    }

    private List<PgShard> witnessesOf(EVersion version) {
        return versions.keySet().stream()
                .filter(member -> isWitness(member) && version.equals(versions.get(member)))
                .toList();
    }

    private void end() {
        over = true;
        EVersion newest = Collections.max(versions.values());
        List<PgShard> having = witnessesOf(newest);
        boolean isOutvoted = witnessesOf(EVersion.ZERO).size() > having.size();
        boolean isReplicated = pg.members().isReplicated();
        boolean isLeftover = own.equals(EVersion.ZERO)
                && isOutvoted
                && (isReplicated || !pg.map().redundancy().isRecoverable(having));
        if (isReplicated && isOutvoted && own.equals(newest)) {
            // Recovery could revive a deleted object, and a removal could destroy the last copy of a lost one.
            pg.logError("most members lack " + object + ", which may have been deleted");
            loaded.dispute();
            storage.damaged().add(object);
        } else if (!isLeftover) {
            if (isReplicated
                    && !newest.equals(EVersion.ZERO)
                    && witnessesOf(EVersion.ZERO).size() >= having.size()) {
                pg.logError("half of the members lack " + object + ", which may have been deleted; restoring it");
            }
            versions.forEach((member, version) -> {
                if (!version.equals(newest)) {
                    listener.reportStaleCopy(member, object, newest);
                }
            });
        }
        done.run();
    }
}
