package io.spirula.tools.rgwadmin;

import io.spirula.common.format.Formatter;
import io.spirula.common.format.Times;
import io.spirula.common.types.Errno;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.MetadataAdmin;
import io.spirula.rgw.admin.UsageDocument;
import io.spirula.rgw.gateway.Bucket;
import io.spirula.rgw.lifecycle.LifecycleConfiguration;
import io.spirula.rgw.lifecycle.LifecycleWorker;
import io.spirula.rgw.s3.object.HttpTime;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.rgw.usage.UsageFilter;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The {@code radosgw-admin} commands {@code gc}, {@code lc}, {@code usage} and {@code metadata}, and those that change
 * storage classes.
 */
final class OtherCommands {

    private static final String TRIMS_ALL =
            "usage trim without user/date/bucket specified will remove *all* users data";
    private static final String CLEARS_ALL = "usage clear would remove *all* users usage data for all time";

    private OtherCommands() {}

    static void addTo(Map<String, Command> commands) {
        commands.put("gc list", OtherCommands::listGarbage);
        commands.put(
                "gc process",
                s -> Session.await(
                        s.gateway().garbageCollector().collect(s.parameters().isOn("include-all"))));
        commands.put("lc list", OtherCommands::listLifecycles);
        commands.put("lc process", OtherCommands::processLifecycles);
        commands.put("usage show", OtherCommands::showUsage);
        commands.put("usage trim", s -> trimUsage(s, filter(s), TRIMS_ALL));
        commands.put("usage clear", s -> trimUsage(s, UsageFilter.ALL, CLEARS_ALL));
        commands.put("metadata list", s -> listNames(s, s.text("metadata-key"), "ERROR: can't get key: "));
        commands.put("metadata get", OtherCommands::showMetadata);

        commands.put("zone placement add", OtherCommands::addStorageClass);
        commands.put("zone placement modify", OtherCommands::addStorageClass);
        commands.put("zone placement rm", s -> setPool(s, null));
    }

    private static void addStorageClass(Session session) {
        String pool = session.text("data-pool");
        if (!pool.matches("[\\w.-]{1,120}")) {
            throw Failure.invalid("ERROR: --data-pool must name a pool with letters, digits, '.', '-' and '_'");
        }
        Session.await(session.gateway().checkPool(pool));
        setPool(session, pool);
    }

    /** Changes the pool for new objects of a storage class, and prints the zone. Null removes the class. */
    private static void setPool(Session session, @Nullable String pool) {
        StorageClassPlacement before = ZoneCommands.placement(session);
        String name = session.has("storage-class") ? session.text("storage-class") : "STANDARD";
        if (!name.matches("\\w[\\w-]{0,63}")) {
            throw Failure.invalid("ERROR: --storage-class must have up to 64 letters, digits, '-' and '_'");
        }
        LimitCommands.changeGlobal(session, StorageClassPlacement.SETTING + name, old -> pool);
        SortedMap<String, String> pools = new TreeMap<>(before.pools());
        pools.compute(name, (x, old) -> pool);
        ZoneCommands.printZone(session, new StorageClassPlacement(pools));
    }

    private static void listGarbage(Session session) {
        Formatter out = session.formatter().openArray("entries");
        Session.await(session.gateway()
                .garbageCollector()
                .list(session.parameters().isOn("include-all"), garbage -> {
                    out.openObject("chain_info")
                            .put("tag", garbage.name())
                            .put("time", Times.utc(garbage.due()))
                            .openArray("objs");
                    for (Map.Entry<String, String> blob : garbage.blobs().entrySet()) {
                        out.openObject("obj")
                                .put("pool", StorageClassPlacement.poolOfPlace(blob.getValue(), GatewayPools.DATA))
                                .put("oid", blob.getKey())
                                .put("key", "")
                                .put("instance", "")
                                .close();
                    }
                    out.close().close();
                }));
        session.print(out.close());
    }

    private static LifecycleWorker lifecycle(Session session) {
        return new LifecycleWorker(session.gateway(), Duration.ofDays(1));
    }

    /** Lists the buckets that have lifecycle rules, with the result of their last processing. */
    private static void listLifecycles(Session session) {
        Formatter out = session.formatter().openArray("lifecycle_list");
        Session.await(session.gateway().buckets().each(bucket -> {
            if (bucket.document(LifecycleConfiguration.DOCUMENT) == null) {
                return CompletableFuture.completedFuture(null);
            }
            return lifecycle(session)
                    .progress(bucket)
                    .thenAccept(progress -> out.openObject("bucket_lc_info")
                            .put("bucket", bucket.tenant() + ":" + bucket.name() + ":" + bucket.id())
                            .put("started", HttpTime.format(progress.started()))
                            .put("status", progress.status().toString())
                            .close());
        }));
        session.print(out.close());
    }

    /** Applies the lifecycle rules of the bucket that the option names, or of all buckets. */
    private static void processLifecycles(Session session) {
        if (session.text("bucket").isEmpty()) {
            Session.await(lifecycle(session).processAll());
            return;
        }
        Bucket bucket = session.bucket();
        session.await("", () -> lifecycle(session).process(bucket));
    }

    private static UsageFilter filter(Session session) {
        try {
            return session.parameters().usageFilter(" date");
        } catch (IllegalArgumentException e) {
            throw new Failure(1, "ERROR: " + e.getMessage());
        }
    }

    private static void showUsage(Session session) {
        AdminParameters parameters = session.parameters();
        UsageDocument document = new UsageDocument(
                filter(session),
                parameters.categories(),
                parameters.isOn("show-log-entries", true),
                parameters.isOn("show-log-sum", true));
        session.show(out -> Session.await(document.write(session.gateway().usageLog(), out)));
    }

    /**
     * Removes the usage log entries that match a filter.
     *
     * @param warning the message if the filter selects everything and the operator has not confirmed that
     */
    private static void trimUsage(Session session, UsageFilter filter, String warning) {
        if (filter.equals(UsageFilter.ALL) && !session.isForced()) {
            throw new Failure(1, warning + "\ndo you really mean it? (requires --yes-i-really-mean-it)");
        }
        Session.await(session.gateway().usageLog().trim(filter));
    }

    /** Prints the keys of a metadata section, such as {@code user} or {@code bucket}. */
    static void listNames(Session session, String section, String failure) {
        session.show(out -> session.await(
                failure, () -> new MetadataAdmin(session.gateway()).list(section, session.parameters(), out)));
    }

    private static void showMetadata(Session session) {
        String key = session.text("metadata-key");
        if (key.isEmpty()) {
            throw new Failure(Errno.EOPNOTSUPP, "ERROR: can't get key: (95) Operation not supported");
        }
        session.show(out ->
                session.await("ERROR: can't get key: ", () -> new MetadataAdmin(session.gateway()).write(key, out)));
    }
}
