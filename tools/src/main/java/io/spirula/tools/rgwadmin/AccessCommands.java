package io.spirula.tools.rgwadmin;

import io.spirula.common.env.Futures;
import io.spirula.rgw.iam.Role;
import io.spirula.rgw.iam.SessionRevocation;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.AccessRules;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.operation.DefaultOwnership;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.User;
import io.spirula.tools.CommandFailed;
import java.util.Optional;
import java.util.stream.Stream;

/** The commands that end sessions, and that choose the owner of objects or the access rules. Ceph has none. */
final class AccessCommands {
    private AccessCommands() {}

    static void addTo(AdminCommands commands) {
        commands.add("user revoke-sessions --uid=anna", "End a user's temporary credentials and console logins.")
                .runs(AccessCommands::revokeUser);
        commands.add(
                        "role revoke-sessions --role-name=reader",
                        "End a role's sessions, and those that they have started.")
                .takes("--tenant --account-id")
                .runs(AccessCommands::revokeRole);
        commands.add(
                        "bucket access-rules --bucket=photos --rules=s3",
                        "Show or choose whether a bucket treats ACLs as S3 or as MinIO does.")
                .runs(AccessCommands::accessRules);
        commands.add("ownership get", "Show who owns the objects of new buckets, or of one bucket.")
                .takes("--bucket")
                .runs(AccessCommands::showOwnership);
        commands.add(
                        "ownership set --object-owner=bucket-owner",
                        "Choose who owns the objects of all buckets, or of one bucket.")
                .takes("--bucket")
                .runs(AccessCommands::setOwnership);
    }

    private static void revokeUser(AdminInvocation session) {
        session.required("uid");
        User user = session.await(
                "could not revoke sessions: ", () -> session.users().revokeSessions(session.parameters()));
        session.out().println("ended the sessions of " + user.id() + "; its permanent keys stay valid");
    }

    private static void revokeRole(AdminInvocation session) {
        String owner = session.text(session.has("account-id") ? "account-id" : "tenant");
        String name = session.required("role-name");
        Role role = session.await(
                "could not revoke sessions: ",
                () -> new SessionRevocation(
                                session.metadata().users(), session.metadata().settings(), session.ids())
                        .revokeRole(owner, name));
        session.out().println("ended the sessions of " + role.arn());
    }

    private static void accessRules(AdminInvocation session) {
        if (session.has("rules")) {
            AccessRules wanted = Stream.of(AccessRules.values())
                    .filter(rules -> rules.toString().equals(session.text("rules")))
                    .findAny()
                    .orElseThrow(() -> CommandFailed.invalid("ERROR: --rules is s3 or minio"));

            Bucket bucket = session.bucket();
            session.await(
                    "ERROR: ",
                    () -> session.metadata().buckets().update(bucket, now -> {
                        S3Error.INVALID_REQUEST.throwIf(
                                wanted == AccessRules.S3 && AccessRules.ofPolicy(now) == AccessRules.MINIO,
                                "The bucket's imported policy would change its meaning. Delete it first, or send it again.");
                        return wanted.storedIn(now);
                    }));
        }
        Bucket shown = session.bucket();
        session.showObject("bucket", out -> {
            out.put("access_rules", AccessRules.of(shown).toString());
            out.put("policy_rules", AccessRules.ofPolicy(shown).toString());
        });
    }

    private static void showOwnership(AdminInvocation session) {
        Optional<DefaultOwnership> chosen = session.has("bucket")
                ? Optional.of(DefaultOwnership.of(session.bucket()))
                : Futures.await(DefaultOwnership.chosen(session.metadata().settings()));
        session.showObject("ownership", out -> {
            out.put("object_owner", chosen.orElse(DefaultOwnership.BUCKET_OWNER).toString());
            if (session.has("bucket")) {
                out.put(
                        "ownership_controls",
                        session.bucket().documents().getOrDefault(Authorizer.OWNERSHIP_CONTROLS, ""));
            } else {
                out.put("chosen", chosen.isPresent());
            }
        });
    }

    private static void setOwnership(AdminInvocation session) {
        DefaultOwnership wanted = DefaultOwnership.named(session.required("object-owner"))
                .orElseThrow(() -> CommandFailed.invalid("ERROR: --object-owner is bucket-owner or uploader"));

        if (session.has("bucket")) {
            Bucket bucket = session.bucket();
            session.await("ERROR: ", () -> session.metadata().buckets().update(bucket, wanted::chosenFor));
        } else {
            session.await(
                    "ERROR: ",
                    () -> wanted.storeEverywhere(
                            session.metadata().buckets(), session.metadata().settings()));
        }
        showOwnership(session);
    }
}
