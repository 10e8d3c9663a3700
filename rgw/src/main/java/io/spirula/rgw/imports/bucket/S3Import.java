package io.spirula.rgw.imports.bucket;

import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.s3.S3ClientException;
import io.spirula.rgw.message.BufferedBody;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.sync.OpenZone;
import io.spirula.rgw.xml.XmlElement;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Imports buckets one after the other, and prints the progress and the results. */
public final class S3Import implements AutoCloseable {
    static final ThreadFactory THREADS =
            Thread.ofPlatform().name("import").daemon().factory();
    private static final int PROGRESS_SECONDS = 5;

    /** The ways to notice that the source has changed the tags or locks of a version that is here already. */
    public enum TagCheck {
        /** The run does not look for such changes. */
        NONE,
        /** The run asks for each version, unless the source's listing shows it unchanged, as MinIO's can. */
        LISTING,
        /** The run asks for each version. */
        EACH_VERSION
    }

    /**
     * The options of an import.
     *
     * @param owner the user or the IAM account that owns the buckets and objects here
     * @param prefix limits the import to the keys that begin with it
     * @param parallel the number of versions that are copied at a time
     * @param removeDeleted whether to delete imported versions that the source no longer has
     * @param allowOtherSource whether a bucket may have been imported from another address before
     */
    public record Options(
            User owner,
            String prefix,
            int parallel,
            TagCheck tagCheck,
            boolean removeDeleted,
            boolean allowOtherSource) {}

    /** Each copy uses at most two of these threads: one reads, and one computes the MD5. */
    private final ExecutorService threads = Executors.newCachedThreadPool(THREADS);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(THREADS);
    private final ImportContext context;
    private final PrintStream out;
    private final PrintStream err;
    private boolean hasBegun;

    /** Creates an import into a zone. The zone's storage layer must serve nothing else. */
    public S3Import(SourceServer source, OpenZone zone, Options options, PrintStream out, PrintStream err) {
        this.out = out;
        this.err = err;
        GatewayStorageLayer gateway = zone.gateway();
        Supplier<BufferedBody> memory = () -> new BufferedBody(
                BufferedBody.newBudget(gateway.heapBytes(), gateway.tenants()).newAccount("(import)"));
        context = new ImportContext(
                source,
                gateway.metadata(),
                gateway.storage(),
                gateway.keys(),
                gateway.ids(),
                memory,
                zone.site().reactor(),
                threads,
                options);
        gateway.storage()
                .computeOn(task -> CompletableFuture.runAsync(task, threads)
                        .whenCompleteAsync((x, y) -> {}, zone.site().reactor()));
    }

    /** Imports all buckets that the source lists. Returns whether nothing has failed. */
    public boolean importAll() {
        boolean complete = true;
        String token = "";
        try {
            do {
                XmlElement page = context.source()
                        .xml(
                                token.isEmpty() ? "/" : "/?continuation-token=" + UriEncoding.encode(token),
                                "ListAllMyBucketsResult");
                List<XmlElement> buckets = page.path("Buckets").all("Bucket");
                if (buckets.isEmpty() && token.isEmpty()) {
                    throw new S3ClientException("the source shows none to this key");
                }
                for (XmlElement bucket : buckets) {
                    String name = bucket.path("Name").text();
                    complete &= !out.checkError() && !err.checkError() && importBucket(name, name);
                }
                String next = page.path("ContinuationToken").text();
                token = next.equals(token) ? "" : next;
            } while (!token.isEmpty());
        } catch (S3ClientException e) {
            err.println(ImportReport.printable("ERROR: cannot list the buckets: " + e.getMessage()));
            return false;
        }
        return complete;
    }

    /** Imports one bucket of the source under a name. Returns whether nothing has failed. */
    public boolean importBucket(String sourceBucket, String name) {
        ImportReport report = new ImportReport(name, err);
        ScheduledFuture<?> progress =
                timer.scheduleWithFixedDelay(report::progress, PROGRESS_SECONDS, PROGRESS_SECONDS, TimeUnit.SECONDS);
        try (ImportLock lock = new ImportLock(context, report)) {
            BucketImport bucket = new BucketImport(context, report, lock, sourceBucket, name);
            hasBegun = true;
            bucket.run();
        } catch (S3ClientException | S3Exception | StoreException | CancellationException e) {
            report.error("the import has stopped", e.getMessage());
        } finally {
            progress.cancel(false);
        }
        report.summarize(out);
        return !report.hasErrors();
    }

    /** Prints what an import can neither copy nor detect. */
    public void printLimits() {
        if (!hasBegun) {
            return;
        }
        err.println("NOTE: users, their policies, quotas, the ACLs of objects and unfinished uploads are not imported");
        if (context.source().is("SeaweedFS")) {
            err.println("NOTE: SeaweedFS does not list keys that contain .versions/ or /.uploads/; copy them by name");
        }
        if (context.source().is("MinIO")) {
            err.println("NOTE: MinIO does not list a key a/b if an object a exists;"
                    + " docs/operate/from-minio.md#hidden-keys finds such keys");
            err.println("NOTE: MinIO's users and their policies need the command 'iam import'");
        }
    }

    @Override
    public void close() {
        timer.shutdown();
        threads.shutdown();
    }
}
