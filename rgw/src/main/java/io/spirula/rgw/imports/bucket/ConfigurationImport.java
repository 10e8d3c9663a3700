package io.spirula.rgw.imports.bucket;

import io.spirula.common.aws.Hmac;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.s3.S3ClientException;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.auth.AuthType;
import io.spirula.rgw.auth.AuthenticatedRequest;
import io.spirula.rgw.iam.Caller;
import io.spirula.rgw.iam.CallerResolver;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.minio.MinioPolicy;
import io.spirula.rgw.operation.AccessRules;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.operation.DeclaredRights;
import io.spirula.rgw.operation.RequestAuthorization;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.RequestTarget;
import io.spirula.rgw.operation.ResponseKeepAlive;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.policy.EvaluationBudget;
import io.spirula.rgw.s3.access.BucketPolicy;
import io.spirula.rgw.s3.access.BucketPublicAccess;
import io.spirula.rgw.s3.access.OwnershipControls;
import io.spirula.rgw.s3.bucket.BucketVersioning;
import io.spirula.rgw.s3.configuration.RequestPayment;
import io.spirula.rgw.s3.cors.Cors;
import io.spirula.rgw.s3.encryption.BucketEncryption;
import io.spirula.rgw.s3.lifecycle.BucketLifecycle;
import io.spirula.rgw.s3.lock.ObjectLockConfiguration;
import io.spirula.rgw.s3.tagging.BucketTagging;
import io.spirula.rgw.s3.website.Website;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.NamedDocumentStore;
import io.spirula.rgw.stream.UserThrottle;
import io.spirula.rgw.xml.XmlElement;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Copies the configurations of a bucket through the gateway's own S3 operations, which validate them. For each one, it
 * remembers the state of both sides. So a later run follows the source, unless a client has made a change here.
 */
final class ConfigurationImport {
    /** The kind of the import's documents among a bucket's settings. */
    static final String KIND = "import";

    private static final String VERSIONING = "versioning";
    private static final String OBJECT_LOCK = "object-lock";
    private static final String ABSENT = Hmac.hash("");
    /** Is remembered while a configuration is being stored, so that the run after a crash stores it again. */
    private static final String STORING = "storing";

    /** A configuration by the name of its subresource, which is also that of its stored document. */
    private record Configuration(String name, S3Operation put) {}

    private final List<Configuration> copied = List.of(
            new Configuration(VERSIONING, BucketVersioning::put),
            new Configuration(OBJECT_LOCK, ObjectLockConfiguration::put),
            new Configuration("encryption", BucketEncryption.DOCUMENT::put),
            new Configuration(Authorizer.PUBLIC_ACCESS_BLOCK, BucketPublicAccess::put),
            new Configuration(Authorizer.POLICY, this::putPolicy),
            new Configuration(Authorizer.OWNERSHIP_CONTROLS, OwnershipControls::put),
            new Configuration("tagging", BucketTagging.DOCUMENT::put),
            new Configuration("cors", Cors.DOCUMENT::put),
            new Configuration("website", Website.DOCUMENT::put),
            new Configuration("requestPayment", RequestPayment.DOCUMENT::put),
            new Configuration("lifecycle", BucketLifecycle::put));

    /** The configurations without which objects could be more exposed here than at the source. */
    private static final Set<String> PROTECTING = Set.of(
            VERSIONING,
            OBJECT_LOCK,
            "encryption",
            Authorizer.PUBLIC_ACCESS_BLOCK,
            Authorizer.POLICY,
            Authorizer.OWNERSHIP_CONTROLS);

    /** The root elements of the configurations that refer to topics, buckets or users of the source. */
    private static final SortedMap<String, String> NOT_COPIED = new TreeMap<>(Map.of(
            "notification",
            "NotificationConfiguration",
            "logging",
            "BucketLoggingStatus",
            "replication",
            "ReplicationConfiguration",
            "acl",
            "AccessControlPolicy"));

    private final ImportContext context;
    private final ImportReport report;
    private final String sourceBucket;
    private final String versioning;

