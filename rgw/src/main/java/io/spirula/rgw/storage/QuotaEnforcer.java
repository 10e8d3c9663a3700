package io.spirula.rgw.storage;

import io.spirula.common.env.Clock;
import io.spirula.common.store.LruMap;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.stream.ReactorLink;
import io.spirula.rgw.storage.Quota.UsageAmount;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Rejects uploads that would exceed the quota of the bucket or of its owner. As in Ceph, an upload that replaces an
 * object counts like a new one.
 *
 * <p>Each gateway counts its own uploads immediately, on its main reactor. It sees the uploads of other gateways when
 * its cached usage expires: after 5 s, or after ten times the time that reading the usage takes. So a quota can be
 * exceeded only by what other gateways store within that time.
 */
public final class QuotaEnforcer {
    private static final int MAX_CACHED = 10_000;

    private final UserRegistry users;
    private final BucketRegistry buckets;
    private final Function<Bucket, CompletableFuture<StorageUsage>> usage;
    private final Clock clock;
    /** The quotas of users and buckets that have none of their own. */
    private final Quota defaultOfUsers;

    private final Quota defaultOfBuckets;
    private final Map<String, QuotaUsageCache> consumptions = new LruMap<>(MAX_CACHED);

    /** The enforcer on the main reactor, which has the {@link #consumptions} of the whole gateway. */
    private final QuotaEnforcer counting;

    private final ReactorLink main;

    /** Creates the enforcer for a further reactor. */
    QuotaEnforcer(UserRegistry users, BucketRegistry buckets, QuotaEnforcer counting, ReactorLink main) {
        this.users = users;
        this.buckets = buckets;
        this.counting = counting;
        this.main = main;
        usage = counting.usage;
        clock = counting.clock;
        defaultOfUsers = counting.defaultOfUsers;
        defaultOfBuckets = counting.defaultOfBuckets;
    }

    QuotaEnforcer(
            UserRegistry users,
            BucketRegistry buckets,
            Function<Bucket, CompletableFuture<StorageUsage>> usage,
            Clock clock,
            Quota defaultOfUsers,
            Quota defaultOfBuckets) {
        counting = this;
        main = ReactorLink.NONE;
        this.users = users;
        this.buckets = buckets;
        this.usage = usage;
        this.clock = clock;
        this.defaultOfUsers = defaultOfUsers;
        this.defaultOfBuckets = defaultOfBuckets;
    }

    /** Returns the quota that applies to all buckets of a user together. */
    public Quota ofUser(@Nullable User user) {
        Quota own = user == null ? Quota.NONE : Quota.of(user.settings().get(Quota.OF_USER));
        return own.enabled() ? own : defaultOfUsers;
    }

    /** Returns the quota that applies to a bucket: its own, else its owner's bucket quota, else the global default. */
    public Quota ofBucket(@Nullable Bucket bucket, @Nullable User owner) {
        Quota own = bucket == null ? Quota.NONE : Quota.of(bucket.document(Quota.OF_BUCKET));
        Quota general = owner == null ? Quota.NONE : Quota.of(owner.settings().get(Quota.OF_BUCKET));
        return own.enabled() ? own : general.enabled() ? general : defaultOfBuckets;
    }

    /** The reservation of an upload in flight against the quotas. */
    final class Reservation {
        private final Bucket bucket;
        private final @Nullable User owner;
        private final Map<QuotaUsageCache, UsageAmount> counted = new LinkedHashMap<>();
        private long size;
        private long arrived;

        private Reservation(Bucket bucket, @Nullable User owner) {
            this.bucket = bucket;
            this.owner = owner;
        }

        /** Returns the upload's body, which fails as soon as more has arrived than the quotas admit. */
        ByteSource limit(ByteSource body) {
            return body.through(next -> next.thenCompose(piece -> {
                arrived += piece.size();
                return grow(arrived).thenApply(x -> piece);
            }));
        }

        /** Checks the upload again if it turns out to be larger than announced. */
        private CompletableFuture<Void> grow(long newSize) {
            if (newSize <= size) {
                return CompletableFuture.completedFuture(null);
            }
            UsageAmount more = new UsageAmount(0, Quota.rounded(newSize) - Quota.rounded(size));
            size = newSize;
            return count(more);
        }

        private CompletableFuture<Void> count(UsageAmount amount) {
            Quota ofBucket = ofBucket(bucket, owner);
            Quota ofUser = ofUser(owner);
            CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
            if (ofBucket.enabled()) {
                done = count(() -> counting.consumption(bucket), ofBucket, amount);
            }
            User user = owner;
            if (ofUser.enabled() && user != null) {
                done = done.thenCompose(x -> count(() -> counting.consumption(user), ofUser, amount));
            }
            return done;
        }

        private CompletableFuture<Void> count(Supplier<QuotaUsageCache> find, Quota quota, UsageAmount amount) {
            return main.call(() -> {
                        QuotaUsageCache consumption = find.get();
                        return consumption.begin(quota, amount).thenApply(x -> consumption);
                    })
                    .thenAccept(consumption -> counted.merge(consumption, amount, UsageAmount::plus));
        }

        private void end(boolean successful) {
            counted.forEach((consumption, amount) -> main.execute(() -> consumption.end(amount, successful)));
        }
    }

    /** Stores an object or a part, while its size is reserved against the quotas. */
    interface QuotaReservedWriteAction<T> {
        CompletableFuture<T> run(Reservation upload);
    }

    /**
     * Runs an upload with its size reserved against the bucket and user quotas. Fails with QuotaExceeded if it would
     * exceed one.
     *
     * @param sender a user who was read for this request, and who is often the bucket's owner
     * @param objects the number of new objects
     * @param size the number of bytes; negative if it is not known
     */
    <T> CompletableFuture<T> upload(
            Bucket bucket, @Nullable User sender, int objects, long size, QuotaReservedWriteAction<T> storing) {
        CompletableFuture<@Nullable User> owner = sender != null && sender.id().equals(bucket.owner())
                ? CompletableFuture.completedFuture(sender)
                : users.find(bucket.owner());
        return owner.thenCompose(user -> {
            Reservation upload = new Reservation(bucket, user);
            upload.size = Math.max(0, size);
            return upload.count(new UsageAmount(objects, Quota.rounded(upload.size)))
                    .thenCompose(x -> storing.run(upload))
                    .whenComplete((result, error) -> upload.end(error == null));
        });
    }

    private QuotaUsageCache consumption(Bucket bucket) {
        return consumptions.computeIfAbsent("bucket " + bucket.id(), x -> {
            Bucket brief = bucket.withOnly();
            return new QuotaUsageCache(clock, () -> usage.apply(brief));
        });
    }

    private QuotaUsageCache consumption(User user) {
        return consumptions.computeIfAbsent(
                "user " + user.id(), x -> new QuotaUsageCache(clock, () -> buckets.usage(user, usage)));
    }
}
