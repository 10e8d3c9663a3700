package io.spirula.rgw.crypt;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.env.Clock;
import io.spirula.common.env.Futures;
import io.spirula.common.kms.Kms;
import io.spirula.common.kms.KmsException;
import io.spirula.common.store.LruMap;
import io.spirula.common.stream.FutureFailures;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The intermediate keys of SSE-KMS, for all reactors of a gateway. The KMS generates such a key below a master key, and
 * it then wraps the data keys of many objects, like a bucket key on AWS. Each object stores its ciphertext.
 *
 * <p>A key is served for one lifetime from the start of the call in which the KMS has confirmed it. Requests that miss
 * the same key share one call. Futures may complete on another thread, and fail with a {@link KmsException}.
 */
public final class KmsKeyCache {
    private static final Logger LOG = LoggerFactory.getLogger(KmsKeyCache.class);

    /** The time for which new objects share an intermediate key. Reads of old objects so need few keys. */
    static final Duration REUSE = Duration.ofDays(1);

    /** The number of cached keys, of about 500 bytes each. */
    static final int MAX_KEYS = 10_000;

    /** The most calls in flight for the keys of one tenant or account, so that it cannot fill the client's queue. */
    static final int MAX_CALLS_PER_OWNER = 256;

    /**
     * The time after the start of a failed call in which the misses of its master key fail at once, while one call at a
     * time probes the KMS. A request that waits for a hung KMS would keep the other uploads of its user waiting.
     */
    private static final Duration FAIL_FAST = Duration.ofSeconds(15);

    /** The time from which a failed call has hung. A KMS that refuses sooner, such as a sealed one, is asked again. */
    static final Duration HUNG = Duration.ofSeconds(1);

    /** An intermediate key, with the ciphertext from which the KMS recovers it. */
    public record IntermediateKey(DataKey key, String ciphertext) {}

    /** The address of a cached key. An empty ciphertext stands for the key of new objects. */
    private record Slot(KmsKeyName master, String ciphertext) {}

    private record Entry(IntermediateKey key, long createdNanos, long confirmedNanos) {}

    private record Outage(KmsException failure, long callNanos, boolean hasHung) {
        boolean isRecent(long nowNanos) {
            return nowNanos - callNanos < FAIL_FAST.toNanos();
        }
    }

    private final Kms kms;
    private final Duration lifetime;
    private final Map<Slot, Entry> entries = new LruMap<>(MAX_KEYS);
    private final Map<Slot, CompletableFuture<IntermediateKey>> calls = new HashMap<>();

    /**
     * The master keys whose last call has found the KMS unavailable. The other keys are not affected, because a KMS can
     * throttle a single key, or fail only for it.
     */
    private final Map<KmsKeyName, Outage> outages = new LruMap<>(MAX_KEYS);

    /** The start of the last failed call of each kind that was logged. */
    private final Map<KmsException.Reason, Long> loggedNanos = new EnumMap<>(KmsException.Reason.class);

    public KmsKeyCache(Kms kms, Duration lifetime) {
        this.kms = kms;
        this.lifetime = lifetime;
    }

    /** Returns the intermediate key for a new object. */
    public CompletableFuture<IntermediateKey> current(KmsKeyName master, Clock clock) {
        return find(new Slot(master, ""), clock);
    }

    /** Returns the intermediate key of a stored object. */
    public CompletableFuture<IntermediateKey> stored(KmsKeyName master, String ciphertext, Clock clock) {
        return find(new Slot(master, ciphertext), clock);
    }

