package io.spirula.rgw.rotation;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.admin.GatedFormat;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.keyring.KeyPurpose;
import io.spirula.rgw.keyring.KeyRing;
import io.spirula.rgw.keyring.KeySet;
import io.spirula.rgw.keyring.RingKey;
import io.spirula.rgw.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Rotates and retires keys in all zones. Its only state is that of the keys, so a command that was interrupted is
 * completed by running it again, in any zone. Failures and refusals are {@link StoreException}s.
 *
 * <p>A key encrypts only once all zones have it. A retired key is erased only after {@link #HOLD} and a second scan,
 * because no scan can see a request in progress or a gateway that has paused.
 *
 * @param zones all zones of the realm, this one first
 * @param out gets lines for the operator
 */
public record KeyRotation(KeyRing ring, List<KeyZone> zones, Reactor reactor, Consumer<String> out) {
    /** The time for which a retired key stays in the ring. */
    public static final Duration HOLD = Duration.ofDays(7);

    /** The largest number of keys of one purpose. A request may have to try them all. */
    private static final int MAX_KEYS = 100;

    private static final int MAX_ATTEMPTS = 5;
    private static final Duration RETRY = Duration.ofSeconds(3);

    /**
     * Replaces the keys of some purposes, and rewraps what the old ones wrap. Tokens come first, and do not wait for a
     * zone that is away.
     *
     * @param retires whether to {@link #retire} the old keys
     */
    public CompletableFuture<Void> rotate(Set<KeyPurpose> purposes, boolean retires) {
        List<KeyPurpose> stored = ofStoredData(purposes);
        return requireRing()
                .thenCompose(
                        x -> purposes.contains(KeyPurpose.TOKENS) ? rotateTokens(retires) : CompletableFuture.allOf())
                .thenCompose(x -> synchronize())
                // The key of an unfinished rotation is not reused, because it may be the one that has leaked.
                .thenCompose(x -> AsyncLoop.map(stored, this::add))
                .thenCompose(added -> introduce(added, RingKey.State.ROTATING))
                .thenCompose(x -> rewrap(purposes))
                .thenCompose(x -> AsyncLoop.each(
                        retires ? stored : List.<KeyPurpose>of(), purpose -> retire(purpose, KeyUseScan.Mode.REWRAP)));
    }

    /** Moves all that replaced keys wrap to the primary keys, which completes their rotation. */
    public CompletableFuture<Void> rewrap(Set<KeyPurpose> purposes) {
        List<KeyPurpose> stored = ofStoredData(purposes);
        return requireRing()
                .thenCompose(x -> synchronize())
                .thenCompose(keys -> AsyncLoop.each(
                                stored, purpose -> scanAll(purpose, KeyUseScan.Mode.REWRAP, List.of()))
                        .thenCompose(x -> advance(
                                stored.stream()
                                        .flatMap(purpose -> keys.primary(purpose).stream())
                                        .toList(),
                                RingKey.State.ACTIVE)));
    }

    /**
     * Retires the replaced keys of some purposes, and erases those that were retired {@link #HOLD} ago. Keys for tokens
     * are erased at once. Fails if another key still wraps something.
     */
    public CompletableFuture<Void> retire(Set<KeyPurpose> purposes) {
        return requireRing()
                .thenCompose(x -> purposes.contains(KeyPurpose.TOKENS) ? retireTokens() : CompletableFuture.allOf())
                .thenCompose(x -> synchronize())
                .thenCompose(
                        x -> AsyncLoop.each(ofStoredData(purposes), purpose -> retire(purpose, KeyUseScan.Mode.COUNT)));
    }

    private static List<KeyPurpose> ofStoredData(Set<KeyPurpose> purposes) {
        return Stream.of(KeyPurpose.SECRETS, KeyPurpose.SSE)
                .filter(purposes::contains)
                .toList();
    }

    private CompletableFuture<Void> requireRing() {
        return replaceMasterKey().thenAccept(KeyRotation::requireNone);
    }

    private static void requireNone(List<String> waiting) {
        if (!waiting.isEmpty()) {
            throw new StoreException(
                    "the key ring needs 'radosgw-admin upgrade finalize' in zone " + waiting.getFirst());
        }
    }

    /** Exchanges the keys with all zones, and returns the names of those that cannot use a ring yet. */
    private CompletableFuture<List<String>> exchangeWithAll() {
        Map<String, Integer> levels = new TreeMap<>();
        return AsyncLoop.each(zones, zone -> exchange(zone).thenAccept(state -> levels.put(zone.name(), state.level())))
                .thenApply(x -> GatedFormat.RELEASE_0_2.waitsFor(levels));
    }

    /**
     * Replaces the master key of release 0.1 by the ring, if there is one. Returns the names of the zones that prevent
     * it, because they run release 0.2 on a store that was never finalized.
     */
    CompletableFuture<List<String>> replaceMasterKey() {

        return ring.primary(KeyPurpose.TOKENS)
                .thenCompose(x -> ring.masterKey())
                .thenCompose(master -> master.keys().isEmpty()
                        ? completedFuture(List.<String>of())
                        : exchangeWithAll()
                                .thenCompose(waiting -> waiting.isEmpty()
                                        ? replace(master).thenApply(x -> waiting)
                                        : completedFuture(waiting)));
    }

    private CompletableFuture<Void> replace(KeySet master) {
        // A master key that a backup has brought back must not open sessions.
        return ring.store()
                .update(keys -> keys.with(
                        keys.primary(KeyPurpose.TOKENS).isEmpty() ? master.keys() : master.of(KeyPurpose.SSE)))
                .thenCompose(keys -> AsyncLoop.map(
                        Stream.of(KeyPurpose.TOKENS, KeyPurpose.SSE)
                                .filter(purpose -> keys.primary(purpose).isEmpty())
                                .toList(),
                        purpose -> keys.of(purpose).stream()
                                .filter(RingKey::isUnfinished)
                                .findFirst()
                                .map(CompletableFuture::completedFuture)
                                .orElseGet(() -> add(purpose))))
                .thenCompose(added -> introduce(added, RingKey.State.ACTIVE))
                .thenCompose(x -> ring.removeMasterKey(master))
                .thenAccept(x -> {});
    }

    /** Brings new keys to all zones, and then makes them the primary ones. */
    private CompletableFuture<Void> introduce(List<RingKey> added, RingKey.State state) {
        return synchronize().thenCompose(x -> advance(added, state));
    }

    private CompletableFuture<RingKey> add(KeyPurpose purpose) {
        return ring.store()
                .update(keys -> {
                    if (keys.of(purpose).size() >= MAX_KEYS) {
                        throw new StoreException("the ring has " + MAX_KEYS + " " + purpose.label()
                                + " keys: 'radosgw-admin keyring retire' removes old ones");
                    }
                    return ring.withNewKey(keys, purpose, RingKey.State.PENDING);
                })
                .thenApply(keys -> {
                    out.accept("added the " + keys.of(purpose).getFirst());
                    return keys.of(purpose).getFirst();
                });
    }

    private CompletableFuture<Void> advance(List<RingKey> chosen, RingKey.State state) {
        return ring.store()
                .update(keys -> keys.advanced(chosen, state, now()))
                .thenCompose(x -> synchronize())
                .thenAccept(x -> {});
    }

    private CompletableFuture<Void> rotateTokens(boolean retires) {
        return synchronizeReachable()
                .thenCompose(x -> add(KeyPurpose.TOKENS))
                .thenCompose(key -> synchronizeReachable()
                        .thenCompose(x -> ring.store()
                                .update(keys -> keys.advanced(List.of(key), RingKey.State.ACTIVE, now())
                                        .withoutTokenKeysReplacedBefore(
                                                ring.clock().earliestNow().minus(KeySet.TOKEN_GRACE)))))
                .thenCompose(x -> retires ? retireTokens() : synchronizeReachable());
    }

    private CompletableFuture<Void> retireTokens() {
        return ring.store()
                .reload()
                .thenCompose(before -> ring.store()
                        .update(keys -> keys.withoutTokenKeysReplacedBefore(Instant.MAX))
                        .thenCompose(after -> {
                            List<RingKey> gone = before.without(
                                            key -> after.find(key.id()).isPresent())
                                    .of(KeyPurpose.TOKENS);
                            gone.forEach(key -> out.accept("erased the " + key + ", which ends its sessions"));
                            if (gone.isEmpty()) {
                                out.accept("there is no old tokens key;"
                                        + " 'keyring rotate --purpose tokens --retire' ends all sessions");
                            }
                            return synchronizeReachable();
                        }));
    }

    private CompletableFuture<Void> retire(KeyPurpose purpose, KeyUseScan.Mode mode) {
        return synchronize().thenCompose(keys -> {
            Map<Boolean, List<RingKey>> isRetired = keys.replaced(purpose).stream()
                    .collect(Collectors.partitioningBy(key -> key.state() == RingKey.State.RETIRED));
            List<RingKey> old = requireNonNull(isRetired.get(false));
            List<RingKey> due = requireNonNull(isRetired.get(true)).stream()
                    .filter(key -> key.since().plus(HOLD).isBefore(ring.clock().earliestNow()))
                    .toList();
            if (old.isEmpty()) {
                out.accept("there is no " + purpose.label() + " key to retire");
                return erase(purpose, due);
            }
            return scanAll(purpose, mode, old)
                    .thenCompose(x -> advance(old, RingKey.State.RETIRED))
                    .thenRun(() -> old.forEach(key -> out.accept(
                            "retired the " + key + "; a retirement after " + seconds(now().plus(HOLD)) + " erases it")))
                    .thenCompose(x -> erase(purpose, due));
        });
    }

    private CompletableFuture<Void> erase(KeyPurpose purpose, List<RingKey> due) {
        if (due.isEmpty()) {
            return CompletableFuture.allOf();
        }
        var erasure =
                new KeyZone.Offer(KeySet.EMPTY, due.stream().map(RingKey::id).toList());
        // The zones' periodic exchange can bring a key back to a zone while another one still has it.
        return scanAll(purpose, KeyUseScan.Mode.BEFORE_ERASURE, due)
                .thenCompose(x -> persistently(() -> AsyncLoop.each(zones, zone -> zone.exchange(erasure))
                        .thenCompose(y -> synchronize())
                        .thenAccept(keys -> {
                            if (erasure.erased().stream()
                                    .anyMatch(id -> keys.find(id).isPresent())) {
                                throw new StoreException("another zone keeps bringing back an erased key");
                            }
                        })))
                .thenRun(() -> due.forEach(key -> out.accept("erased the " + key)));
    }

    /** Scans all zones. Fails at the end if there was a problem, or if one of the keys {@code unwanted} is in use. */
    CompletableFuture<Void> scanAll(KeyPurpose purpose, KeyUseScan.Mode mode, List<RingKey> unwanted) {
        List<String> obstacles = new ArrayList<>();
        return AsyncLoop.each(
                        zones,
                        zone -> scan(zone, purpose, mode).thenAccept(result -> {
                            result.problems().forEach(line -> obstacles.add("zone " + zone.name() + ": " + line));
                            unwanted.stream()
                                    .filter(key -> result.uses().containsKey(key.id()))
                                    .forEach(key -> obstacles.add("the " + key + " still protects "
                                            + result.uses().get(key.id()) + " " + items(purpose) + " in zone "
                                            + zone.name() + ": run 'radosgw-admin keyring rewrap' first"));
                        }))
                .thenRun(() -> {
                    if (!obstacles.isEmpty()) {
                        obstacles.stream().skip(1).forEach(out);
                        throw new StoreException(obstacles.getFirst());
                    }
                });
    }

    private CompletableFuture<KeyUseScan.Progress> scan(KeyZone zone, KeyPurpose purpose, KeyUseScan.Mode mode) {
        return AsyncLoop.iterate(
                KeyUseScan.Progress.start(purpose, mode),
                from -> persistently(() -> zone.scan(from)).thenApply(now -> {
                    out.accept("zone " + zone.name() + ": checked " + now.seen() + " " + items(purpose)
                            + (mode == KeyUseScan.Mode.REWRAP ? ", rewrapped " + now.rewrapped() : "")
                            + (now.next() == null ? "" : " so far"));
                    return now.next() == null ? LoopStep.last(now) : LoopStep.next(now);
                }));
    }

    private static String items(KeyPurpose purpose) {
        return purpose == KeyPurpose.SECRETS ? "records" : "objects";
    }

    /** Repeats a step that has failed, so that the restart of a gateway does not end hours of work. */
    private <T> CompletableFuture<T> persistently(Supplier<CompletableFuture<T>> step) {
        return AsyncLoop.repeatAfter(
                error -> error instanceof StoreException && !(error instanceof StoreException.Full),
                MAX_ATTEMPTS - 1,
                number -> AsyncLoop.pause(reactor, RETRY.multipliedBy(number)),
                step);
    }

    /** Gives all zones the keys of all zones, and returns them. Fails unless all take part. */
    private CompletableFuture<KeySet> synchronize() {
        return AsyncLoop.iterate(
                KeySet.EMPTY,
                before -> exchangeWithAll()
                        .thenAccept(KeyRotation::requireNone)
                        .thenCompose(x -> ring.store().reload())
                        .thenApply(after -> after.equals(before) ? LoopStep.last(after) : LoopStep.next(after)));
    }

    /** Passes over the zones that fail. A later {@link #synchronize} reports them. */
    private CompletableFuture<Void> synchronizeReachable() {
        return AsyncLoop.each(zones, zones.size(), zone -> exchange(zone).handle((state, error) -> true));
    }

    private CompletableFuture<KeyZone.RingState> exchange(KeyZone zone) {
        return zone.exchangeWith(ring).exceptionally(error -> {
            throw new StoreException(
                    "zone " + zone.name() + " cannot take part, so run the command again later: "
                            + Futures.cause(error).getMessage(),
                    error);
        });
    }

    private Instant now() {
        return ring.clock().latestNow();
    }

    private static Instant seconds(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS);
    }
}
