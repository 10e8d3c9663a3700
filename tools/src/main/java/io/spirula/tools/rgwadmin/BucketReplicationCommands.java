package io.spirula.tools.rgwadmin;

import io.spirula.common.env.Futures;
import io.spirula.common.http.client.HttpClient;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.s3.HttpS3Transport;
import io.spirula.common.s3.S3ClientException;
import io.spirula.rgw.replication.ReplicationConfiguration;
import io.spirula.rgw.replication.ReplicationStatus;
import io.spirula.rgw.replication.ReplicationTarget;
import io.spirula.rgw.replication.send.BucketLink;
import io.spirula.rgw.replication.send.ReplicaVerifier;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.s3.replication.BucketReplication;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.xml.XmlElement;
import io.spirula.rgw.xml.XmlWriter;
import io.spirula.tools.CommandFailed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@code radosgw-admin} commands for the replication of a bucket to another S3 server. */
final class BucketReplicationCommands {
    private static final int DEFAULT_LISTED = 100;

    private BucketReplicationCommands() {}

    static void addTo(AdminCommands commands) {
        commands.add(
                        "bucket replication enable --bucket=photos --target=offsite",
                        "Replicate a bucket's existing and new objects to a target.")
                .takes("--dest-bucket --prefix --with-deletions --yes-i-really-mean-it")
                .runs(BucketReplicationCommands::enable);
        commands.add("bucket replication disable --bucket=photos", "Stop the replication of a bucket. Its copy stays.")
                .runs(session -> store(session, session.bucket(), null));
        commands.add("bucket replication status --bucket=photos", "Show the changes that the targets lack, and why.")
                .runs(BucketReplicationCommands::status);
        commands.add("bucket replication verify --bucket=photos --depth=data", "Compare a bucket with its copy.")
                .takes("--prefix --max-entries")
                .printsText()
                .runs(BucketReplicationCommands::verify);
        commands.add(
                        "bucket replication resync --bucket=photos",
                        "Send whatever the target lacks, and repeat failed changes now.")
                .runs(session -> {
                    String now = session.ids().clock().now().toString();
                    Futures.await(session.metadata()
                            .buckets()
                            .update(
                                    replicated(session),
                                    bucket -> bucket.withDocument(ReplicationConfiguration.RESYNC, now)));
                });
    }

    /** Returns the buckets that have a configuration, without their other documents. */
    static List<Bucket> replicatedBuckets(AdminInvocation session) {
        List<Bucket> found = new ArrayList<>();
        Futures.await(session.metadata().buckets().each(bucket -> {
            if (bucket.document(ReplicationConfiguration.DOCUMENT) != null) {
                found.add(ReplicationConfiguration.brief(bucket));
            }
            return CompletableFuture.allOf();
        }));
        return found;
    }

    private static Bucket replicated(AdminInvocation session) {
        Bucket bucket = session.bucket();
        if (bucket.document(ReplicationConfiguration.DOCUMENT) == null) {
            throw CommandFailed.notFound(
                    "ERROR: the bucket " + bucket.qualifiedName() + " is not replicated to a target");
        }
        return bucket;
    }

    /** Returns the bucket that {@code --bucket} names, if this zone has the state of its replication. */
    private static Bucket sent(AdminInvocation session) {
        Bucket bucket = replicated(session);
        if (!session.site().sendsToTarget(bucket)) {
            throw CommandFailed.invalid("ERROR: run this command in the master zone of the bucket's zone group");
        }
        return bucket;
    }

    private static void enable(AdminInvocation session) {
        Bucket bucket = session.bucket();
        ReplicationTarget target = ReplicationTargetCommands.find(session);
        String destination = session.has("dest-bucket") ? session.required("dest-bucket") : bucket.name();
        XmlWriter xml = XmlWriter.s3(ReplicationConfiguration.ROOT).text("Role", "arn:aws:iam:::role/" + target.name());
        xml.start("Rule").text("ID", target.name()).text("Priority", 1).text("Status", "Enabled");
        xml.start("Filter").text("Prefix", session.text("prefix")).end("Filter");
        xml.start("DeleteMarkerReplication")
                .text("Status", session.parameters().isOn("with-deletions") ? "Enabled" : "Disabled")
                .end("DeleteMarkerReplication");
        xml.start("Destination")
                .text("Bucket", "arn:aws:s3:::" + destination)
                .end("Destination")
                .end("Rule");
        XmlElement document =
                XmlElement.parse(xml.end(ReplicationConfiguration.ROOT).toBytes(), ReplicationConfiguration.ROOT);
        String text = session.await(
                "ERROR: ",
                () -> BucketReplication.check(
                        session.metadata().buckets(), session.metadata().settings(), bucket, document));
        if (!session.isForced()) {
            Bucket planned = ReplicationConfiguration.store(
                    bucket, text, session.ids().clock().steadyNow());
            withLink(
                    session,
                    planned,
                    "ERROR: cannot replicate to the bucket " + destination + " at " + target.url() + ": ",
                    link -> link.remote().probe(bucket.versioning()));
        }
        store(session, bucket, text);
    }

