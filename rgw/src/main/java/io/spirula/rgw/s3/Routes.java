package io.spirula.rgw.s3;

import static io.spirula.rgw.operation.DeclaredRights.afterLookup;
import static io.spirula.rgw.operation.DeclaredRights.onTarget;
import static io.spirula.rgw.policy.Action.*;
import static io.spirula.rgw.policy.Action.BYPASS_GOVERNANCE_RETENTION;
import static io.spirula.rgw.policy.Action.KMS_DECRYPT;
import static io.spirula.rgw.policy.Action.KMS_GENERATE_DATA_KEY;
import static io.spirula.rgw.policy.Action.LIST_MULTIPART_UPLOAD_PARTS;
import static io.spirula.rgw.policy.Action.PUBLISH;
import static io.spirula.rgw.policy.Action.PUT_REPLICATION_CONFIGURATION;
import static io.spirula.rgw.policy.Action.TAG_RESOURCE;

import io.spirula.rgw.iam.action.AwsQueryProtocol;
import io.spirula.rgw.iam.action.WebIdentityAction;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.notification.EndpointCheck;
import io.spirula.rgw.notification.TopicRegistry;
import io.spirula.rgw.operation.BucketXmlConfiguration;
import io.spirula.rgw.operation.DeclaredRights;
import io.spirula.rgw.operation.DefaultOwnership;
import io.spirula.rgw.operation.GatewayApi;
import io.spirula.rgw.operation.RequestTarget;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.replication.ReplicationLog;
import io.spirula.rgw.replication.ReplicationStatus;
import io.spirula.rgw.s3.access.AclOperations;
import io.spirula.rgw.s3.access.BucketPolicy;
import io.spirula.rgw.s3.access.BucketPublicAccess;
import io.spirula.rgw.s3.access.OwnershipControls;
import io.spirula.rgw.s3.bucket.BucketVersioning;
import io.spirula.rgw.s3.bucket.CreateBucket;
import io.spirula.rgw.s3.bucket.DeleteBucket;
import io.spirula.rgw.s3.bucket.DeleteObjects;
import io.spirula.rgw.s3.bucket.GetBucketLocation;
import io.spirula.rgw.s3.bucket.GetUsageOperation;
import io.spirula.rgw.s3.bucket.HeadBucket;
import io.spirula.rgw.s3.bucket.ListBuckets;
import io.spirula.rgw.s3.bucket.ListObjectVersions;
import io.spirula.rgw.s3.bucket.ListObjects;
import io.spirula.rgw.s3.configuration.RequestPayment;
import io.spirula.rgw.s3.configuration.UnsupportedBucketFeature;
import io.spirula.rgw.s3.cors.Cors;
import io.spirula.rgw.s3.encryption.BucketEncryption;
import io.spirula.rgw.s3.lifecycle.BucketLifecycle;
import io.spirula.rgw.s3.lock.LegalHold;
import io.spirula.rgw.s3.lock.ObjectLockConfiguration;
import io.spirula.rgw.s3.lock.ObjectRetention;
import io.spirula.rgw.s3.logging.AccessLog;
import io.spirula.rgw.s3.logging.BucketLogging;
import io.spirula.rgw.s3.multipart.AbortMultipartUpload;
import io.spirula.rgw.s3.multipart.CompleteMultipartUpload;
import io.spirula.rgw.s3.multipart.CreateMultipartUpload;
import io.spirula.rgw.s3.multipart.ListMultipartUploads;
import io.spirula.rgw.s3.multipart.ListParts;
import io.spirula.rgw.s3.multipart.UploadPart;
import io.spirula.rgw.s3.multipart.UploadPartCopy;
import io.spirula.rgw.s3.notification.BucketNotification;
import io.spirula.rgw.s3.notification.TopicOperations;
import io.spirula.rgw.s3.object.CopyObject;
import io.spirula.rgw.s3.object.DeleteObject;
import io.spirula.rgw.s3.object.GetObject;
import io.spirula.rgw.s3.object.GetObjectAttributes;
import io.spirula.rgw.s3.object.PostObject;
import io.spirula.rgw.s3.object.PutObject;
import io.spirula.rgw.s3.object.RestoreObject;
import io.spirula.rgw.s3.replication.BucketReplication;
import io.spirula.rgw.s3.tagging.BucketTagging;
import io.spirula.rgw.s3.tagging.ObjectTagging;
import io.spirula.rgw.s3.website.Website;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.GatewayStorageLayer;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/** Finds the operation of a request by its method, its target and the subresource in its query. */
final class Routes {
    /**
     * All subresources of S3. A request with one that has no route gets NotImplemented, and is never taken for another
     * operation.
     */
    private static final Set<String> SUBRESOURCES = Set.of("""
            abac accelerate acl analytics annotation append attributes cors delete encryption intelligent-tiering
            inventory legal-hold lifecycle location logging metadataAnnotationTable metadataConfiguration
            metadataInventoryTable metadataJournalTable metadataTable metrics notification object-lock ownershipControls
            part policy policyStatus publicAccessBlock renameObject replication replicationStatus requestPayment restore
            retention select session tagging torrent uploadId uploads usage versioning versions website
            """.split("\\s+"));

