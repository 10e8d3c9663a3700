package io.spirula.rgw.admin.rest;

import io.spirula.common.format.Formatter;
import io.spirula.common.http.message.Response;
import io.spirula.common.types.Uuid;
import io.spirula.rgw.admin.AccountAdmin;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.EncryptionSummary;
import io.spirula.rgw.admin.KeyRingDocument;
import io.spirula.rgw.admin.MetadataAdmin;
import io.spirula.rgw.admin.SyncStatusDocument;
import io.spirula.rgw.admin.UsageDocument;
import io.spirula.rgw.admin.ZoneDocument;
import io.spirula.rgw.message.RequestText;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.replication.ReplicationStatus;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.usage.UsageFilter;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.SyncStatus;
import io.spirula.rgw.zone.ZoneConfigStore;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Handles the Admin Ops requests for IAM accounts, the usage log, the metadata and the state of the zone. */
final class ZoneWideApi {
    private static final int DEFAULT_LISTED = 1000;

    private ZoneWideApi() {}

    /** Handles {@code GET /admin/info}: returns the cluster's fsid, which Rook checks. Ceph: rgw_rest_info.cc. */
    static CompletableFuture<Response> info(AdminApiRequest call) {
        Optional<Uuid> cluster = call.storage().store().cluster();
        Formatter out = call.formatter().openObject("dummy").openObject("info").openArray("storage_backends");
        out.openObject("dummy")
                .put("name", cluster.isPresent() ? "rados" : "standalone")
                .put("cluster_id", cluster.map(Uuid::toString).orElse(""));
        return CompletableFuture.completedFuture(
                call.respond(out.close().close().close().close()));
    }

    /** Handles {@code GET /admin/replication}: lists the buckets that are replicated to targets, most urgent first. */
    static CompletableFuture<Response> replication(AdminApiRequest call) {
        long max = call.parameters().number("max-entries", DEFAULT_LISTED);
        S3Error.INVALID_ARGUMENT.throwIf(max < 0, "max-entries must not be negative.");
        List<ReplicationStatus> all = call.api().replicated().get();
        Instant now = call.ids().clock().now();
        Formatter out = call.formatter().openObject("replication").put("count", all.size());
        out.objects("buckets", "bucket", ReplicationStatus.mostUrgent(all, max), status -> status.write(out, now));
        return CompletableFuture.completedFuture(call.respond(out.close()));
    }

    static CompletableFuture<Response> encryption(AdminApiRequest call) {
        return call.metadata().keyRing().store().read().thenApply(keys -> {
            Formatter out = call.formatter().openObject("encryption").openArray("summary");
            EncryptionSummary.of(call.api().keys()).forEach(line -> out.put("line", line));
            return call.respond(KeyRingDocument.write(out.close(), keys).close());
        });
    }

    static CompletableFuture<Response> zone(AdminApiRequest call) {
        return new ZoneConfigStore(call.metadata().uncachedRoot()).membership().thenApply(membership -> {
            // The capability to read the zone must not give away the key of a system user.
            RealmMembership.ZoneIdentity self = new RealmMembership.ZoneIdentity(
                    membership.self().id(), membership.self().accessKey(), "");
            Formatter out = call.formatter();
            ZoneDocument.zone(out, call.storage().pools().placement(), membership.period(), self);
            return call.respond(out);
        });
    }

    static CompletableFuture<Response> syncStatus(AdminApiRequest call) {
        ZoneConfigStore store = new ZoneConfigStore(call.metadata().uncachedRoot());
        return store.membership()
                .thenCompose(membership -> store.find(ZoneConfigStore.STATUS, SyncStatus.class)
                        .thenApply(status ->
                                call.respond(SyncStatusDocument.write(call.formatter(), membership, status))));
    }

    static CompletableFuture<Response> account(AdminApiRequest call) {
        return show(call, new AccountAdmin(call.metadata(), call.ids()).find(call.parameters()));
    }

    static CompletableFuture<Response> createAccount(AdminApiRequest call) {
        return show(call, new AccountAdmin(call.metadata(), call.ids()).create(call.parameters()));
    }

    static CompletableFuture<Response> removeAccount(AdminApiRequest call) {
        return new AccountAdmin(call.metadata(), call.ids())
                .remove(call.parameters())
                .thenApply(AdminApiRequest::done);
    }

    private static CompletableFuture<Response> show(AdminApiRequest call, CompletableFuture<User> found) {
        return found.thenApply(account -> call.respond(AccountAdmin.write(account, call.formatter())));
    }

    private static UsageFilter usageFilter(AdminApiRequest call) {
        try {
            return call.parameters().usageFilter("");
        } catch (IllegalArgumentException e) {
            throw S3Error.INVALID_ARGUMENT.exception(String.valueOf(e.getMessage()));
        }
    }

    static CompletableFuture<Response> trimUsage(AdminApiRequest call) {
        UsageFilter filter = usageFilter(call);
        if (filter.equals(UsageFilter.ALL) && !call.parameters().isOn("remove-all")) {
            throw S3Error.INVALID_ARGUMENT.exception("Removing all usage needs remove-all=true.");
        }
        return call.api().usageLog().trim(filter).thenApply(AdminApiRequest::done);
    }

    static CompletableFuture<Response> usage(AdminApiRequest call) {
        AdminParameters parameters = call.parameters();
        UsageDocument document = new UsageDocument(
                usageFilter(call),
                parameters.categories(),
                parameters.isOn("show-entries", true),
                parameters.isOn("show-summary", true));
        Formatter out = call.formatter();
        return document.write(call.api().usageLog(), out).thenApply(x -> call.respond(out));
    }

    static CompletableFuture<Response> metadata(AdminApiRequest call) {
        List<String> path = call.path();
        MetadataAdmin metadata = new MetadataAdmin(call.metadata(), call.storage(), call.ids());
        Formatter out = call.formatter();
        String section = path.size() < 2 ? "" : RequestText.decode(path.get(1), false);
        if (call.has("key")) {
            return metadata.write(section + ":" + call.parameters().text("key"), out)
                    .thenApply(x -> call.respond(out));
        }
        return metadata.list(section, call.parameters(), out).thenApply(x -> call.respond(out));
    }
}
