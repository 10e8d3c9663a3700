package io.spirula.tools.rgwadmin;

import static java.util.Objects.requireNonNull;

import io.spirula.common.aws.AwsCredentials;
import io.spirula.common.env.Futures;
import io.spirula.common.env.TextFile;
import io.spirula.common.format.Formatter;
import io.spirula.common.http.client.ClientTls;
import io.spirula.common.http.client.UrlAuthority;
import io.spirula.common.types.Errno;
import io.spirula.rgw.replication.ReplicationConfiguration;
import io.spirula.rgw.replication.ReplicationTarget;
import io.spirula.rgw.storage.Bucket;
import io.spirula.tools.CommandFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The {@code radosgw-admin} commands for the S3 servers to which buckets may be replicated. */
final class ReplicationTargetCommands {
    /** The commands that read the target's keys from the environment. */
    static final Set<String> WITH_KEYS = Set.of("replication target add", "replication target modify");

    private static final int MAX_AUTHORITIES_BYTES = 64 << 10;

    private ReplicationTargetCommands() {}

    static void addTo(AdminCommands commands) {
        commands.add(
                        "replication target add --target=offsite --url=https://s3.example --uid=anna",
                        "Name an S3 server to replicate to. Its keys are read from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.")
                .takes("--ca-file --delete-versions --allow-plaintext")
                .refuses("--access-key --secret-key", ImportCommand.KEYS_ADVICE)
                .runs(ReplicationTargetCommands::add);
        commands.add("replication target modify --target=offsite --replace-keys", "Change a target.")
                .takes("--url --uid --ca-file --delete-versions --allow-plaintext")
                .refuses("--access-key --secret-key", ImportCommand.KEYS_ADVICE)
                .runs(session -> store(session, find(session)));
        commands.add("replication target rm --target=offsite", "Forget a target. Its copies stay.")
                .takes("--yes-i-really-mean-it")
                .runs(ReplicationTargetCommands::remove);
        commands.add("replication target list", "Print the targets.")
                .runs(session -> session.show(
                        out -> out.objects("targets", "target", all(session), target -> write(out, target))));
    }

    private static List<ReplicationTarget> all(AdminInvocation session) {
        return Futures.await(ReplicationTarget.list(session.metadata().settings()));
    }

    /** Returns the target that {@code --target} names. Fails if there is none. */
    static ReplicationTarget find(AdminInvocation session) {
        String name = name(session);
        return CommandFailed.found(
                Futures.await(ReplicationTarget.find(session.metadata().settings(), name)),
                "ERROR: there is no replication target " + name);
    }

    private static String name(AdminInvocation session) {
        String name = session.required("target");
        if (!name.matches(ReplicationTarget.NAME)) {
            throw CommandFailed.invalid(
                    "ERROR: the name of a target has up to 64 letters, digits, dots, dashes and underscores");
        }
        return name;
    }

    private static void add(AdminInvocation session) {
        String name = name(session);
        session.required("url");
        session.required("uid", "ERROR: --uid must name the users whose buckets may use the target");
        List<ReplicationTarget> known = all(session);
        if (known.stream().anyMatch(target -> target.name().equals(name))) {
            throw new CommandFailed(
                    Errno.EEXIST, "ERROR: the target " + name + " exists; change it with replication target modify");
        }
        if (known.size() >= ReplicationTarget.MAX_COUNT) {
            throw CommandFailed.invalid("ERROR: there are " + known.size() + " targets already");
        }

        store(session, null);
    }

    private static void store(AdminInvocation session, @Nullable ReplicationTarget old) {
        ReplicationTarget base =
                old != null ? old : new ReplicationTarget(name(session), "", "", "", "", List.of(), "", false, false);
        String url = !session.has("url")
                ? base.url()
                : UrlAuthority.endpoint(session.text("url"))
                        .orElseThrow(() ->
                                CommandFailed.invalid("ERROR: --url must have the form " + UrlAuthority.ENDPOINT_FORM))
                        .toString();
        boolean readsKeys = old == null || session.parameters().isOn("replace-keys");
        AwsCredentials keys =
                readsKeys ? ImportCommand.credentials(session) : new AwsCredentials(base.accessKey(), base.secretKey());
        if (keys.sessionToken() != null) {
            throw CommandFailed.invalid("ERROR: a target needs keys that do not expire; unset AWS_SESSION_TOKEN");
        }
        var next = new ReplicationTarget(
                base.name(),
                url,
                readsKeys ? ImportCommand.region(session, old == null ? "us-east-1" : old.region()) : base.region(),
                keys.accessKey(),
                keys.secretKey(),
                session.has("uid") ? owners(session) : base.owners(),
                session.has("ca-file") ? authorities(session.text("ca-file")) : base.authorities(),
                session.parameters().isOn("delete-versions", base.deletesVersions()),
                session.parameters().isOn("allow-plaintext", base.allowsPlaintext()));
        if (!next.usesTls() && !next.authorities().isEmpty()) {
            throw CommandFailed.invalid("ERROR: --ca-file is for a target with https://; --ca-file= removes it");
        }
        replace(session, base.name(), old, next);
        session.showObject("target", out -> write(out, next));
    }

    /** Returns the users that {@code --uid} lists, with their IAM accounts in the place of those that have one. */
    private static List<String> owners(AdminInvocation session) {
        return session.list("uid").stream()
                .map(id -> ImportCommand.owner(session.withParameter("uid", id)).id())
                .distinct()
                .toList();
    }

    private static String authorities(String file) {
        if (file.isEmpty()) {
            return "";
        }
        try {
            String text = TextFile.read(Path.of(file), MAX_AUTHORITIES_BYTES);
            if (!text.contains("-----BEGIN CERTIFICATE-----") || text.contains("PRIVATE KEY")) {
                throw CommandFailed.invalid(
                        "ERROR: " + file + " must have up to 64 KiB of certificates in PEM, and no private key");
            }
            ClientTls.authorities(text);
            return text;
        } catch (IOException | GeneralSecurityException e) {
            throw CommandFailed.invalid("ERROR: cannot read the certificates in " + file + ": " + e.getMessage());
        }
    }

    private static void remove(AdminInvocation session) {
        ReplicationTarget target = find(session);
        List<String> users = BucketReplicationCommands.replicatedBuckets(session).stream()
                .filter(bucket -> requireNonNull(ReplicationConfiguration.of(bucket))
                        .target()
                        .equals(target.name()))
                .map(Bucket::qualifiedName)
                .toList();
        if (!users.isEmpty() && !session.isForced()) {
            throw new CommandFailed(
                    Errno.EBUSY,
                    "ERROR: " + users.size() + " bucket(s) use the target, such as " + users.getFirst()
                            + "; run bucket replication disable for them, or add --yes-i-really-mean-it");
        }
        replace(session, target.name(), target, null);
    }

    private static void replace(
            AdminInvocation session,
            String name,
            @Nullable ReplicationTarget before,
            @Nullable ReplicationTarget after) {
        if (!Futures.await(ReplicationTarget.replace(session.metadata().settings(), name, before, after))) {
            throw new CommandFailed(Errno.EAGAIN, "ERROR: another command has just changed the target; try again");
        }
    }

    private static void write(Formatter out, ReplicationTarget target) {
        out.put("name", target.name())
                .put("url", target.url())
                .put("region", target.region())
                .put("access_key", target.accessKey())
                .array("owners", () -> target.owners().forEach(owner -> out.put("owner", owner)))
                .put("has_ca_file", !target.authorities().isEmpty())
                .put("delete_versions", target.deletesVersions())
                .put("allow_plaintext", target.allowsPlaintext());
    }
}
