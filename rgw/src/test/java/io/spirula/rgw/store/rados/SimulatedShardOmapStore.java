package io.spirula.rgw.store.rados;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * One gateway's access to objects in memory. Requests and replies take random times, so they overtake each other. A
 * request that is on its way when the gateway dies is carried out or lost. Some requests may fail although they are
 * carried out, immediately or much later.
 */
final class SimulatedShardOmapStore implements ShardOmapStore {
    /** The version of each object at its last write. Versions are times, so a page with a higher one has that write. */
    private final Map<Bytes, Long> lastWrites = new TreeMap<>();

    /** The time after which a request that has failed is carried out at the latest. */
    static final Duration LATEST = Duration.ofMillis(500);

    private final Map<Bytes, NavigableMap<Bytes, Bytes>> objects;
    private final Reactor reactor;
    private final RandomGenerator random;
    private boolean isDead;

    /** The number of requests so far. */
    int requests;

    /** The number of pairs that listings have returned so far. */
    long pairsRead;

    /** True while each write is carried out twice, as after a lost reply if the OSD has forgotten it. */
    boolean repeatsWrites;

    /** True while writes that add entries are refused, as in a full pool. */
    boolean isFull;

    /** True while no object can be created. */
    boolean refusesNewObjects;

    private int requestsPerFailure = Integer.MAX_VALUE;

    SimulatedShardOmapStore(Map<Bytes, NavigableMap<Bytes, Bytes>> objects, Reactor reactor, RandomGenerator random) {
        this.objects = objects;
        this.reactor = reactor;
        this.random = random;
    }

    void die() {
        isDead = true;
    }

    /** Fails one of so many requests from now on. */
    void failOneOf(int number) {
        requestsPerFailure = number;
    }

    private Duration delay() {
        return Duration.ofNanos(random.nextLong(random.nextInt(20) == 0 ? 20_000_000 : 1_000_000));
    }

    private <T> CompletableFuture<T> request(Supplier<T> operation) {
        CompletableFuture<T> reply = new CompletableFuture<>();
        requests++;
        if (isDead) {
            return reply;
        }
        if (random.nextInt(requestsPerFailure) == 0) {
            answer(() -> reply.completeExceptionally(new StoreException("no reply in time")));
            reactor.schedule(
                    LATEST.multipliedBy((long) random.nextInt(2) * random.nextInt(100))
                            .dividedBy(100),
                    () -> {
                        try {
                            var _ = operation.get(); // Its reply is lost.

                        } catch (StoreException e) {
                            assertThat(e).isInstanceOf(StoreException.TableOrBlobNotFound.class);
                        }
                    });
            return reply;
        }
        reactor.schedule(delay(), () -> {
            if (isDead && random.nextBoolean()) {
                return;
            }
            Runnable answer;
            try {
                T result = operation.get();
                answer = () -> reply.complete(result);
            } catch (StoreException e) {
                answer = () -> reply.completeExceptionally(e);
            }
            answer(answer);
        });
        return reply;
    }

    private void answer(Runnable arrival) {
        reactor.schedule(delay(), () -> {
            if (!isDead) {
                arrival.run();
            }
        });
    }

    private NavigableMap<Bytes, Bytes> omap(Bytes object) {
        NavigableMap<Bytes, Bytes> omap = objects.get(object);
        if (omap == null) {
            throw new StoreException.TableOrBlobNotFound("object " + object);
        }
        return omap;
    }

    private static ShardState state(Map<Bytes, Bytes> omap) {
        return ShardState.decode(omap.getOrDefault(OmapKeys.STATE, Bytes.EMPTY));
    }

    @Override
    public CompletableFuture<ReadResult> read(Bytes object, Collection<Bytes> keys) {
        return request(() -> {
            NavigableMap<Bytes, Bytes> omap = omap(object);
            Map<Bytes, Bytes> found = new HashMap<>();
            keys.stream().filter(omap::containsKey).forEach(key -> found.put(key, omap.get(key)));
            return new ReadResult(state(omap), found);
        });
    }

    @Override
    public CompletableFuture<List<Page>> list(Bytes object, List<PageRequest> wanted) {
        return request(() -> {
            NavigableMap<Bytes, Bytes> read = new TreeMap<>(omap(object));
            return wanted.stream()
                    .map(w -> page(object, read, w.after(), w.prefix(), w.max()))
                    .toList();
        });
    }

    private Page page(Bytes object, NavigableMap<Bytes, Bytes> omap, Bytes after, Bytes prefix, int max) {
        List<Map.Entry<Bytes, Bytes>> found = new ArrayList<>();
        boolean more = false;
        for (Map.Entry<Bytes, Bytes> e : omap.tailMap(after, false).entrySet()) {
            if (e.getKey().compareTo(prefix) >= 0) {
                more = e.getKey().startsWith(prefix);
                if (!more || found.size() == max) {
                    break;
                }
                found.add(Map.entry(e.getKey(), e.getValue()));
                more = false;
            }
        }
        pairsRead += found.size();
        return new Page(
                state(omap),
                found,
                more,
                () -> request(() -> omap.equals(objects.get(object))),
                reactor.clock().nanoTime() + 1);
    }

    @Override
    public CompletableFuture<Boolean> create(Bytes object, Map<Bytes, Bytes> omap) {
        if (refusesNewObjects) {
            return CompletableFuture.failedFuture(new StoreException("permission denied"));
        }
        return request(() -> objects.putIfAbsent(object, new TreeMap<>(omap)) == null);
    }

    @Override
    public CompletableFuture<Boolean> write(Bytes object, ShardWrite write) {
        return repeatsWrites
                ? writeOnce(object, write).thenCompose(lost -> writeOnce(object, write))
                : writeOnce(object, write);
    }

    private CompletableFuture<Boolean> writeOnce(Bytes object, ShardWrite write) {
        return request(() -> {
            NavigableMap<Bytes, Bytes> omap = omap(object);
            for (Map.Entry<Bytes, Bytes> e : write.expected().entrySet()) {
                if (!omap.getOrDefault(e.getKey(), Bytes.EMPTY).equals(e.getValue())) {
                    return false;
                }
            }
            if (write.expectedVersion() != 0 && write.expectedVersion() <= lastWrites.getOrDefault(object, 0L)) {
                return false;
            }
            boolean adds = write.batches().stream()
                    .flatMap(batch -> batch.keySet().stream())
                    .anyMatch(key -> key.compareTo(OmapKeys.BEFORE_ENTRIES) > 0 && !omap.containsKey(key));
            if (isFull && adds) {
                throw new StoreException.Full("the pool is full");
            }
            lastWrites.put(object, reactor.clock().nanoTime() + 1);
            write.removed().forEach(omap::remove);
            write.removedRanges()
                    .forEach(range -> omap.subMap(range.from(), range.to()).clear());
            write.batches().forEach(omap::putAll);
            return true;
        });
    }

    @Override
    public CompletableFuture<Boolean> remove(Bytes object, ShardState state) {
        return request(() -> state(omap(object)).equals(state) && objects.remove(object) != null);
    }

    @Override
    public CompletableFuture<Void> discard(Bytes object) {
        return request(() -> objects.remove(object) != null).thenAccept(removed -> {});
    }

    @Override
    public CompletableFuture<List<Bytes>> names(Predicate<String> wanted) {
        return request(() -> objects.keySet().stream()
                .filter(name -> wanted.test(name.utf8()))
                .sorted()
                .toList());
    }

    @Override
    public CompletableFuture<Boolean> isEmpty(Bytes object) {
        return request(() -> omap(object).isEmpty());
    }
}