    /** Reads the source's versioning. */
    ConfigurationImport(ImportContext context, ImportReport report, String sourceBucket) {
        this.context = context;
        this.report = report;
        this.sourceBucket = sourceBucket;
        String text = read(VERSIONING);
        String status = text.isEmpty()
                ? ""
                : XmlElement.parse(Bytes.of(text), "VersioningConfiguration")
                        .path("Status")
                        .text();
        versioning = status.matches("Enabled|Suspended") ? versioning(status) : "";
        if (text.matches("(?is).*<(ExcludedPrefixes>|ExcludeFolders>true|MfaDelete>Enabled).*")) {
            report.warning(VERSIONING, "excluded prefixes and MFA delete are not imported");
        }
    }

    boolean isSourceVersioned() {
        return !versioning.isEmpty();
    }

    /** Returns the configured bucket. Fails if it lacks a configuration that protects the objects. */
    Bucket applyTo(Bucket bucket) {
        for (Configuration configuration : copied) {
            try {
                copy(configuration, reload(bucket));
            } catch (S3ClientException | S3Exception e) {
                if (PROTECTING.contains(configuration.name) && !isSetHere(configuration.name, reload(bucket))) {
                    throw new S3ClientException(configuration.name + ": " + e.getMessage());
                }
                report.error(configuration.name, e.getMessage());
            }
        }
        NOT_COPIED.forEach(this::warnIfSet);
        return reload(bucket);
    }

    private CompletableFuture<Response> putPolicy(RequestContext call) {
        return BucketPolicy.put(call, context.source().is("MinIO") ? AccessRules.of(call.bucket()) : AccessRules.S3);
    }

    /** Returns whether the bucket has a configuration that no import has copied. */
    private boolean isSetHere(String name, Bucket bucket) {
        String here = document(bucket, name);
        String last = context.await(() -> context.storage().settings(bucket).find(KIND, name));
        return !here.isEmpty() && (last == null || !last.equals(STORING) && !last.endsWith(hash(here)));
    }

    private Bucket reload(Bucket bucket) {
        return S3Error.NO_SUCH_BUCKET.throwIfNull(
                context.await(() -> context.metadata().buckets().findAgain(bucket)));
    }

    private void copy(Configuration configuration, Bucket bucket) {
        String name = configuration.name;
        String wanted = name.equals(VERSIONING) ? versioning : adapt(name, read(name), bucket);
        NamedDocumentStore memory = context.storage().settings(bucket);
        String stored = context.await(() -> memory.find(KIND, name));
        String last = stored == null ? ABSENT + ABSENT : stored;
        if (last.startsWith(hash(wanted)) || wanted.isEmpty() && name.equals(VERSIONING)) {
            return;
        }
        String here = document(bucket, name);
        if (!last.equals(STORING) && !last.endsWith(hash(here)) && !here.equals(wanted)) {
            report.warning(name, "it was set here, and is kept instead of the source's");
            return;
        }
        remember(memory, name, stored, STORING);
        try {
            RequestContext request = request(bucket, wanted);
            context.await(() -> wanted.isEmpty()
                    ? request.updateBucket(204, now -> now.withDocument(name, null))
                    : configuration.put.run(request));
        } catch (S3Exception e) {
            remember(memory, name, STORING, stored);
            throw e;
        }
        remember(memory, name, STORING, hash(wanted) + hash(document(reload(bucket), name)));
    }

    private void remember(NamedDocumentStore memory, String name, @Nullable String before, @Nullable String after) {
        S3Error.OPERATION_ABORTED.throwUnless(
                context.await(() -> memory.replace(KIND, name, before, after)),
                "Another import of the bucket is running.");
    }

    /** Returns a configuration of the source, or an empty text if the source has none or lacks the feature. */
    private String read(String subresource) {
        try {
            String text = context.source()
                    .document("/" + UriEncoding.encode(sourceBucket) + "?" + subresource)
                    .utf8();
            // A server that does not know the subresource may list the bucket.
            return text.matches("(?s)(<\\?[^>]*>)?\\s*<ListBucketResult.*") ? "" : text;
        } catch (S3ClientException e) {
            if (e.status() == 404 || SourceServer.lacksOperation(e)) {
                return "";
            }
            throw e;
        }
    }

