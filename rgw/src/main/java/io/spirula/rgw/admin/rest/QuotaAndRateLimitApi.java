package io.spirula.rgw.admin.rest;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.format.Formatter;
import io.spirula.common.http.message.Response;
import io.spirula.common.json.Jackson;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.rgw.admin.AdminError;
import io.spirula.rgw.admin.AdminException;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.UserDocument;
import io.spirula.rgw.ratelimit.RateLimit;
import io.spirula.rgw.storage.Quota;
import io.spirula.rgw.storage.User;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Handles the Admin Ops requests for the quotas and rate limits of users and buckets. */
final class QuotaAndRateLimitApi {

    private static final int MAX_BODY_BYTES = 64 << 10;

    private QuotaAndRateLimitApi() {}

    private static Quota quota(User user, String setting) {
        return Quota.of(user.settings().get(setting));
    }

    static CompletableFuture<Response> userQuota(AdminApiRequest call) {
        String type = call.parameters().text("quota-type");
        if (!type.isEmpty() && !type.equals("user") && !type.equals("bucket")) {
            throw AdminError.INVALID.exception("quota-type is user or bucket.");
        }
        return call.namedUser().thenApply(user -> {
            Formatter out = call.formatter();
            UserDocument document = new UserDocument(out);
            if (type.isEmpty()) {
                out.openObject("quota");
                document.quota("bucket_quota", quota(user, Quota.OF_BUCKET));
                document.quota("user_quota", quota(user, Quota.OF_USER));
                out.close();
            } else {
                document.quota(type + "_quota", quota(user, type + "-quota"));
            }
            return call.respond(out);
        });
    }

    /**
     * Sets the quota that quota-type names from the query or the JSON body, or both user and bucket quota from the
     * body.
     */
    static CompletableFuture<Response> changeUserQuota(AdminApiRequest call) {
        String type = call.parameters().text("quota-type");
        String id = call.parameters().user();
        return body(call)
                .thenCompose(text -> {
                    if (type.equals("user") || type.equals("bucket")) {
                        return call.users().changeQuota(id, type + "-quota", change(call, text));
                    }
                    JsonNode both = parse(text);
                    if (!type.isEmpty() || !both.has("user_quota") || !both.has("bucket_quota")) {
                        throw AdminError.INVALID.exception(
                                "The request needs a quota-type, or a body with user_quota and bucket_quota.");
                    }
                    return call.users()
                            .changeQuota(id, Quota.OF_USER, old -> quota(both.get("user_quota")))
                            .thenCompose(x -> call.users()
                                    .changeQuota(id, Quota.OF_BUCKET, old -> quota(both.get("bucket_quota"))));
                })
                .thenApply(AdminApiRequest::done);
    }

    static CompletableFuture<Response> changeBucketQuota(AdminApiRequest call) {
        return body(call)
                .thenCompose(text -> call.buckets().changeQuota(call.parameters(), change(call, text)))
                .thenApply(AdminApiRequest::done);
    }

    /** Returns a quota update from the JSON body, or from the query parameters if the body is empty. */
    private static UnaryOperator<Quota> change(AdminApiRequest call, String body) {
        if (!body.isEmpty()) {
            AdminError.INVALID.throwIf(
                    Stream.of("enabled", "max-size", "max-size-kb", "max-objects")
                            .anyMatch(call::has),
                    "The quota belongs either in the query or in the body.");
            Quota quota = quota(parse(body));
            return old -> quota;
        }
        AdminParameters parameters = call.parameters();
        return old -> new Quota(
                parameters.isOn("enabled", old.enabled()),
                parameters.kibibytes("max-size-kb", parameters.size("max-size", old.maxSize())),
                parameters.number("max-objects", old.maxObjects()));
    }

    /** Reads a quota. Missing members stand for no limit. */
    private static Quota quota(JsonNode json) {
        AdminParameters members = new AdminParameters(Map.of());
        for (String name : List.of("enabled", "max_size", "max_size_kb", "max_objects")) {
            JsonNode value = json.path(name);
            if (json.hasNonNull(name)) {
                members = members.with(
                        name,
                        value.isNumber()
                                ? Long.toString(value.asLong())
                                : value.toString().replace("\"", ""));
            }
        }
        long size = members.has("max_size") ? members.size("max_size", -1) : members.kibibytes("max_size_kb", -1);
        return new Quota(members.isOn("enabled"), size, members.number("max_objects", -1));
    }

    private static JsonNode parse(String text) {
        JsonNode json = Jackson.treeOrMissing(text);
        if (json.isObject()) {
            return json;
        }
        throw AdminError.INVALID.exception("The body is not a JSON object.");
    }

    private static CompletableFuture<String> body(AdminApiRequest call) {
        return ByteAccumulator.all(call.request().body(), size -> {
                    AdminError.INVALID.throwIf(size > MAX_BODY_BYTES, "The body is too long.");
                })
                .thenCompose(body -> call.context().confirmRights().thenApply(unused -> body.utf8()));
    }

    private static boolean isOfBucket(AdminParameters parameters) {
        String scope = parameters.text("ratelimit-scope");
        AdminError.INVALID.throwUnless(
                scope.equals("bucket") || scope.equals("user"), "ratelimit-scope is user or bucket.");
        return scope.equals("bucket");
    }

    /** Shows the rate limit of a user or a bucket, as newer releases of Ceph do. */
    static CompletableFuture<Response> rateLimit(AdminApiRequest call) {
        AdminParameters parameters = call.parameters();
        boolean ofBucket = isOfBucket(parameters);
        AdminException missing = AdminError.NO_SUCH_BUCKET.exception("There is no such bucket.");
        return (ofBucket
                        ? call.buckets()
                                .find(parameters, missing)
                                .thenApply(bucket -> RateLimit.of(bucket.document(RateLimit.SETTING)))
                        : call.namedUser()
                                .thenApply(user -> RateLimit.of(user.settings().get(RateLimit.SETTING))))
                .thenApply(limit -> {
                    Formatter out = call.formatter().openObject("ratelimit");
                    new UserDocument(out).rateLimit(ofBucket ? "bucket_ratelimit" : "user_ratelimit", limit);
                    return call.respond(out.close());
                });
    }

    static CompletableFuture<Response> changeRateLimit(AdminApiRequest call) {
        AdminParameters parameters = call.parameters();
        UnaryOperator<RateLimit> change = old -> new RateLimit(
                parameters.isOn("enabled", old.enabled()),
                parameters.number("max-read-ops", old.readRequests()),
                parameters.number("max-write-ops", old.writeRequests()),
                parameters.size("max-read-bytes", old.readBytes()),
                parameters.size("max-write-bytes", old.writeBytes()));
        return isOfBucket(parameters)
                ? call.buckets().changeRateLimit(parameters, change).thenApply(AdminApiRequest::done)
                : call.users().changeRateLimit(parameters.user(), change).thenApply(AdminApiRequest::done);
    }
}
