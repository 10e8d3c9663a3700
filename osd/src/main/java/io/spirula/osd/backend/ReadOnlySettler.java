package io.spirula.osd.backend;

import io.spirula.common.message.pg.OsdPgTrim;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import io.spirula.osd.store.Transaction;
import java.util.ArrayList;
import java.util.List;

/**
 * Settles the writes that a read-only, erasure-coded PG shows to readers. Its members all have the same log, but cannot
 * know whether the absent ones have its last writes. Peering with those could undo a write that a client has seen, so
 * all members first record that it has settled. Writes that nobody reads can still be undone.
 *
 * <p>A replicated PG needs nothing of this, because its peering keeps the longest log.
 */
public final class ReadOnlySettler {
    private final PgMembership pg;
    private final PgStorage storage;
    private final PgTasks tasks;
    private final List<Runnable> waiting = new ArrayList<>(0);

    /** The version that all members have recorded in this interval. An earlier attempt may have reached only some. */
    private EVersion confirmed = EVersion.ZERO;

    private EVersion requested = EVersion.ZERO;
    private int awaited;

    ReadOnlySettler(PgMembership pg, PgStorage storage, PgTasks tasks) {
        this.pg = pg;
        this.storage = storage;
        this.tasks = tasks;
    }

    /** Returns whether a reader may see a version. */
    public boolean isSettled(EVersion version) {
        return !pg.isReadOnly() || pg.members().isReplicated() || version.compareTo(confirmed) <= 0;
    }

    /** Settles a version, unless another one is in flight. Runs {@code again} after either, within this interval. */
    public void settle(EVersion version, Runnable again) {
        waiting.add(again);
        if (awaited == 0) {
            EVersion known = pg.log().rollbacks().settled();
            requested = known.compareTo(version) > 0 ? known : version;
            List<PgShard> others = pg.members().others();
            awaited = others.size() + 1;
            others.forEach(this::send);
            record(requested, this::confirm);
        }
    }

    private void send(PgShard to) {
        pg.send(to, new OsdPgTrim(pg.epoch(), pg.id().at(to.shard()), requested));
    }

    private void record(EVersion version, Runnable durable) {
        Transaction transaction = new Transaction().follow(storage.collection());
        pg.members().shown(version, transaction);
        storage.store().submit(transaction, tasks.inThisInterval(durable));
    }

    /** Handles the primary's request, or on the primary a member's confirmation. */
    void received(EVersion version) {
        if (!pg.isPrimary()) {
            requested = version;
            record(version, () -> send(pg.map().primary()));
        } else if (awaited > 0 && version.equals(requested)) {
            confirm();
        }
    }

    private void confirm() {
        if (--awaited == 0) {
            confirmed = requested;
            List<Runnable> ready = List.copyOf(waiting);
            waiting.clear();
            ready.forEach(Runnable::run);
        }
    }

    void reset() {
        waiting.clear();
        confirmed = EVersion.ZERO;
        awaited = 0;
    }
}