    /** The query parameters of listings, which clients may send without a value. */
    private static final Set<String> LIST_PARAMETERS = Set.of("""
            allow-unordered bucket-region continuation-token delimiter encoding-type fetch-owner format list-type marker
            max-buckets max-keys prefix start-after
            """.split("\\s+"));

    /** An upload may set an ACL, tags and locks through its headers. */
    private static final DeclaredRights UPLOAD = onTarget(
            PUT_OBJECT,
            PUT_OBJECT_ACL,
            PUT_OBJECT_TAGGING,
            PUT_OBJECT_RETENTION,
            PUT_OBJECT_LEGAL_HOLD,
            KMS_GENERATE_DATA_KEY);

    /** A copy is an upload that also reads its source, with the tags. */
    private static final DeclaredRights COPY = onTarget(
            PUT_OBJECT,
            PUT_OBJECT_ACL,
            PUT_OBJECT_TAGGING,
            PUT_OBJECT_RETENTION,
            PUT_OBJECT_LEGAL_HOLD,
            GET_OBJECT,
            GET_OBJECT_TAGGING,
            KMS_GENERATE_DATA_KEY,
            KMS_DECRYPT);

    /** A download shows the locks that the caller may read. */
    private static final DeclaredRights DOWNLOAD =
            onTarget(GET_OBJECT, GET_OBJECT_RETENTION, GET_OBJECT_LEGAL_HOLD, KMS_DECRYPT);

    private static final DeclaredRights BUCKET_LIST = onTarget(LIST_ALL_MY_BUCKETS, LIST_BUCKET, GET_BUCKET_LOCATION);

    private static final DeclaredRights NEW_BUCKET = onTarget(
            CREATE_BUCKET,
            PUT_BUCKET_ACL,
            PUT_BUCKET_OBJECT_LOCK_CONFIGURATION,
            PUT_BUCKET_VERSIONING,
            PUT_BUCKET_OWNERSHIP_CONTROLS,
            TAG_RESOURCE);

    final Route form;
    final Route websitePage;

    private final Map<String, Route> routes = new HashMap<>();

    private final Set<GatewayApi> apis;

