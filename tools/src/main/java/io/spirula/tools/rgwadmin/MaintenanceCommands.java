package io.spirula.tools.rgwadmin;

import io.spirula.common.config.ConfigValueParser;
import io.spirula.common.env.Futures;
import io.spirula.common.format.Formatter;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.types.Errno;
import io.spirula.librados.ClusterAccess;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.MetadataAdmin;
import io.spirula.rgw.admin.UsageDocument;
import io.spirula.rgw.lifecycle.LifecycleConfiguration;
import io.spirula.rgw.lifecycle.LifecycleWorker;
import io.spirula.rgw.migration.PoolMigration;
import io.spirula.rgw.packer.PackMaintenance;
import io.spirula.rgw.packer.PackSettings;
import io.spirula.rgw.repair.JournalScrub;
import io.spirula.rgw.s3.object.HttpTime;
import io.spirula.rgw.s3.object.StorageClasses;
import io.spirula.rgw.scrub.ObjectDataScrub;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.file.FileStore;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.usage.UsageFilter;
import io.spirula.tools.CommandFailed;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The {@code radosgw-admin} commands {@code bucket scrub}, {@code gc}, {@code lc}, {@code usage} and {@code metadata},
 * and those that change storage classes.
 */
final class MaintenanceCommands {

    private static final String TRIMS_ALL =
            "usage trim without user/date/bucket specified will remove *all* users data";
    private static final String CLEARS_ALL = "usage clear would remove *all* users usage data for all time";

    private MaintenanceCommands() {}

    static void addTo(AdminCommands commands) {
        commands.add("gc list --include-all", "Show the deleted data that awaits garbage collection.")
                .runs(MaintenanceCommands::listGarbage);
        commands.add("gc process", "Collect the garbage now.")
                .takes("--include-all")
                .runs(MaintenanceCommands::collectGarbage);
        commands.add(
                        "bucket scrub --bucket=photos",
                        "Read the data of a bucket or of all buckets, and name the damaged objects.")
                .takes("--fix")
                .printsText()
                .runs(MaintenanceCommands::scrub);
        commands.add("lc list", "Show the buckets that have lifecycle rules.")
                .runs(MaintenanceCommands::listLifecycles);
        commands.add("lc process --bucket=photos", "Apply the lifecycle rules now.")
                .runs(MaintenanceCommands::processLifecycles);
        commands.add("usage show --uid=anna", "Show requests and bytes by bucket and hour.")
                .takes("--bucket --start-date --end-date --categories --show-log-entries --show-log-sum")
                .runs(MaintenanceCommands::showUsage);
        commands.add("usage trim --uid=anna --end-date=2026-01-01", "Delete a part of the usage log.")
                .takes("--bucket --start-date --yes-i-really-mean-it")
                .runs(s -> trimUsage(s, filter(s), TRIMS_ALL));
        commands.add("usage clear --yes-i-really-mean-it", "Delete the whole usage log.")
                .runs(s -> trimUsage(s, UsageFilter.ALL, CLEARS_ALL));
        commands.add("metadata list", "Print the sections of the metadata, or the keys in one.")
                .takes("--max-entries --marker")
                .argument("[SECTION]", "--metadata-key", "user")
                .runs(s -> listNames(s, s.text("metadata-key"), "ERROR: can't get key: "));
        commands.add("metadata get", "Show an entry of the metadata.")
                .argument("SECTION:KEY", "--metadata-key", "user:anna")
                .runs(MaintenanceCommands::showMetadata);

        commands.add(
                        "zone placement add --placement-id=default-placement --storage-class=COLD --data-pool=cold",
                        "Assign a pool to a storage class.")
                .runs(MaintenanceCommands::addStorageClass);
        commands.add(
                        "zone placement modify --placement-id=default-placement --storage-class=COLD --data-pool=cold",
                        "The same as 'zone placement add'.")
                .runs(MaintenanceCommands::addStorageClass);
        commands.add(
                        "zone placement rm --placement-id=default-placement --storage-class=COLD",
                        "Remove a storage class from this zone.")
                .runs(s -> setPool(s, null));
        commands.add("zone placement migrate --data-pool=s3-4-2", "Move the data of objects to another pool.")
                .takes("--storage-class --dry-run --upload-wait --placement-id")
                .runs(MaintenanceCommands::migrate);
    }