    private String adapt(String name, String text, Bucket bucket) {
        if (name.equals("encryption") && text.contains(">aws:kms")) {
            report.warning(name, "the default is SSE-S3 instead of SSE-KMS");
            return text.replaceAll(">aws:kms[^<]*", ">AES256").replaceAll("<KMSMasterKeyID>[^<]*</KMSMasterKeyID>", "");
        }
        return switch (name) {
            case Authorizer.POLICY ->
                withoutIgnoredStatements(text)
                        .replaceAll("(?<=\"arn:aws:s3:::)" + Pattern.quote(sourceBucket) + "(?=[/\"])", bucket.name());
            case OBJECT_LOCK -> text.contains(">Enabled<") ? text : "";
            // radosgw 16 has another root element.
            case Authorizer.PUBLIC_ACCESS_BLOCK ->
                text.replace("BlockPublicAccessBlockConfiguration", "PublicAccessBlockConfiguration");
            // SeaweedFS answers with an empty ownership if there is none.
            case Authorizer.OWNERSHIP_CONTROLS -> text.matches("(?s).*<ObjectOwnership(/>|></).*") ? "" : text;
            case "requestPayment" -> text.contains(">Requester<") ? text : "";
            // MinIO adds the time of the last change.
            case "lifecycle" -> text.replaceAll("<ExpiryUpdatedAt>[^<]*</ExpiryUpdatedAt>", "");
            default -> text;
        };
    }

    /** Drops the statements of a policy that the source ignores, and reports those that mean less here. */
    private String withoutIgnoredStatements(String policy) {
        if (policy.isEmpty() || !context.source().is("MinIO")) {
            return policy;
        }
        String kept = MinioPolicy.withoutNamedUsers(policy);
        if (!kept.equals(policy)) {
            report.warning(
                    Authorizer.POLICY, "its statements for named users are left out, because MinIO ignores them");
        }
        if (!kept.isEmpty()) {
            MinioPolicy.ofBucket(kept).losses().forEach(loss -> report.warning(Authorizer.POLICY, loss));
        }
        return kept;
    }

    private void warnIfSet(String name, String root) {
        try {
            String text = read(name);
            if (!text.isEmpty()) {
                XmlElement document = XmlElement.parse(Bytes.of(text), root);
                if (name.equals("acl")
                        ? document.path("AccessControlList").all("Grant").size() > 1
                        : document.children().stream()
                                .anyMatch(child -> !child.children().isEmpty())) {
                    report.warning(name, "it is not imported, because it refers to things of the source");
                }
            }
        } catch (S3ClientException | S3Exception e) {
            report.warning(name, "it is not imported, and cannot be read: " + e.getMessage());
        }
    }

    private static String document(Bucket bucket, String name) {
        return !name.equals(VERSIONING)
                ? bucket.documents().getOrDefault(name, "")
                : switch (bucket.versioning()) {
                    case OFF -> "";
                    case ENABLED -> versioning("Enabled");
                    case SUSPENDED -> versioning("Suspended");
                };
    }

    private static String versioning(String status) {
        return "<VersioningConfiguration><Status>" + status + "</Status></VersioningConfiguration>";
    }

    private static String hash(String text) {
        return Hmac.hash(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a PUT of a document. It has no sender, because the import has opened the store itself. */
    private RequestContext request(Bucket bucket, String document) {
        Bytes body = Bytes.of(document);
        Request put = new Request("PUT", "/" + bucket.name(), "", new Headers(), ByteSource.of(body), "", false);
        var authorization = new RequestAuthorization(
                new Authorizer(),
                new CallerResolver(context.metadata(), context.ids(), null),
                context.metadata().revision(),
                null);
        RequestContext call = new RequestContext(
                context.metadata(),
                context.storage(),
                context.ids(),
                authorization,
                new AuthenticatedRequest(null, null, null, AuthType.ANONYMOUS, put, body.size(), new Headers()),
                Caller.ANONYMOUS,
                context.documentMemory().get(),
                new ResponseKeepAlive(context.reactor()),
                EvaluationBudget.ofRequest(),
                UserThrottle.NONE,
                new RequestTarget(bucket.tenant(), bucket.name(), Bytes.EMPTY, null),
                bucket,
                null,
                new ArrayList<>());
        Right right = new Right.ByLocalTool("bucket import");
        authorization.declare(DeclaredRights.of(right));
        call.require(right);
        return call;
    }
}