    /** Creates the operations of one reactor, and passes each the parts of the storage layer that it needs. */
    Routes(
            GatewayStorageLayer gateway,
            Executor reactor,
            Set<GatewayApi> apis,
            WebIdentityAction webIdentity,
            EndpointCheck endpoints,
            AccessLog log) {
        this.apis = apis;
        GatewayMetadata metadata = gateway.metadata();
        EncryptionKeys keys = gateway.keys();
        var getObject =
                new GetObject(keys, bucket -> new ReplicationLog(metadata, gateway.store(), gateway.ids(), bucket));
        this.form = new Route(new PostObject(keys), UPLOAD, "post_obj");
        this.websitePage = new Route(getObject, DOWNLOAD, "get_obj");
        long heapBytes = gateway.heapBytes();
        var listBuckets = new ListBuckets(gateway.store().isLocal());
        var logging = new BucketLogging(log.objects());
        var replication = new BucketReplication(
                metadata.buckets(),
                metadata.multisite(),
                bucket -> ReplicationStatus.read(metadata.settings(), gateway.storage(), bucket));
        var createBucket = new CreateBucket(
                metadata.buckets(),
                metadata.multisite(),
                gateway.storage().queues(),
                () -> DefaultOwnership.ofNewBuckets(metadata.settings()));
        var notification = new BucketNotification(new TopicRegistry(metadata.settings()));
        add("service GET", listBuckets, BUCKET_LIST, "list_buckets");
        add("service HEAD", listBuckets, BUCKET_LIST, "list_buckets"); // Load balancers probe with it.
        // The form names the operation, which has its own declaration.
        add(
                "service POST",
                new AwsQueryProtocol(apis, webIdentity, new TopicOperations(endpoints)::run),
                DeclaredRights.NONE);

        add("service GET usage", new GetUsageOperation(gateway.quotas()), LIST_ALL_MY_BUCKETS, "get_self_usage");

        add("bucket PUT", createBucket, NEW_BUCKET, "create_bucket");
        add("bucket DELETE", new DeleteBucket(logging), DELETE_BUCKET);
        add("bucket HEAD", new HeadBucket(gateway.quotas()), LIST_BUCKET, "stat_bucket");
        add("bucket GET", new ListObjects(reactor, heapBytes), LIST_BUCKET, "list_bucket");
        add("bucket GET versions", new ListObjectVersions(), LIST_BUCKET_VERSIONS, "list_bucket");
        add("bucket GET uploads", new ListMultipartUploads(), LIST_BUCKET_MULTIPART_UPLOADS, "list_bucket_multiparts");
        add("bucket GET location", new GetBucketLocation(), GET_BUCKET_LOCATION);
        add("bucket GET versioning", BucketVersioning::get, GET_BUCKET_VERSIONING);
        add("bucket PUT versioning", BucketVersioning::put, PUT_BUCKET_VERSIONING, "set_bucket_versioning");
        document(BucketTagging.DOCUMENT, GET_BUCKET_TAGGING, PUT_BUCKET_TAGGING);
        add("bucket GET object-lock", ObjectLockConfiguration::get, GET_BUCKET_OBJECT_LOCK_CONFIGURATION);
        add("bucket PUT object-lock", ObjectLockConfiguration::put, PUT_BUCKET_OBJECT_LOCK_CONFIGURATION);
        add("bucket GET requestPayment", RequestPayment::get, GET_BUCKET_REQUEST_PAYMENT, "get_request_payment");
        add(
                "bucket PUT requestPayment",
                RequestPayment.DOCUMENT::put,
                PUT_BUCKET_REQUEST_PAYMENT,
                "set_request_payment");
        add("bucket GET replication", BucketReplication.DOCUMENT::get, GET_REPLICATION_CONFIGURATION);
        add("bucket GET replicationStatus", replication::status, onTarget(GET_REPLICATION_CONFIGURATION, LIST_BUCKET));
        add("bucket PUT replication", replication::put, onTarget(PUT_REPLICATION_CONFIGURATION, Action.PASS_ROLE));
        add("bucket DELETE replication", BucketReplication::delete, PUT_REPLICATION_CONFIGURATION);
        UnsupportedBucketFeature accelerate = new UnsupportedBucketFeature("AccelerateConfiguration");
        add("bucket GET accelerate", accelerate::get, GET_ACCELERATE_CONFIGURATION);
        add("bucket PUT accelerate", accelerate::put, PUT_ACCELERATE_CONFIGURATION);
        add("bucket GET logging", BucketLogging::get, GET_BUCKET_LOGGING);
        add("bucket PUT logging", logging::put, PUT_BUCKET_LOGGING);
        add("bucket POST logging", logging::post, POST_BUCKET_LOGGING);
        add("bucket GET website", Website.DOCUMENT::get, GET_BUCKET_WEBSITE);
        add("bucket PUT website", Website.DOCUMENT::put, PUT_BUCKET_WEBSITE, "set_bucket_website");
        add("bucket DELETE website", Website.DOCUMENT::delete, DELETE_BUCKET_WEBSITE);
        add("bucket GET encryption", BucketEncryption.DOCUMENT::get, GET_BUCKET_ENCRYPTION);
        add("bucket PUT encryption", call -> BucketEncryption.put(keys, call), PUT_BUCKET_ENCRYPTION);
        add("bucket DELETE encryption", BucketEncryption.DOCUMENT::delete, PUT_BUCKET_ENCRYPTION);
        document(Cors.DOCUMENT, GET_BUCKET_CORS, PUT_BUCKET_CORS);
        add("bucket GET lifecycle", BucketLifecycle::get, GET_LIFECYCLE_CONFIGURATION);
        add("bucket PUT lifecycle", BucketLifecycle::put, PUT_LIFECYCLE_CONFIGURATION);
        add("bucket DELETE lifecycle", BucketLifecycle::delete, PUT_LIFECYCLE_CONFIGURATION);
        add("bucket GET notification", BucketNotification::get, GET_BUCKET_NOTIFICATION);
        add("bucket PUT notification", notification::put, onTarget(PUT_BUCKET_NOTIFICATION, PUBLISH));
        add("bucket DELETE notification", BucketNotification::delete, PUT_BUCKET_NOTIFICATION);
        add(
                "bucket POST delete",
                new DeleteObjects(log, gateway.background(), gateway.denials()),
                afterLookup(DELETE_OBJECT, BYPASS_GOVERNANCE_RETENTION),
                "multi_object_delete");

        add("bucket GET acl", AclOperations::getOfBucket, GET_BUCKET_ACL);
        add("bucket PUT acl", AclOperations::putOfBucket, PUT_BUCKET_ACL);
        add("bucket GET policy", BucketPolicy::get, GET_BUCKET_POLICY);
        add("bucket PUT policy", BucketPolicy::put, PUT_BUCKET_POLICY);
        add("bucket DELETE policy", BucketPolicy::delete, DELETE_BUCKET_POLICY);
        add("bucket GET policyStatus", BucketPolicy::status, GET_BUCKET_POLICY_STATUS);
        add("bucket GET publicAccessBlock", BucketPublicAccess::get, GET_BUCKET_PUBLIC_ACCESS_BLOCK);
        add("bucket PUT publicAccessBlock", BucketPublicAccess::put, PUT_BUCKET_PUBLIC_ACCESS_BLOCK);
        add("bucket DELETE publicAccessBlock", BucketPublicAccess::delete, PUT_BUCKET_PUBLIC_ACCESS_BLOCK);
        add("bucket GET ownershipControls", OwnershipControls::get, GET_BUCKET_OWNERSHIP_CONTROLS);
        add("bucket PUT ownershipControls", OwnershipControls::put, PUT_BUCKET_OWNERSHIP_CONTROLS);
        add("bucket DELETE ownershipControls", OwnershipControls::delete, PUT_BUCKET_OWNERSHIP_CONTROLS);

        add("object GET", getObject, DOWNLOAD);
        add("object HEAD", getObject, DOWNLOAD, "get_obj");
        add("object PUT", new PutObject(keys), UPLOAD);
        add("object PUT copy", new CopyObject(keys), COPY, "copy_obj");
        add("object DELETE", new DeleteObject(), onTarget(DELETE_OBJECT, BYPASS_GOVERNANCE_RETENTION));

        add("object GET acl", AclOperations::getOfObject, GET_OBJECT_ACL);
        add("object PUT acl", AclOperations::putOfObject, PUT_OBJECT_ACL);

        add("object GET attributes", new GetObjectAttributes(keys), onTarget(GET_OBJECT_ATTRIBUTES, KMS_DECRYPT));
        add("object GET tagging", ObjectTagging::get, GET_OBJECT_TAGGING);
        add("object PUT tagging", ObjectTagging.PUT, PUT_OBJECT_TAGGING);
        add("object DELETE tagging", ObjectTagging::delete, DELETE_OBJECT_TAGGING);
        add("object GET retention", ObjectRetention::get, GET_OBJECT_RETENTION);
        add("object PUT retention", ObjectRetention.PUT, onTarget(PUT_OBJECT_RETENTION, BYPASS_GOVERNANCE_RETENTION));
        add("object GET legal-hold", LegalHold::get, GET_OBJECT_LEGAL_HOLD);
        add("object PUT legal-hold", LegalHold.PUT, PUT_OBJECT_LEGAL_HOLD);
        add("object POST restore", new RestoreObject(), Action.RESTORE_OBJECT, "restore_obj");

        add("object POST uploads", new CreateMultipartUpload(keys), UPLOAD, "init_multipart");
        add(
                "object PUT uploadId",
                new UploadPart(keys),
                onTarget(PUT_OBJECT, KMS_GENERATE_DATA_KEY, KMS_DECRYPT),
                "put_obj");
        add(
                "object PUT uploadId+copy",
                new UploadPartCopy(keys),
                onTarget(PUT_OBJECT, GET_OBJECT, KMS_GENERATE_DATA_KEY, KMS_DECRYPT),
                "put_obj");
        add("object POST uploadId", new CompleteMultipartUpload(keys), PUT_OBJECT, "complete_multipart");
        add("object DELETE uploadId", new AbortMultipartUpload(), ABORT_MULTIPART_UPLOAD, "abort_multipart");
        add(
                "object GET uploadId",
                new ListParts(),
                afterLookup(LIST_MULTIPART_UPLOAD_PARTS, PUT_OBJECT),
                "list_multipart");
    }