    private static void store(AdminInvocation session, Bucket bucket, @Nullable String text) {
        Futures.await(session.metadata()
                .buckets()
                .update(
                        bucket,
                        now -> ReplicationConfiguration.store(
                                now, text, session.ids().clock().steadyNow())));
    }

    private static <T> T withLink(
            AdminInvocation session, Bucket bucket, String failure, Function<BucketLink, CompletableFuture<T>> work) {
        NettyReactor reactor = (NettyReactor) session.site().reactor();
        try (HttpS3Transport transport = new HttpS3Transport(new HttpClient(reactor))) {
            return session.await(
                    failure,
                    () -> BucketLink.open(
                                    session.metadata(),
                                    session.storage(),
                                    session.ids(),
                                    session.background(),
                                    bucket,
                                    transport,
                                    (source, version) -> ServerSideEncryption.ofStored(session.keys(), source, version))
                            .thenComposeAsync(work, reactor));
        } catch (S3ClientException e) {
            throw new CommandFailed(failure + e.getMessage());
        }
    }

    private static void status(AdminInvocation session) {
        if (session.has("bucket")) {
            ReplicationStatus status = Futures.await(
                    ReplicationStatus.count(session.metadata(), session.storage(), session.ids(), sent(session)));
            session.showObject(
                    "bucket", out -> status.write(out, session.ids().clock().now()));
            return;
        }
        List<ReplicationStatus> all = replicatedBuckets(session).stream()
                .filter(session.site()::sendsToTarget)
                .map(bucket -> Futures.await(
                        ReplicationStatus.count(session.metadata(), session.storage(), session.ids(), bucket)))
                .toList();
        session.show(out -> out.objects(
                "buckets",
                "bucket",
                all,
                status -> status.write(out, session.ids().clock().now())));
    }

    private static void verify(AdminInvocation session) {
        Bucket bucket = sent(session);
        ReplicaVerifier.Depth depth = switch (session.text("depth")) {
            case "", "listing" -> ReplicaVerifier.Depth.LISTING;
            case "metadata" -> ReplicaVerifier.Depth.METADATA;
            case "data" -> ReplicaVerifier.Depth.DATA;
            default -> throw CommandFailed.invalid("ERROR: --depth is listing, metadata or data");
        };
        long max = Math.clamp(session.number("max-entries", DEFAULT_LISTED), 0, 100_000);
        Map<ReplicaVerifier.Kind, Long> counts = new EnumMap<>(ReplicaVerifier.Kind.class);
        List<ReplicaVerifier.Finding> listed = new ArrayList<>();
        long versions = withLink(
                session,
                bucket,
                "ERROR: cannot verify the copy: ",
                link -> ReplicaVerifier.run(link, session.text("prefix"), depth, finding -> {
                    if (counts.merge(finding.kind(), 1L, Long::sum) <= max) {
                        listed.add(finding);
                    }
                }));
        listed.sort(Comparator.comparing(ReplicaVerifier.Finding::kind));
        for (ReplicaVerifier.Finding finding : listed) {
            session.out()
                    .println(name(finding.kind()) + ": " + finding.key().replaceAll("\\p{Cntrl}", "?")
                            + (finding.versionId().isEmpty() ? "" : " (version " + finding.versionId() + ")")
                            + (finding.detail().isEmpty() ? "" : ": " + finding.detail()));
        }
        session.out()
                .println(bucket.qualifiedName() + ": " + versions + " versions, "
                        + Stream.of(ReplicaVerifier.Kind.values())
                                .filter(kind -> kind != ReplicaVerifier.Kind.UNLISTED || counts.containsKey(kind))
                                .map(kind -> counts.getOrDefault(kind, 0L) + " " + name(kind))
                                .collect(Collectors.joining(", ")));
        if (counts.keySet().stream()
                .anyMatch(kind -> kind != ReplicaVerifier.Kind.EXTRA && kind != ReplicaVerifier.Kind.UNLISTED)) {
            throw new CommandFailed(1);
        }
    }

    private static String name(ReplicaVerifier.Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }
}