    private static void migrate(AdminInvocation session) {
        String name = session.has("storage-class") ? session.text("storage-class") : PoolMigration.STANDARD;
        if (!StorageClasses.exists(
                session.has("placement-id")
                        ? ZoneCommands.placement(session)
                        : session.storage().pools().placement(),
                name)) {
            throw CommandFailed.invalid("ERROR: there is no storage class " + name);
        }
        Duration uploadWait = session.has("upload-wait")
                ? ConfigValueParser.span("--upload-wait", session.text("upload-wait"))
                : PoolMigration.UPLOAD_WAIT;
        PoolMigration migration = Futures.await(PoolMigration.plan(
                session.metadata(),
                session.storage(),
                session.ids(),
                session.background(),
                name,
                dataPool(session),
                line -> {
                    session.out().println(line);
                    session.out().flush();
                }));
        Futures.await(migration.checkSpace(_ -> {}));
        if (!session.parameters().isOn("dry-run")) {
            Futures.await(migration.run(uploadWait));
        }
    }

    private static void addStorageClass(AdminInvocation session) {
        setPool(session, dataPool(session));
    }

    /** Returns the pool that {@code --data-pool} names. Fails unless it can be read. */
    private static String dataPool(AdminInvocation session) {
        String pool = session.text("data-pool");
        if (!pool.matches("[\\w.-]{1,120}")) {
            throw CommandFailed.invalid("ERROR: --data-pool must name a pool with letters, digits, '.', '-' and '_'");
        }
        Futures.await(session.storage().pools().check(pool));
        return pool;
    }

    /**
     * Sets the pool in which a storage class stores new objects, and prints the zone. A null pool removes the storage
     * class.
     */
    private static void setPool(AdminInvocation session, @Nullable String pool) {
        StorageClassPlacement before = ZoneCommands.placement(session);
        String name = session.has("storage-class") ? session.text("storage-class") : "STANDARD";
        if (!name.matches("\\w[\\w-]{0,63}")) {
            throw CommandFailed.invalid("ERROR: --storage-class must have up to 64 letters, digits, '-' and '_'");
        }
        if (pool != null && session.storage().store() instanceof RadosStore store) {
            Futures.await(ClusterAccess.latestOsdMap(store.client())
                    .thenCompose(map -> GatewayPools.adopt(store.client(), map, pool)));
        }
        QuotaAndRateLimitCommands.changeGlobal(session, StorageClassPlacement.SETTING + name, old -> pool);
        SortedMap<String, String> pools = new TreeMap<>(before.pools());
        pools.compute(name, (x, old) -> pool);
        ZoneCommands.printZone(session, before.withPools(pools));
    }

    private static void collectGarbage(AdminInvocation session) {
        boolean all = session.parameters().isOn("include-all");
        PackMaintenance packs = new PackMaintenance(
                session.metadata().buckets(), session.storage(), session.ids(), PackSettings.of(session.config()));
        try {
            Futures.await(session.storage().garbageCollector().collect(all));
        } finally {
            Futures.await(all ? packs.runAllNow() : packs.run());
        }
    }

    private static void listGarbage(AdminInvocation session) {
        Formatter out = session.formatter().openArray("entries");
        Futures.await(session.storage()
                .garbageCollector()
                .list(session.parameters().isOn("include-all"), garbage -> {
                    out.openObject("chain_info")
                            .put("tag", garbage.name())
                            .put("time", TimeFormats.utc(garbage.due()))
                            .openArray("objs");
                    for (Map.Entry<String, String> blob : garbage.blobs().entrySet()) {
                        out.openObject("obj")
                                .put("pool", GatewayPools.ofPlace(blob.getValue()))
                                .put("oid", blob.getKey())
                                .put("key", "")
                                .put("instance", "")
                                .close();
                    }
                    out.close().close();
                }));
        session.print(out.close());
    }

