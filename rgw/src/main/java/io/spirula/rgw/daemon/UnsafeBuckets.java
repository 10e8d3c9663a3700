package io.spirula.rgw.daemon;

import static io.spirula.common.format.ShellWords.quoted;

import io.spirula.common.env.Reactor;
import io.spirula.common.mgrlink.GatewayStatusKeys;
import io.spirula.rgw.admin.BucketAdmin;
import io.spirula.rgw.minio.MinioPolicy;
import io.spirula.rgw.operation.AccessRules;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.operation.DefaultOwnership;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.NamedDocumentStore;
import io.spirula.rgw.storage.WorkDivision;
import io.spirula.rgw.storage.WorkDivision.Role;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.stream.BackgroundTasks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the buckets in which an older release has stored an unsafe setting that no operator has confirmed. It logs
 * them, and lists them for the manager's health checks. A sweep reads only the list of buckets. Runs on the reactor of
 * one gateway.
 */
final class UnsafeBuckets {
    private static final Logger LOG = LoggerFactory.getLogger(UnsafeBuckets.class);
    private static final String TASK = "look for unsafe settings of buckets";
    private static final int MAX_NAMED = 20;

    /** The shortest pause while a warning stands, so that it ends soon after its fix. */
    private static final Duration PAUSE = Duration.ofSeconds(5);

    /** The shortest pause without a warning. A gateway of an older release may still create buckets. */
    private static final Duration QUIET_PAUSE = Duration.ofMinutes(10);

    private static final Duration PAUSE_PER_BUCKET = Duration.ofMillis(10);

    private final BucketRegistry buckets;
    private final WorkDivision division;
    private final NamedDocumentStore settings;
    private final BackgroundTasks background;
    private final Reactor reactor;
    private final String admin;
    private Map<String, String> report = Map.of();
    private Duration pause = PAUSE;

    /** The findings of one sweep, by their keys in the gateway's status. */
    private static final class Sweep {
        final Map<String, Integer> counts = new TreeMap<>();
        final Map<String, List<String>> lines = new TreeMap<>();
        long buckets;

        void add(String kind, String line) {
            if (counts.merge(kind, 1, Integer::sum) <= MAX_NAMED) {
                lines.computeIfAbsent(kind, x -> new ArrayList<>()).add(line);
            }
        }
    }

    UnsafeBuckets(GatewayMetadata metadata, GatewayStore store, BackgroundTasks background, Reactor reactor) {
        this.buckets = metadata.buckets();
        this.division = metadata.division();
        this.settings = metadata.settings();
        this.background = background;
        this.reactor = reactor;
        this.admin = AdminCommandLine.of(store);
    }

    /** Keeps the warnings current until the reactor is closed. */
    void start() {
        if (division.owns(Role.COMMON, TASK)) {
            background.start(TASK, this::sweep, () -> reactor.schedule(pause, this::start));
        } else {
            report = Map.of();
            reactor.schedule(PAUSE, this::start);
        }
    }

    /** Returns the entries for the gateway's status: see {@link GatewayStatusKeys#UPLOADERS_OWN_OBJECTS}. */
    Map<String, String> report() {
        return report;
    }

    private CompletableFuture<Void> sweep() {
        Sweep sweep = new Sweep();
        return DefaultOwnership.ofNewBuckets(settings)
                .thenCompose(ofNew -> buckets.each(bucket -> {
                    inspect(bucket, ofNew, sweep);
                    return CompletableFuture.allOf();
                }))
                .thenRun(() -> publish(sweep));
    }

    private void inspect(Bucket bucket, DefaultOwnership ofNewBuckets, Sweep sweep) {
        sweep.buckets++;
        String name = BucketAdmin.name(bucket);
        String option = "--bucket=" + quoted(name);
        if (ofNewBuckets != DefaultOwnership.UPLOADER && DefaultOwnership.isUploaderWithoutChoice(bucket)) {
            sweep.add(
                    GatewayStatusKeys.UPLOADERS_OWN_OBJECTS,
                    "uploaders can read and publish their objects in bucket " + name + ": run '" + admin
                            + " ownership set --object-owner=bucket-owner' for all buckets, or add " + option
                            + "; if this is wanted, choose --object-owner=uploader");
        }
        if (AccessRules.hasUnconfirmedTranslation(bucket)
                && MinioPolicy.deniesEveryone(bucket.documents().getOrDefault(Authorizer.POLICY, ""))) {
            sweep.add(
                    GatewayStatusKeys.ANONYMOUS_DENIALS,
                    "a Deny for \"*\" in the policy of bucket " + name + " stops only anonymous clients, as on MinIO:"
                            + " send the policy again to stop users too; if this is wanted, run '" + admin
                            + " bucket access-rules --rules=minio " + option + "'");
        }
    }

    private void publish(Sweep sweep) {
        Map<String, String> next = new TreeMap<>();
        sweep.lines.forEach((kind, lines) -> {
            int count = sweep.counts.getOrDefault(kind, 0);
            next.put(kind, count + "\n" + String.join("\n", lines));
            if (!report.containsKey(kind)) {
                lines.forEach(line -> LOG.warn("{}", line));
                if (count > lines.size()) {
                    LOG.warn("the same holds for {} more bucket(s)", count - lines.size());
                }
            }
        });
        if (next.isEmpty() && !report.isEmpty()) {
            LOG.info("the warnings about unsafe settings of buckets have ended");
        }
        report = Collections.unmodifiableMap(next);
        pause = (next.isEmpty() ? QUIET_PAUSE : PAUSE).plus(PAUSE_PER_BUCKET.multipliedBy(sweep.buckets));
    }
}
