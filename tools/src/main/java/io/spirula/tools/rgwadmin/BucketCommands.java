package io.spirula.tools.rgwadmin;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.format.Formatter;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.types.Errno;
import io.spirula.rgw.admin.AdminError;
import io.spirula.rgw.admin.AdminException;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.BucketAdmin;
import io.spirula.rgw.admin.BucketCheck;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.OwnerDisplayNames;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.User;
import io.spirula.tools.CommandFailed;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** The commands for buckets. */
final class BucketCommands {
    private static final int PAGE = 1000;
    private static final String FAILURE = "failure: ";
    /** The exit code of Ceph's command if a user or a bucket does not exist. */
    private static final int NOT_FOUND = 256 - Errno.ENOENT;

    private BucketCommands() {}

    static void addTo(AdminCommands commands) {
        commands.add("bucket reshard --bucket=photos", "Do nothing, because indexes reshard automatically.")
                .refuses("--num-shards", "the index splits and merges its shards by itself")
                .runs(s -> s.out()
                        .println("The index of bucket " + s.bucket().name()
                                + " splits and merges its shards by itself, so there is nothing to do."));
        commands.add("reshard list", "Print the resharding queue, which is always empty.")
                .runs(s -> s.print(s.formatter().openArray("reshard").close()));
        commands.add(
                        ImportCommand.NAME + " --url=http://minio.example:9000 --uid=anna",
                        "Copy buckets from another S3 server.")
                .takes("--bucket --source-bucket --prefix --check-objects --only-new --remove-deleted"
                        + " --max-concurrent-ios --timeout-sec --yes-i-really-mean-it")
                .refuses("--access-key --secret-key", ImportCommand.KEYS_ADVICE)
                .runs(ImportCommand::run);
        commands.add("bucket list --uid=anna", "Print the buckets, or the objects of one bucket.")
                .takes("--bucket --max-entries --marker --allow-unordered")
                .runs(BucketCommands::list);
        commands.add("bucket stats --bucket=photos", "Show the size and the settings of buckets.")
                .takes("--uid")
                .runs(BucketCommands::statistics);
        commands.add("bucket check --bucket=photos", "Check a bucket's index, or rebuild it.")
                .takes("--fix --check-objects --doubtful --object --max-entries --yes-i-really-mean-it")
                .runs(BucketCommands::check);
        commands.add("bucket limit check --uid=anna", "Show how full the index shards are.")
                .takes("--warnings-only")
                .runs(BucketCommands::limitCheck);
        commands.add("bucket link --bucket=photos --uid=anna", "Assign a bucket to a user.")
                .takes("--bucket-new-name")
                .runs(s -> s.await(FAILURE, () -> s.buckets().link(s.parameters())));
        commands.add("bucket unlink --bucket=photos --uid=anna", "Remove a bucket from a user's list.")
                .runs(s -> s.await(FAILURE, () -> s.buckets().unlink(s.parameters())));
        commands.add("bucket chown --bucket=photos --uid=anna", "Make a user the owner of a bucket and its objects.")
                .takes("--bucket-new-name")
                .runs(BucketCommands::changeOwner);
        commands.add("bucket rm --bucket=photos", "Delete a bucket.")
                .takes("--purge-objects --inconsistent-index")
                .refuses("--bypass-gc", "leave it out, and run 'gc process --include-all' afterwards")
                .runs(BucketCommands::remove);
        commands.add("object rm --bucket=photos --object=cat.jpg", "Delete an object.")
                .runs(s -> s.await(
                        "ERROR: object remove returned: ", () -> s.buckets().removeObject(s.parameters())));
    }

    private static void list(AdminInvocation session) {
        AdminParameters parameters = session.parameters();
        if (!parameters.text("bucket").isEmpty()) {
            session.requireOwner();
            listObjects(session);
            return;
        }
        List<String> names = new ArrayList<>();
        try {
            Futures.await(session.buckets().each(parameters, bucket -> {
                names.add(BucketAdmin.name(bucket));
                return CompletableFuture.completedFuture(null);
            }));
        } catch (AdminException e) {
            throw new CommandFailed(NOT_FOUND, "ERROR: " + e.getMessage());
        }
        Formatter out = session.formatter().openArray("buckets");
        names.stream()
                .sorted()
                .filter(name -> name.compareTo(session.text("marker")) > 0)
                .limit(Math.max(0, session.number("max-entries", Long.MAX_VALUE)))
                .forEach(name -> out.put("bucket", name));
        session.print(out.close());
    }

    /** Lists the objects of a bucket, up to the option max-entries. */
    private static void listObjects(AdminInvocation session) {
        Bucket bucket = session.bucket("could not get bucket info for bucket=" + session.text("bucket")
                + "\nERROR: could not init bucket: (2) No such file or directory");
        long left = session.number("max-entries", PAGE);
        Bytes after = Bytes.of(session.text("marker"));
        Formatter out = session.formatter().openArray("objects");
        boolean more = true;
        while (more && left > 0) {
            ObjectListing page = Futures.await(session.storage()
                    .objects(bucket)
                    .list(new ObjectListing.Query(Bytes.EMPTY, Bytes.EMPTY, after, null, (int) Math.min(PAGE, left))));
            OwnerDisplayNames owners = Futures.await(OwnerDisplayNames.find(
                    session.metadata().users(),
                    page.entries().stream().map(e -> e.version().owner()).toList()));
            page.entries().forEach(entry -> object(entry, owners, out));
            left -= page.entries().size();
            after = page.last();
            more = page.truncated();
        }
        session.print(out.close());
    }