    private void document(BucketXmlConfiguration document, Action read, Action write) {
        add("bucket GET " + document.name(), document::get, read);
        add("bucket PUT " + document.name(), document::put, write);
        add("bucket DELETE " + document.name(), document::delete, write);
    }

    private void add(String request, S3Operation operation, Action action) {
        add(request, operation, onTarget(action));
    }

    private void add(String request, S3Operation operation, Action action, String category) {
        add(request, operation, onTarget(action), category);
    }

    /** Adds a route and derives its usage log category, such as {@code get_obj}, from the method and subresource. */
    private void add(String request, S3Operation operation, DeclaredRights rights) {
        String[] words = request.split(" ");
        String kind = words[0].equals("bucket") ? "bucket" : "obj";
        String subresource = words.length > 2 ? words[2] : "";
        String subject = switch (subresource) {
            case "" -> kind;
            case "acl" -> "acls";
            case "cors", "lifecycle" -> subresource;
            case "tagging" -> kind + "_tags";
            default -> kind + "_" + subresource.replace('-', '_').replaceAll("([a-z])([A-Z])", "$1_$2");
        };
        add(request, operation, rights, (words[1] + "_" + subject).toLowerCase(Locale.ROOT));
    }

    /**
     * Adds a route.
     *
     * @param request the target type, method and optional subresource, such as {@code bucket GET acl}
     */
    private void add(String request, S3Operation operation, DeclaredRights rights, String category) {
        routes.put(request, new Route(operation, rights, category));
    }

