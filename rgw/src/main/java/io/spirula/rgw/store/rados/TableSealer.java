package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.omap.ShardState.Phase;
import io.spirula.rgw.store.rados.omap.ShardState.ShardRef;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Seals a table if one of its sections is empty. A table of one idle shard needs one write. The steps for others are:
 *
 * <ol>
 *   <li>mark all shards as SEALING, from the first to the last: from here on, changes wait;
 *   <li>check for entries of the section in all shards;
 *   <li>if there is none, mark the first shard as SEALED, which decides, and then the others; otherwise open all again.
 * </ol>
 *
 * A gateway that finds a shard SEALING for too long ends the attempt. It opens the first shard before any other one, so
 * that the attempt cannot succeed later.
 */
final class TableSealer {
    private record SealingShard(Bytes object, ShardState state) {}

    private final ShardOmapStore objects;
    private final Resharder resharder;
    private final ShardMap shards;
    private final Bytes first;
    private final List<SealingShard> marked = new ArrayList<>();

    TableSealer(Resharder resharder, ShardMap shards) {
        this.resharder = resharder;
        this.shards = shards;
        objects = shards.objects();
        first = shards.first().object;
    }

    /** Seals the table if a section is empty. Returns false if the section has entries. */
    CompletableFuture<Boolean> seal(TableSection section) {
        return firstEntry(first, section).thenCompose(page -> {
            if (!page.state().equals(ShardState.INITIAL)) {
                return sealInSteps(section);
            }
            ShardWrite write = ShardWrite.of(page.state())
                    .expectUnchanged(page)
                    .state(page.state().in(Phase.SEALED));
            return page.pairs().isEmpty()
                    ? objects.write(first, write)
                            .thenCompose(done -> done ? ShortCircuitSteps.done(true) : sealInSteps(section))
                    : ShortCircuitSteps.done(false);
        });
    }

    private CompletableFuture<Boolean> sealInSteps(TableSection section) {
        ShardRef attempt = new ShardRef(Bytes.EMPTY, shards.newObject());
        return AsyncLoop.follow(
                        shards.first(),
                        shard -> mark(shard, attempt).thenApply(state -> {
                            if (state.phase() == Phase.SEALED) {
                                return Optional.empty(); // The whole table is sealed already.
                            }
                            boolean isMarked = attempt.equals(state.moving());
                            return isMarked
                                    ? Optional.ofNullable(state.next()).map(shards::follow)
                                    : Optional.of(shard);
                        }))
                .thenCompose(v -> marked.isEmpty()
                        ? ShortCircuitSteps.done(true)
                        : isEmpty(section).thenCompose(this::decide));
    }

    /**
     * Puts a shard into the phase SEALING, which blocks writes while the table is checked for emptiness. Returns the
     * new state, or the shard's previous state if the caller must try this shard again.
     */
    private CompletableFuture<ShardState> mark(TableShard shard, ShardRef attempt) {
        boolean isFirst = shard.object.equals(first);
        return resharder
                .refresh(shards, shard)
                .exceptionallyCompose(
                        error -> isFirst ? CompletableFuture.failedFuture(error) : failIfLost(shard, error))
                .thenCompose(state -> {
                    state.requireIntact(shards.table);
                    if (state.isTransient() && state.phase() != Phase.SEALING) {
                        return resharder.takeOver(shards, shard, state).thenApply(v -> state);
                    }
                    if (isFirst && state.phase() == Phase.SEALED) {
                        return CompletableFuture.completedFuture(state);
                    }
                    if (isFirst && state.phase() == Phase.SEALING) {
                        throw new StoreException("table '" + shards.table + "' is being sealed by another request");
                    }
                    ShardState sealing = new ShardState(Phase.SEALING, state.next(), attempt);
                    return objects.write(shard.object, ShardWrite.of(state).state(sealing))
                            .thenApply(written -> {
                                if (written) {
                                    marked.add(new SealingShard(shard.object, sealing));
                                }
                                return written ? sealing : state;
                            });
                });
    }

    /**
     * Fails with {@code error}, unless the shard is lost. A table that has lost a shard must not seem to be removed.
     */
    private CompletableFuture<ShardState> failIfLost(TableShard shard, Throwable error) {
        return RadosErrors.of(error) instanceof StoreException.TableOrBlobNotFound
                ? resharder
                        .handleMissingShard(shards, shard)
                        .thenCompose(lost -> CompletableFuture.failedFuture(lost ? shards.lost(shard) : error))
                : CompletableFuture.failedFuture(error);
    }

    private CompletableFuture<Boolean> isEmpty(TableSection section) {
        return AsyncLoop.map(marked, shard -> firstEntry(shard.object, section))
                .thenApply(pages -> pages.stream().allMatch(page -> page.pairs().isEmpty()));
    }

    private CompletableFuture<ShardOmapStore.Page> firstEntry(Bytes shard, TableSection section) {
        Bytes start = OmapKeys.before(section.code(), Bytes.EMPTY, Bytes.EMPTY);
        return objects.list(shard, start, Bytes.wrap(new byte[] {section.code()}), 1);
    }

    private CompletableFuture<Boolean> decide(boolean isEmpty) {
        Phase phase = isEmpty ? Phase.SEALED : Phase.OPEN;
        return change(marked.getFirst(), phase).thenCompose(decided -> {
            if (!decided) {
                throw new StoreException("table '" + shards.table + "' was not sealed in time");
            }
            // The first shard has decided. If the others cannot follow now, end() completes them later.
            List<SealingShard> others = marked.subList(1, marked.size());
            return resharder
                    .background()
                    .run(
                            "end the sealing of table " + shards.table,
                            () -> AsyncLoop.each(others, shard -> change(shard, phase)))
                    .thenApply(v -> isEmpty);
        });
    }

    private CompletableFuture<Boolean> change(SealingShard shard, Phase phase) {
        ShardState next = new ShardState(phase, shard.state.next(), null);
        return objects.write(shard.object, ShardWrite.of(shard.state).state(next));
    }

    /**
     * Finishes another gateway's abandoned attempt to seal the table against new entries. The table's first shard
     * records the decision: if it is sealed, this shard is sealed too, and otherwise this shard is reopened.
     */
    CompletableFuture<Boolean> end(TableShard shard, ShardState state) {
        return objects.state(first).thenCompose(found -> {
            Phase phase = found.phase() == Phase.SEALED ? Phase.SEALED : Phase.OPEN;
            boolean mayContinue = Objects.equals(found.moving(), state.moving());
            return (mayContinue ? change(new SealingShard(first, found), Phase.OPEN) : ShortCircuitSteps.done(true))
                    .thenCompose(ended -> ended && !shard.object.equals(first)
                            ? change(new SealingShard(shard.object, state), phase)
                            : ShortCircuitSteps.done(ended));
        });
    }
}
