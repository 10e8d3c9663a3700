package io.spirula.rgw.storage;

import io.spirula.common.env.Clock;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.GatewayRoster;
import io.spirula.rgw.store.GatewayRoster.Members;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Divides the periodic work among the running gateways. Each bucket, and each task that is not about one bucket,
 * belongs to one gateway of a {@link Role}, by rendezvous hashing of its name. So a gateway that joins or dies moves
 * only its own share. Used on the main reactor.
 *
 * <p>A share is no lock. Gateways learn of a change at different times, so a pass can skip a bucket, and two gateways
 * can work on the same one: each task must tolerate both. A process that does not know the other gateways, such as a
 * tool or a gateway that cannot read the roster, owns everything.
 */
public final class WorkDivision {
    /** The time between two calls of {@link #attend}. */
    public static final Duration PERIOD = Duration.ofSeconds(10);

    /** The kinds of work that a gateway can take part in, or leave to others. */
    public enum Role {
        /** The work that every gateway takes part in. */
        COMMON,
        GARBAGE,
        LIFECYCLE;

        private String group() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The buckets that belong to this gateway in each role, according to one listing and one view of the roster. */
    private record Shares(
            Map<Role, Members> members, long sinceNanos, CompletableFuture<Map<Role, List<CellAddress>>> buckets) {}

    private final GatewayRoster roster;
    private final BucketRegistry buckets;
    private final Clock clock;
    private final Map<Role, Members> members = new EnumMap<>(Role.class);
    private @Nullable Shares shares;

    WorkDivision(GatewayRoster roster, BucketRegistry buckets, Clock clock) {
        this.roster = roster;
        this.buckets = buckets;
        this.clock = clock;
    }

    /** Takes a share of a role's work, and learns which other gateways do. */
    public CompletableFuture<?> attend(Role role) {
        return roster.attend(role.group())
                .whenComplete((found, error) -> members.put(role, error == null ? found : Members.ALONE));
    }

    /** Leaves a role's work to the other gateways. This one must then not run the role's tasks. */
    public void leave(Role role) {
        roster.leave(role.group());
        members.remove(role);
    }

    /** Returns the number of running gateways, with this one. */
    public int gateways() {
        return 1 + members(Role.COMMON).others().size();
    }

    private Members members(Role role) {
        return members.getOrDefault(role, Members.ALONE);
    }

    /** Returns whether a bucket belongs to this gateway. */
    public boolean owns(Role role, Bucket bucket) {
        return wins(members(role), bucket.qualifiedName());
    }

    /** Returns whether a task of which the store needs only one instance belongs to this gateway. */
    public boolean owns(Role role, String task) {
        return wins(members(role), task);
    }

    private static boolean wins(Members group, String name) {
        long own = weight(group.self(), name);
        return group.others().stream().allMatch(other -> weight(other, name) < own);
    }

    /** Gateways of all releases must agree on this function. It is one-to-one for each name, so there is no tie. */
    private static long weight(long gateway, String name) {
        return mix(mix(gateway) + name.hashCode());
    }

    /** The finalizer of SplitMix64. */
    private static long mix(long value) {
        long bits = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
        return bits ^ (bits >>> 31);
    }

    /**
     * Runs an action for each bucket that belongs to this gateway, like {@link BucketRegistry#each(Function)}. It may
     * miss a bucket that {@link #isNew}.
     */
    public CompletableFuture<Void> each(Role role, Function<Bucket, ? extends CompletableFuture<?>> action) {
        return members(role).others().isEmpty()
                ? buckets.each(action)
                : shares().buckets.thenCompose(own -> buckets.each(own.getOrDefault(role, List.of()), action));
    }

    /** Returns whether the gateway to which a bucket belongs may not have found it yet. */
    public boolean isNew(Bucket bucket) {
        return gateways() > 1 && bucket.created().plus(listingPeriod()).isAfter(clock.steadyNow());
    }

    /** Returns the life of a listing, at which all gateways together list the buckets once in a {@link #PERIOD}. */
    private Duration listingPeriod() {
        return PERIOD.multipliedBy(gateways());
    }

    private Shares shares() {
        Shares known = shares;
        if (known == null
                || known.buckets.isCompletedExceptionally()
                || !known.members.equals(members)
                || clock.nanoTime() - known.sinceNanos >= listingPeriod().toNanos()) {
            Map<Role, Members> view = new EnumMap<>(members);
            known = new Shares(view, clock.nanoTime(), list(view));
            shares = known;
        }
        return known;
    }

    private CompletableFuture<Map<Role, List<CellAddress>>> list(Map<Role, Members> view) {
        Map<Role, List<CellAddress>> own = new EnumMap<>(Role.class);
        return buckets.each(bucket -> {
                    view.forEach((role, group) -> {
                        if (!group.others().isEmpty() && wins(group, bucket.qualifiedName())) {
                            own.computeIfAbsent(role, x -> new ArrayList<>())
                                    .add(BucketRegistry.cell(bucket.tenant(), bucket.name()));
                        }
                    });
                    return CompletableFuture.allOf();
                })
                .thenApply(x -> own);
    }
}