    /** Returns all routes by their requests, such as {@code bucket GET acl}. */
    SortedMap<String, Route> all() {
        return new TreeMap<>(routes);
    }

    /** Returns the route of a request. Fails with NotImplemented or MethodNotAllowed if there is none. */
    Route find(Request request, RequestTarget target) {
        String subresource = subresource(request.query());
        if (!target.isService() || !request.method().equals("POST")) {
            GatewayApi.S3.require(apis);
        }
        if (subresource.equals("notification")) {
            GatewayApi.NOTIFICATIONS.require(apis);
        }
        PutObject.checkKey(target.key());
        if (target.isService() && !target.key().isEmpty()) {
            throw S3Error.INVALID_BUCKET_NAME.ofBucket("");
        }
        if (target.isService() && request.isRead() && request.query().has("Action")) {
            throw S3Error.NOT_IMPLEMENTED.exception("Operations of IAM, STS and SNS need the method POST.");
        }
        if (request.path().startsWith("/v20180820/") && request.headers().has("x-amz-account-id")) {
            throw S3Error.NOT_IMPLEMENTED.exception("The gateway does not have the operations of S3 Control.");
        }
        if (target.isBucket() && subresource.equals("uploadId")) {
            throw misplaced("uploadId");
        }
        if (!target.isService() && !request.isRead()) {
            checkChange(request, target, subresource);
        }
        if (subresource.isEmpty() && target.key().isEmpty() && request.method().equals("GET")) {
            // MinIO's clients ask for a stream of events with this parameter. A listing would look like an empty one.
            S3Error.NOT_IMPLEMENTED.throwIf(request.query().has("events")
                    || request.query().has("max-directory-buckets")
                    || hasUnknownSubresource(request.query(), LIST_PARAMETERS));
        }
        boolean copies =
                request.headers().has("x-amz-copy-source") && request.method().equals("PUT");
        String suffix = !copies ? subresource : subresource.isEmpty() ? "copy" : subresource + "+copy";
        String kind = target.isService() ? "service " : target.isBucket() ? "bucket " : "object ";
        String name = kind + request.method() + (suffix.isEmpty() ? "" : " ") + suffix;
        Route route = routes.get(name);
        if (route == null) {
            throw new S3Exception(suffix.isEmpty() ? S3Error.METHOD_NOT_ALLOWED : S3Error.NOT_IMPLEMENTED);
        }
        if (!target.isService() && !request.isRead()) {
            WriteRequestAllowlist.check(name, subresource, request);
        }
        return route;
    }

