package io.spirula.rgw.operation;

import io.spirula.common.http.message.Headers;
import io.spirula.rgw.auth.AuthType;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.ConditionContext;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.ObjectVersion;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Map;

/** Collects the values of policy condition keys, such as {@code aws:SourceIp}, from a request. */
public final class ConditionContextBuilder {
    private ConditionContextBuilder() {}

    /**
     * Returns the condition keys for one action. {@code s3:prefix}, {@code s3:delimiter} and {@code s3:max-keys} are
     * set only for list actions.
     */
    static ConditionContext of(RequestContext call, Action action) {
        boolean lists = action == Action.LIST_BUCKET
                || action == Action.LIST_BUCKET_VERSIONS
                || action == Action.LIST_BUCKET_MULTIPART_UPLOADS;
        return !lists
                ? of(call)
                : ConditionContext.lazy(call.budget(), context -> {
                    addCommon(context, call);
                    QueryParameters query = call.query();
                    context.add("s3:prefix", query.get("prefix")).add("s3:delimiter", query.get("delimiter"));
                    if (query.has("max-keys")) {
                        context.add(
                                "s3:max-keys",
                                Integer.toString(
                                        NumberParser.upTo(query.get("max-keys"), "max-keys", Integer.MAX_VALUE)));
                    }
                });
    }

    public static ConditionContext of(RequestContext call) {
        ConditionContext context = ConditionContext.lazy(call.budget(), common -> addCommon(common, call));
        String method = call.request().method();
        if (method.equals("PUT") || method.equals("POST") && !call.query().has("delete")) {
            addUpload(context, call);
            addTags(context, call);
            addLocks(context, call);
        } else if (method.equals("DELETE")) {
            addIfMatch(context, call.headers());
        }
        return context;
    }

    /** Returns the condition keys of a copy that keeps the tags of its source. */
    static ConditionContext ofCopy(RequestContext call, Map<String, String> tags) {
        ConditionContext context = of(call);
        tags.forEach((name, value) -> addTag(context, name, value));
        return context;
    }

    /**
     * Returns the condition keys for the use of a KMS key with an encryption context. On AWS, S3 calls KMS for the
     * client, and policies test for that with {@code kms:ViaService}.
     */
    static ConditionContext ofKms(RequestContext call, Map<String, String> pairs) {
        return ConditionContext.lazy(call.budget(), context -> {
            addOfRequest(context, call);
            context.add("aws:ViaAWSService", "true")
                    .add("kms:ViaService", "s3." + call.region() + ".amazonaws.com")
                    .add("kms:CallerAccount", call.caller().accountOrTenant());
            pairs.forEach((name, value) ->
                    context.add("kms:EncryptionContext:" + name, value).add("kms:EncryptionContextKeys", name));
        });
    }

    private static void addCommon(ConditionContext context, RequestContext call) {
        addOfRequest(context.add("aws:ViaAWSService", "false"), call);
    }

    private static void addOfRequest(ConditionContext context, RequestContext call) {
        context.add("aws:SourceIp", call.request().peer())
                .add("aws:SecureTransport", Boolean.toString(call.request().secure()))
                .add("s3:TlsVersion", call.request().tlsVersion())
                .add("aws:CurrentTime", call.clock().now().toString())
                .add("aws:EpochTime", Long.toString(call.clock().now().getEpochSecond()));
        Headers headers = call.headers();
        if (headers.has(Request.UNLISTED_PROXY)) {
            context.refuse(
                    "aws:SourceIp",
                    () -> new S3Exception(
                            S3Error.ACCESS_DENIED,
                            "A policy depends on the client's address, and "
                                    + call.request().peer() + " is not in the gateway's option rgw_trusted_proxies"));
        }
        context.add("aws:Referer", headers.get("referer"));
        context.add("aws:UserAgent", headers.get("user-agent"));
        call.caller().describe(context);
        Bucket bucket = call.found();
        if (bucket != null) {
            context.add("aws:ResourceAccount", bucket.owner()).add("s3:ResourceAccount", bucket.owner());
        }

        if (headers.has("x-amz-copy-source") && !call.request().isRead()) {
            addCopySource(context, call);
        }
        context.add("s3:VersionId", call.versionId());
        headers.forEach((name, value) -> {
            // A header that was sent twice is one value, so that a condition cannot hold for the unused one alone.
            if (name.startsWith("x-amz-") && context.values("s3:" + name).isEmpty()) {
                context.add("s3:" + name, Headers.decode(String.join(",", headers.all(name))));
            }
        });
        addSignature(context, call);

        ObjectVersion version = call.version();
        if (version != null) {
            version.tags().forEach((name, value) -> context.add("s3:ExistingObjectTag/" + name, value));
        }
    }

