package io.spirula.rgw.admin.rest;

import io.spirula.common.env.Futures;
import io.spirula.common.format.Formatter;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.FutureFailures;
import io.spirula.common.types.Uuid;
import io.spirula.rgw.admin.AccountAdmin;
import io.spirula.rgw.admin.AdminException;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.EncryptionSummary;
import io.spirula.rgw.admin.KeyRingDocument;
import io.spirula.rgw.admin.MetadataAdmin;
import io.spirula.rgw.admin.SyncStatusDocument;
import io.spirula.rgw.admin.UsageDocument;
import io.spirula.rgw.admin.UserAdmin;
import io.spirula.rgw.admin.ZoneDocument;
import io.spirula.rgw.gateway.User;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.message.UriEncoding;
import io.spirula.rgw.operation.DeclaredRights;
import io.spirula.rgw.operation.RequestAuthorization;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.replication.ReplicationStatus;
import io.spirula.rgw.usage.UsageFilter;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.SyncStatus;
import io.spirula.rgw.zone.ZoneConfigStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Answers the requests below {@code /admin}. Each needs a capability of the sender, such as users=write.
 *
 * @param entry the first part of the path (Ceph's rgw_admin_entry); empty to serve no administration
 * @param replicated returns the statuses of the buckets that are replicated to targets
 */
public record AdminApi(UserAdmin users, String entry, Supplier<List<ReplicationStatus>> replicated) {
    /** A resource of the API, with the type of capability that it needs: "read" for GET, and otherwise "write". */
    private record AdminResource(
            String capability, BiFunction<AdminApiRequest, List<String>, CompletableFuture<Response>> handler) {}

    private static final Map<String, AdminResource> RESOURCES = Map.of(
            "user",
            new AdminResource("users", (call, path) -> new UserApi(call).run()),
            "account",
            new AdminResource("accounts", (call, path) -> account(call)),
            "bucket",
            new AdminResource("buckets", (call, path) -> new BucketApi(call).run()),
            "ratelimit",
            new AdminResource("ratelimit", (call, path) -> new QuotaAndRateLimitApi(call).rateLimit()),
            "usage",
            new AdminResource("usage", (call, path) -> usage(call)),
            "metadata",
            new AdminResource("metadata", AdminApi::metadata),
            "info",
            new AdminResource("info", (call, path) -> info(call)),
            "encryption",
            new AdminResource("zone", (call, path) -> encryption(call)),
            "config",
            new AdminResource("zone", (call, path) -> zone(call, false)),
            "sync",
            new AdminResource("zone", (call, path) -> zone(call, true)));

    private static final int DEFAULT_LISTED = 1000;

    /** The parameters that the ops log shows, by their names in radosgw-admin. Others may be secrets. */
    private static final List<String> LOGGED = List.of(
            "access",
            "account-id",
            "account-root",
            "admin",
            "bucket",
            "caps",
            "object",
            "op-mask",
            "subuser",
            "suspended",
            "system",
            "tenant",
            "uid");

    /** Returns whether a request is one of this API. */
    public boolean serves(Request request) {
        return !entry.isEmpty()
                && (request.path().equals("/" + entry) || request.path().startsWith("/" + entry + "/"));
    }

    /** Answers a request. Fails with an S3Exception, whose code is Ceph's. */
    public CompletableFuture<Response> handle(RequestContext call) {
        // Even reading is too much for a limited key, because the answers contain other keys.
        call.require(Right.Only.PERMANENT_FULL_KEY);
        String path = call.request().path().substring(1 + entry.length());
        List<String> parts = new ArrayList<>(Arrays.asList(path.split("/")));
        parts.removeIf(String::isEmpty);
        CompletableFuture<Response> answer = FutureFailures.attempt(() -> run(AdminApiRequest.of(call, users), parts));
        return answer.exceptionally(error -> {
            Throwable cause = Futures.cause(error);
            throw cause instanceof AdminException refused
                    ? new S3Exception(refused.error().s3(), String.valueOf(refused.getMessage()))
                    : new CompletionException(cause);
        });
    }

    private CompletableFuture<Response> run(AdminApiRequest call, List<String> path) {
        String first = path.isEmpty() ? "" : path.getFirst();
        AdminResource resource = first.equals("replication")
                ? new AdminResource("buckets", (request, rest) -> replication(request))
                : S3Error.METHOD_NOT_ALLOWED.throwIfNull(RESOURCES.get(first));
        Right needed = new Right.Capability(
                resource.capability, !call.request().method().equals("GET"));
        RequestAuthorization authorization = call.context().authorization();
        authorization.declare(DeclaredRights.of(needed));
        LOGGED.forEach(name -> authorization.logDetail(name, call.parameters().text(name)));
        call.context().require(needed);
        return resource.handler.apply(call, path);
    }

    /** Handles {@code GET /admin/info}: returns the cluster's fsid, which Rook checks. Ceph: rgw_rest_info.cc. */
    private static CompletableFuture<Response> info(AdminApiRequest call) {
        requireGet(call);
        Optional<Uuid> cluster = call.gateway().store().cluster();
        Formatter out = call.formatter().openObject("dummy").openObject("info").openArray("storage_backends");
        out.openObject("dummy")
                .put("name", cluster.isPresent() ? "rados" : "standalone")
                .put("cluster_id", cluster.map(Uuid::toString).orElse(""));
        return CompletableFuture.completedFuture(
                call.respond(out.close().close().close().close()));
    }

    /** Handles {@code GET /admin/replication}: lists the buckets that are replicated to targets, most urgent first. */
    private CompletableFuture<Response> replication(AdminApiRequest call) {
        requireGet(call);
        long max = call.parameters().number("max-entries", DEFAULT_LISTED);
        S3Error.INVALID_ARGUMENT.throwIf(max < 0, "max-entries must not be negative.");
        List<ReplicationStatus> all = replicated.get();
        Instant now = call.gateway().clock().now();
        Formatter out = call.formatter().openObject("replication").put("count", all.size());
        out.objects("buckets", "bucket", ReplicationStatus.mostUrgent(all, max), status -> status.write(out, now));
        return CompletableFuture.completedFuture(call.respond(out.close()));
    }

    private static CompletableFuture<Response> encryption(AdminApiRequest call) {
        requireGet(call);
        return call.gateway().keyRing().store().read().thenApply(keys -> {
            Formatter out = call.formatter().openObject("encryption").openArray("summary");
            EncryptionSummary.of(call.gateway()).forEach(line -> out.put("line", line));
            return call.respond(KeyRingDocument.write(out.close(), keys).close());
        });
    }

    private static CompletableFuture<Response> zone(AdminApiRequest call, boolean wantsStatus) {
        requireGet(call);
        ZoneConfigStore store = new ZoneConfigStore(call.gateway().uncachedRoot());
        Formatter out = call.formatter();
        return store.membership().thenCompose(membership -> {
            if (wantsStatus) {
                return store.find(ZoneConfigStore.STATUS, SyncStatus.class)
                        .thenApply(status -> call.respond(SyncStatusDocument.write(out, membership, status)));
            }
            // The capability to read the zone must not give away the key of a system user.
            RealmMembership.ZoneIdentity self = new RealmMembership.ZoneIdentity(
                    membership.self().id(), membership.self().accessKey(), "");
            ZoneDocument.zone(out, call.gateway().placement(), membership.period(), self);
            return CompletableFuture.completedFuture(call.respond(out));
        });
    }

    static S3Exception notAllowed() {
        return S3Error.METHOD_NOT_ALLOWED.exception();
    }

    private static CompletableFuture<Response> account(AdminApiRequest call) {
        AccountAdmin accounts = new AccountAdmin(call.gateway());
        AdminParameters parameters = call.parameters();
        Function<User, Response> show = account -> call.respond(AccountAdmin.write(account, call.formatter()));
        return switch (call.request().method()) {
            case "POST" -> accounts.create(parameters).thenApply(show);
            case "GET" -> accounts.find(parameters).thenApply(show);
            case "DELETE" -> accounts.remove(parameters).thenApply(AdminApiRequest::done);
            default -> throw notAllowed();
        };
    }

    private static void requireGet(AdminApiRequest call) {
        S3Error.METHOD_NOT_ALLOWED.throwUnless(call.request().method().equals("GET"));
    }

    private static CompletableFuture<Response> usage(AdminApiRequest call) {
        AdminParameters parameters = call.parameters();
        UsageFilter filter;
        try {
            filter = parameters.usageFilter("");
        } catch (IllegalArgumentException e) {
            throw S3Error.INVALID_ARGUMENT.exception(String.valueOf(e.getMessage()));
        }
        if (call.request().method().equals("DELETE")) {
            if (filter.equals(UsageFilter.ALL) && !parameters.isOn("remove-all")) {
                throw S3Error.INVALID_ARGUMENT.exception("Removing all usage needs remove-all=true.");
            }
            return call.gateway().usageLog().trim(filter).thenApply(AdminApiRequest::done);
        }
        requireGet(call);
        UsageDocument document = new UsageDocument(
                filter,
                parameters.categories(),
                parameters.isOn("show-entries", true),
                parameters.isOn("show-summary", true));
        Formatter out = call.formatter();
        return document.write(call.gateway().usageLog(), out).thenApply(x -> call.respond(out));
    }

    private static CompletableFuture<Response> metadata(AdminApiRequest call, List<String> path) {
        requireGet(call);
        MetadataAdmin metadata = new MetadataAdmin(call.gateway());
        Formatter out = call.formatter();
        String section = path.size() < 2 ? "" : UriEncoding.decode(path.get(1), false);
        if (call.has("key")) {
            return metadata.write(section + ":" + call.parameters().text("key"), out)
                    .thenApply(x -> call.respond(out));
        }
        return metadata.list(section, call.parameters(), out).thenApply(x -> call.respond(out));
    }
}