    /** Rejects a write request that has a subresource, parameter or header of a different operation. */
    private static void checkChange(Request request, RequestTarget target, String subresource) {
        QueryParameters query = request.query();
        if (subresource.isEmpty() && hasUnknownSubresource(query)) {
            throw S3Error.NOT_IMPLEMENTED.exception();
        }
        for (QueryParameters.Parameter parameter : query.all()) {
            if (SUBRESOURCES.contains(parameter.name()) && !parameter.name().equals(subresource)) {
                throw misplaced(parameter.name());
            }
        }
        boolean ofUpload = subresource.equals("uploadId");
        if (!ofUpload && query.has("partNumber")) {
            throw misplaced("partNumber");
        }
        if (!ofUpload && request.headers().has("x-amz-copy-source-range")) {
            throw misplaced("x-amz-copy-source-range");
        }
        boolean makesVersion = subresource.isEmpty() && request.method().equals("PUT");
        if (target.versionId() != null && (target.isBucket() || makesVersion)) {
            throw misplaced("versionId");
        }
    }

    private static S3Exception misplaced(String argument) {
        return S3Exception.ofArgument(argument, "This operation does not accept " + argument + ".");
    }

    /**
     * Returns whether a query has an unknown parameter without a value, which is how S3 names subresources, including
     * future ones. Treating such a request as a plain PUT or DELETE would overwrite or delete objects.
     */
    private static boolean hasUnknownSubresource(QueryParameters query) {
        return hasUnknownSubresource(query, Set.of());
    }

    private static boolean hasUnknownSubresource(QueryParameters query, Set<String> known) {
        return query.all().stream()
                .anyMatch(p -> p.value().isEmpty()
                        && !known.contains(p.name())
                        && !p.name().equals("versionId")
                        && !p.name().toLowerCase(Locale.ROOT).startsWith("x-"));
    }

    /** Returns whether a request contains a form that uploads an object. */
    static boolean isForm(Request request, RequestTarget target) {
        return request.method().equals("POST")
                && target.isBucket()
                && subresource(request.query()).isEmpty()
                && !hasUnknownSubresource(request.query());
    }

    /** Returns the subresource that a query names, or an empty string. */
    static String subresource(QueryParameters query) {
        for (QueryParameters.Parameter parameter : query.all()) {
            if (SUBRESOURCES.contains(parameter.name())) {
                return parameter.name();
            }
        }
        return "";
    }
}