    /** Adds the condition key {@code s3:x-amz-copy-source}, with and without a leading slash, as policies use both. */
    private static void addCopySource(ConditionContext context, RequestContext call) {
        RequestTarget source = RequestTarget.ofCopySource(call.tenant(), call.headers());
        String tenant = source.tenant().equals(call.target().tenant()) ? "" : source.tenant() + ":";
        String path = tenant + source.bucket() + "/" + source.key().utf8();
        context.add("s3:x-amz-copy-source", path).add("s3:x-amz-copy-source", "/" + path);
    }

    private static void addSignature(ConditionContext context, RequestContext call) {
        AuthType type = call.sender().type();
        if (type != AuthType.ANONYMOUS) {
            context.add("s3:authType", type.policyAuthType()).add("s3:signatureversion", type.version());
        }
        if (type == AuthType.QUERY_V4 || type == AuthType.QUERY_V2) { // S3 documents this value for all presigned URLs.
            context.add("s3:x-amz-content-sha256", "UNSIGNED-PAYLOAD");
        }
        Instant signed = call.sender().presignedAt();
        if (signed != null) {
            Duration age = Duration.between(signed, call.clock().now());
            context.add("s3:signatureAge", Long.toString(age.toMillis()));
        }
    }

    private static void addUpload(ConditionContext context, RequestContext call) {
        boolean incomplete = call.query().has(call.request().method().equals("PUT") ? "uploadId" : "uploads");
        context.add("s3:ObjectCreationOperation", Boolean.toString(!incomplete));
        addIfMatch(context, call.headers());
        if ("*".equals(call.headers().get("if-none-match"))) { // No other value keeps objects from being replaced.
            context.add("s3:if-none-match", "*");
        }
    }

    private static void addIfMatch(ConditionContext context, Headers headers) {
        String match = headers.get("if-match");
        if (match != null) {
            context.add("s3:if-match", match.replace("\"", ""));
        }
    }

    private static void addTags(ConditionContext context, RequestContext call) {
        Headers headers = call.headers();
        boolean keepsTags = call.request().method().equals("PUT")
                && headers.has("x-amz-copy-source")
                && !call.query().has("uploadId")
                && !"REPLACE".equals(headers.get("x-amz-tagging-directive"));
        if (!keepsTags) {
            for (QueryParameters.Parameter tag :
                    new QueryParameters(Headers.decode(headers.get("x-amz-tagging", ""))).all()) {
                addTag(context, tag.name(), tag.value());
            }
        }
    }

    private static void addTag(ConditionContext context, String name, String value) {
        context.add("s3:RequestObjectTag/" + name, value).add("s3:RequestObjectTagKeys", name);
    }

    private static void addLocks(ConditionContext context, RequestContext call) {
        Headers headers = call.headers();
        context.add("s3:object-lock-mode", headers.get("x-amz-object-lock-mode"));
        context.add("s3:object-lock-legal-hold", headers.get("x-amz-object-lock-legal-hold"));
        String until = headers.get("x-amz-object-lock-retain-until-date");
        EventHoldDuration hold = EventHoldDuration.of(headers);
        if (until == null && hold == null) {
            return;
        }
        try {
            Instant now = call.clock().now();
            Instant end =
                    until == null ? now : OffsetDateTime.parse(until.strip()).toInstant();
            if (hold != null && hold.after(now).isAfter(end)) { // Limits for retentions apply to event holds, too.
                end = hold.after(now);
            }
            long seconds = Duration.between(now, end).toSeconds();
            long days = Math.ceilDiv(seconds, Duration.ofDays(1).toSeconds());
            context.add("s3:object-lock-retain-until-date", end.toString());
            context.add("s3:object-lock-remaining-retention-days", Long.toString(days));
        } catch (DateTimeException e) {
            throw S3Error.INVALID_ARGUMENT.exception("The retention's end must be a time in ISO 8601.");
        }
    }
}