    /**
     * Reads the data of one bucket, or of all buckets and a standalone gateway's database, and prints the damaged
     * objects.
     */
    private static void scrub(AdminInvocation session) {
        if (!session.has("bucket") && session.storage().store() instanceof FileStore files) {
            files.scrubDatabase();
        }
        LongAdder damaged = new LongAdder();
        Function<Bucket, CompletableFuture<Void>> scrub =
                bucket -> ObjectDataScrub.now(session.storage(), bucket, line -> {
                            damaged.increment();
                            session.out().println(line.replaceAll("\\p{Cntrl}", "?"));
                        })
                        .thenCompose(unused ->
                                session.parameters().isOn("fix") ? rescue(session, bucket) : CompletableFuture.allOf())
                        .thenCompose(unused ->
                                new JournalScrub(session.metadata(), session.storage(), session.ids()).now(bucket))
                        .thenAccept(outcome -> {
                            if (outcome != JournalScrub.Outcome.INTACT) {
                                session.out()
                                        .println(
                                                "bucket " + bucket.qualifiedName()
                                                        + (outcome == JournalScrub.Outcome.REWRITTEN
                                                                ? ": its journal was damaged, and has been written again"
                                                                : ": its index differs from its journal; run 'radosgw-admin bucket check --fix'"));
                            }
                        });
        Futures.await(
                session.has("bucket")
                        ? scrub.apply(session.bucket())
                        : session.metadata().buckets().each(scrub));
        if (damaged.sum() > 0) {
            throw new CommandFailed(Errno.EIO, "ERROR: versions whose data cannot be read: " + damaged.sum());
        }
    }

    private static CompletableFuture<Void> rescue(AdminInvocation session, Bucket bucket) {
        return new PackMaintenance(session.metadata().buckets(), session.storage(), session.ids())
                .rescue(bucket)
                .thenAccept(moved -> {
                    if (moved > 0) {
                        session.out()
                                .println("bucket " + bucket.qualifiedName() + ": moved " + moved
                                        + " intact versions out of damaged packs");
                    }
                });
    }

    private static LifecycleWorker lifecycle(AdminInvocation session) {
        return new LifecycleWorker(
                session.metadata(), session.storage(), session.ids(), session.background(), Duration.ofDays(1));
    }

    /** Lists the buckets that have lifecycle rules, with the result of their last processing. */
    private static void listLifecycles(AdminInvocation session) {
        Formatter out = session.formatter().openArray("lifecycle_list");
        Futures.await(session.metadata().buckets().each(bucket -> {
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
    private static void processLifecycles(AdminInvocation session) {
        if (session.text("bucket").isEmpty()) {
            Futures.await(lifecycle(session).processAll());
            return;
        }
        Bucket bucket = session.bucket();
        session.await("", () -> lifecycle(session).process(bucket));
    }

    private static UsageFilter filter(AdminInvocation session) {
        try {
            return session.parameters().usageFilter(" date");
        } catch (IllegalArgumentException e) {
            throw new CommandFailed("ERROR: " + e.getMessage());
        }
    }

    private static void showUsage(AdminInvocation session) {
        AdminParameters parameters = session.parameters();
        UsageDocument document = new UsageDocument(
                filter(session),
                parameters.categories(),
                parameters.isOn("show-log-entries", true),
                parameters.isOn("show-log-sum", true));
        session.show(out -> Futures.await(document.write(session.usageLog(), out)));
    }

    /**
     * Removes the usage log entries that match a filter.
     *
     * @param warning the message if the filter selects everything and the operator has not confirmed that
     */
    private static void trimUsage(AdminInvocation session, UsageFilter filter, String warning) {
        if (filter.equals(UsageFilter.ALL) && !session.isForced()) {
            throw new CommandFailed(warning + "\ndo you really mean it? (requires --yes-i-really-mean-it)");
        }
        Futures.await(session.usageLog().trim(filter));
    }

    /** Prints the keys of a metadata section, such as {@code user} or {@code bucket}. */
    static void listNames(AdminInvocation session, String section, String failure) {
        session.show(out -> session.await(
                failure,
                () -> new MetadataAdmin(session.metadata(), session.storage(), session.ids())
                        .list(section, session.parameters(), out)));
    }

    private static void showMetadata(AdminInvocation session) {
        String key = session.text("metadata-key");
        if (key.isEmpty()) {
            throw new CommandFailed(Errno.EOPNOTSUPP, "ERROR: can't get key: (95) Operation not supported");
        }
        session.show(out -> session.await(
                "ERROR: can't get key: ",
                () -> new MetadataAdmin(session.metadata(), session.storage(), session.ids()).write(key, out)));
    }
}