    private CompletableFuture<IntermediateKey> find(Slot slot, Clock clock) {
        long nowNanos = clock.nanoTime();
        Entry cached;
        KmsException recentOutage;
        CompletableFuture<IntermediateKey> result;
        synchronized (this) {
            cached = entries.get(slot);
            if (cached != null && Math.max(0, nowNanos - cached.confirmedNanos) < lifetime.toNanos()) {
                return completedFuture(cached.key);
            }
            Outage outage = outages.get(slot.master);
            recentOutage = outage != null && outage.hasHung && outage.isRecent(nowNanos) ? outage.failure : null;
            if (recentOutage != null && calls.keySet().stream().anyMatch(other -> other.master.equals(slot.master))) {
                return CompletableFuture.failedFuture(recentOutage);
            }
            CompletableFuture<IntermediateKey> inFlight = calls.get(slot);
            if (inFlight != null) {
                return inFlight;
            }
            if (callsOf(slot.master.owner()) >= MAX_CALLS_PER_OWNER) {
                return CompletableFuture.failedFuture(
                        new KmsException(KmsException.Reason.UNAVAILABLE, "too many calls to the KMS are in flight"));
            }
            result = new CompletableFuture<>();
            calls.put(slot, result);
        }
        CompletableFuture<Entry> call = FutureFailures.attempt(() ->
                slot.ciphertext.isEmpty() ? renew(slot.master, cached, nowNanos) : decrypt(slot, nowNanos, nowNanos));
        Futures.forward(
                call.whenComplete((entry, error) -> finish(slot, nowNanos, clock.nanoTime(), entry, error))
                        .thenApply(Entry::key),
                result);
        return recentOutage == null || result.isDone() ? result : CompletableFuture.failedFuture(recentOutage);
    }

    private long callsOf(String owner) {
        return calls.keySet().stream()
                .filter(slot -> slot.master.owner().equals(owner))
                .count();
    }

    /**
     * Asks for a new key, which shows that the KMS still permits this, and which version of the master key is current.
     * Keeps the old key if the KMS can still decrypt it: a master key that was created again has the same version.
     */
    private CompletableFuture<Entry> renew(KmsKeyName master, @Nullable Entry old, long nowNanos) {
        return kms.generateKey(master.name()).thenCompose(generated -> {
            var fresh = new Entry(
                    new IntermediateKey(new DataKey(generated.plaintext()), generated.ciphertext()),
                    nowNanos,
                    nowNanos);
            if (old == null
                    || nowNanos - old.createdNanos >= REUSE.toNanos()
                    || !old.key.ciphertext.startsWith(generated.version())) {
                return completedFuture(fresh);
            }
            return decrypt(new Slot(master, old.key.ciphertext), old.createdNanos, nowNanos)
                    .exceptionallyCompose(FutureFailures.orElse(KmsException.class, fresh));
        });
    }

    private CompletableFuture<Entry> decrypt(Slot slot, long createdNanos, long nowNanos) {
        return kms.decrypt(slot.master.name(), slot.ciphertext)
                .thenApply(key ->
                        new Entry(new IntermediateKey(new DataKey(key), slot.ciphertext), createdNanos, nowNanos));
    }

    private synchronized void finish(
            Slot slot, long callNanos, long endNanos, @Nullable Entry entry, @Nullable Throwable error) {
        calls.keySet().remove(slot);
        if (entry != null) {
            entries.put(slot, entry);
        }
        KmsException failure = error != null && Futures.cause(error) instanceof KmsException known ? known : null;
        if (failure != null && failure.reason() != KmsException.Reason.NOT_FOUND) {
            Long last = loggedNanos.get(failure.reason());
            if (last == null || callNanos - last >= FAIL_FAST.toNanos()) {
                loggedNanos.put(failure.reason(), callNanos);
                LOG.warn("requests with SSE-KMS fail: {}", failure.getMessage());
            }
        }
        if (failure != null && failure.reason() == KmsException.Reason.UNAVAILABLE) {
            outages.put(slot.master, new Outage(failure, callNanos, endNanos - callNanos >= HUNG.toNanos()));
        } else if (outages.remove(slot.master) != null && entry != null) {
            LOG.info("the KMS answers again for the key {}", slot.master.name());
        }
    }
}
