package io.spirula.rgw.admin;

import io.spirula.common.format.Formatter;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.Quota;
import io.spirula.rgw.storage.User;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Implements {@code radosgw-admin metadata list} and {@code metadata get}, with keys such as {@code user:alice}. */
public record MetadataAdmin(GatewayMetadata metadata, ObjectStorage storage, IdGenerator ids) {
    private static final int PAGE = 1000;
    private static final List<String> SECTIONS = List.of("bucket", "bucket.instance", "otp", "user");

    private static AdminException missing() {
        return AdminError.NO_SUCH_ENTRY.exception("(2) No such file or directory");
    }

    /** Passes the names in a section to {@code reader}, or the sections if {@code section} is empty. */
    public CompletableFuture<Void> list(String section, Consumer<String> reader) {
        return list(section, "", Integer.MAX_VALUE, reader);
    }

    /** Writes the names after the parameter marker: all, or a page of them if there is a parameter max-entries. */
    public CompletableFuture<Void> list(String section, AdminParameters parameters, Formatter out) {
        String marker = parameters.text("marker");
        if (!parameters.has("max-entries")) {
            out.openArray("keys");
            return list(section, marker, Integer.MAX_VALUE, name -> out.put("key", name))
                    .thenAccept(x -> out.close());
        }
        int max = Math.clamp(parameters.number("max-entries", 0), 0, Integer.MAX_VALUE - 1);
        List<String> names = new ArrayList<>();
        return list(section, marker, max + 1, names::add).thenAccept(x -> {
            boolean truncated = names.size() > max;
            List<String> page = truncated ? names.subList(0, max) : names;
            out.openObject("result").openArray("keys");
            page.forEach(name -> out.put("key", name));
            out.close().put("truncated", Boolean.toString(truncated)).put("count", page.size());
            if (truncated) {
                out.put("marker", page.isEmpty() ? marker : page.getLast());
            }
            out.close();
        });
    }

    private CompletableFuture<Void> list(String section, String after, int max, Consumer<String> reader) {
        record Cursor(String after, int left) {}
        return AsyncLoop.follow(
                new Cursor(after, max),
                at -> page(section, at.after, Math.min(at.left, PAGE)).thenApply(names -> {
                    names.forEach(reader);
                    int left = at.left - names.size();
                    return names.isEmpty() || left <= 0
                            ? Optional.empty()
                            : Optional.of(new Cursor(names.getLast(), left));
                }));
    }

    /** Returns up to {@code max} names that follow {@code after}, which need not exist any more. */
    private CompletableFuture<List<String>> page(String section, String after, int max) {
        return switch (section) {
            case "" ->
                CompletableFuture.completedFuture(SECTIONS.stream()
                        .filter(name -> name.compareTo(after) > 0)
                        .limit(max)
                        .toList());
            case "otp" -> CompletableFuture.completedFuture(List.of()); // Users have no one-time passwords here.
            case "user", "account" -> users(section.equals("account"), after, max);
            case "bucket", "bucket.instance" -> {
                boolean instances = section.equals("bucket.instance");
                int slash = after.indexOf('/');
                int id = after.indexOf(':');
                yield metadata.buckets()
                        .list(
                                after.substring(0, Math.max(0, slash)),
                                after.substring(slash + 1, id < 0 ? after.length() : id),
                                max)
                        .thenApply(page -> page.stream()
                                .map(bucket -> BucketAdmin.name(bucket) + (instances ? ":" + bucket.id() : ""))
                                .toList());
            }
            default -> throw missing();
        };
    }

    /** Returns the next ids of accounts or of users, which are stored together. The list is empty only at the end. */
    private CompletableFuture<List<String>> users(boolean accounts, String after, int max) {
        return AsyncLoop.iterate(
                after,
                last -> metadata.users().list(last, max).thenApply(page -> {
                    List<String> ids = page.stream()
                            .filter(user -> user.isAccount() == accounts)
                            .map(User::id)
                            .toList();
                    return ids.isEmpty() && !page.isEmpty()
                            ? LoopStep.next(page.getLast().id())
                            : LoopStep.last(ids);
                }));
    }

    /** Writes the metadata entry with a key such as {@code user:alice}. Fails if it does not exist. */
    public CompletableFuture<Void> write(String key, Formatter out) {
        int colon = key.indexOf(':');
        String name = key.substring(colon + 1);
        return switch (colon < 0 ? "" : key.substring(0, colon)) {
            case "user" ->
                metadata.users().find(name).thenAccept(user -> {
                    if (user == null) {
                        throw missing();
                    }
                    record(key, Instant.EPOCH, out);
                    new UserDocument(out).members(user, false);
                    out.openArray("attrs").close().close().close();
                });
            case "bucket" ->
                find(name).thenAccept(bucket -> {
                    record(key, bucket.created(), out);
                    new BucketInfoDocument(out).entryPoint(bucket);
                    out.close().close();
                });
            case "bucket.instance" -> {
                int id = name.lastIndexOf(':');
                yield find(id < 0 ? name : name.substring(0, id)).thenAccept(bucket -> {
                    if (id >= 0 && !bucket.id().equals(name.substring(id + 1))) {
                        throw missing();
                    }
                    record(key, bucket.created(), out);
                    out.openObject("bucket_info");
                    new BucketInfoDocument(out).entryPoint(bucket);
                    new UserDocument(out).quota("quota", Quota.of(bucket.document(Quota.OF_BUCKET)));
                    out.close().openArray("attrs").close().close().close();
                });
            }
            default -> throw missing();
        };
    }

    private CompletableFuture<Bucket> find(String name) {
        return new BucketAdmin(metadata, storage, ids).find(new AdminParameters(Map.of("bucket", name)), missing());
    }

    private static void record(String key, Instant modified, Formatter out) {
        out.openObject("metadata_info")
                .put("key", key)
                .openObject("ver")
                .put("tag", "")
                .put("ver", 1)
                .close()
                .put("mtime", TimeFormats.utc(modified))
                .openObject("data");
    }
}