    private static void object(ObjectListing.Entry entry, OwnerDisplayNames owners, Formatter out) {
        ObjectVersion version = entry.version();
        out.openObject("object")
                .put("name", entry.key().utf8())
                .put("instance", version.isNull() ? "" : version.id())
                .object("ver", () -> out.put("pool", 0).put("epoch", 0))
                .put("locator", "")
                .put("exists", "true")
                .openObject("meta")
                .put("category", 1)
                .put("size", version.size())
                .put("mtime", TimeFormats.utc(version.modified()))
                .put("etag", version.etag())
                .put("storage_class", version.storageClass().equals("STANDARD") ? "" : version.storageClass())
                .put("owner", version.owner())
                .put("owner_display_name", owners.name(version.owner()))
                .put("content_type", version.headers().getOrDefault("content-type", ""))
                .put("accounted_size", version.size())
                .put("user_data", "")
                .put("appendable", "false")
                .close()
                .put("tag", version.order())
                .put("flags", 0)
                .array("pending_map", () -> {})
                .put("versioned_epoch", 0)
                .close();
    }

    private static void statistics(AdminInvocation session) {
        BucketAdmin buckets = session.buckets();
        Formatter out = session.formatter();
        if (!session.text("bucket").isEmpty()) {
            AdminException missing = AdminError.NO_SUCH_BUCKET.exception("failure: (2002) Unknown error 2002: ");
            Bucket bucket;
            try {
                bucket = Futures.await(buckets.find(session.parameters(), missing));
            } catch (AdminException e) {
                throw new CommandFailed(2002 & 0xff, String.valueOf(e.getMessage()));
            }
            session.requireOwner();
            session.await(FAILURE, () -> buckets.statistics(buckets.requireObjectsHere(bucket), out));
        } else {
            out.openArray("buckets");
            session.await("ERROR: ", () -> buckets.each(session.parameters(), b -> buckets.statistics(b, out)));
            out.close();
        }
        session.print(out);
    }

    /** Runs {@code bucket check}, and fails if the index stays damaged. */
    private static void check(AdminInvocation session) {
        Bucket bucket = session.bucket();
        Formatter out = session.formatter();
        BucketCheck check = new BucketCheck(
                session.metadata(),
                session.storage(),
                session.ids(),
                bucket,
                session.parameters(),
                session.err()::println);
        boolean isIntact = session.await("ERROR: ", () -> check.run(out));
        session.print(out);
        if (!isIntact) {
            throw new CommandFailed(Errno.EIO, "ERROR: the bucket's index is damaged; --fix rebuilds it");
        }
    }

    /**
     * Runs {@code bucket limit check}, which prints the number of objects in each user's buckets. No bucket is ever
     * over the limit, because Spirula splits a bucket's index automatically as it grows.
     */
    private static void limitCheck(AdminInvocation session) {
        AdminParameters parameters = session.parameters();
        Formatter out = session.formatter().openArray("users");
        String last = "";
        List<User> page;
        do {
            page = parameters.user().isEmpty()
                    ? Futures.await(session.metadata().users().list(last, PAGE))
                    : List.of(new User(parameters.user(), ""));
            for (User user : page) {
                last = user.id();
                out.openObject("user").put("user_id", user.id()).openArray("buckets");
                if (!parameters.isOn("warnings-only")) {
                    buckets(session, user, out);
                }
                out.close().close();
            }
        } while (parameters.user().isEmpty() && !page.isEmpty());
        session.print(out.close());
    }

    private static void buckets(AdminInvocation session, User user, Formatter out) {
        BucketRegistry buckets = session.metadata().buckets();
        Futures.await(buckets.each(
                user,
                bucket -> buckets.usage(bucket)
                        .thenAccept(usage -> out.openObject("bucket")
                                .put("bucket", bucket.name())
                                .put("tenant", bucket.tenant())
                                .put("num_objects", usage.objects())
                                .put("num_shards", 0)
                                .put("objects_per_shard", usage.objects())
                                .put("fill_status", "OK")
                                .close())));
    }

    private static void changeOwner(AdminInvocation session) {
        session.required("bucket", "ERROR: bucket name not specified");
        long count = session.await(FAILURE, () -> session.buckets().changeOwner(session.parameters()));
        session.err().println(count + " objects processed in " + session.text("bucket"));
    }

    /** Runs {@code bucket rm}. Unlike Ceph, fails if the bucket does not exist, or stays because it has objects. */
    private static void remove(AdminInvocation session) {
        session.bucket();
        try {
            Futures.await(session.buckets().remove(session.parameters(), session.err()::println));
        } catch (S3Exception e) {
            if (e.error() != S3Error.BUCKET_NOT_EMPTY) {
                throw new CommandFailed("ERROR: " + Objects.requireNonNullElse(e.getMessage(), ""));
            }
            throw new CommandFailed(
                    Errno.ENOTEMPTY, "ERROR: could not remove non-empty bucket " + session.text("bucket"));
        }
    }
}
