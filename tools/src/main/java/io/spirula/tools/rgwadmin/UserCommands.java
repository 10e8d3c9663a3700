package io.spirula.tools.rgwadmin;

import io.spirula.common.env.Futures;
import io.spirula.common.format.TimeFormats;
import io.spirula.rgw.admin.AccountAdmin;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.UserAdmin;
import io.spirula.rgw.admin.UserDocument;
import io.spirula.rgw.storage.StorageUsage;
import io.spirula.rgw.storage.User;
import io.spirula.tools.CommandFailed;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** The commands for users, their keys, subusers and capabilities, and for IAM accounts. */
final class UserCommands {
    private static final int KIB = 1024;
    private static final String OF_NEW_KEY = "--access-key --secret-key --gen-access-key --gen-secret";

    private UserCommands() {}

    static void addTo(AdminCommands commands) {
        commands.add("user create --uid=anna --display-name=Anna", "Create a user with an S3 key.")
                .takes("--email --access-key --secret-key --gen-access-key --gen-secret --key-type --max-buckets"
                        + " --op-mask --caps --admin --system --account-id --account-root")
                .runs(ofUser("create user", UserCommands::create));
        commands.add("user modify --uid=anna --max-buckets=50", "Change a user's settings.")
                .takes("--display-name --email --access-key --secret-key --gen-access-key --gen-secret --key-type"
                        + " --op-mask --caps --admin --system")
                .needs("--key-type", OF_NEW_KEY)
                .runs(ofUser("modify user", UserAdmin::modify));
        commands.add("user suspend --uid=anna", "Refuse all requests of a user.")
                .runs(ofUser("modify user", (users, p) -> users.suspend(p, true)));
        commands.add("user enable --uid=anna", "End a user's suspension.")
                .runs(ofUser("modify user", (users, p) -> users.suspend(p, false)));
        commands.add("key create --uid=anna --gen-access-key", "Give a user another key.")
                .takes("--subuser --access-key --secret-key --gen-secret --key-type")
                .runs(ofUser("create key", UserAdmin::addKey));
        commands.add("key rm --uid=anna --access-key=OLDKEY", "Revoke a key.")
                .takes("--subuser --key-type")
                .runs(ofUser("remove key", UserAdmin::removeKey));
        commands.add("subuser create --uid=anna --subuser=anna:app --access=read", "Add a subuser to a user.")
                .takes("--access-key --secret-key --gen-access-key --gen-secret --key-type")
                .runs(ofUser("create subuser", (users, p) -> users.subusers().create(p)));
        commands.add(
                        "subuser modify --uid=anna --subuser=anna:app --access=full",
                        "Change a subuser's permissions or key.")
                .takes("--secret-key --gen-secret --key-type --access-key --gen-access-key")
                .needs("--key-type", OF_NEW_KEY)
                .runs(ofUser("modify subuser", (users, p) -> users.subusers().modify(p)));
        commands.add("subuser rm --uid=anna --subuser=anna:app", "Delete a subuser.")
                .takes("--purge-keys")
                .runs(ofUser("remove subuser", (users, p) -> users.subusers().remove(p)));
        commands.add("caps add --uid=anna --caps=usage=read", "Grant capabilities for the admin API.")
                .runs(ofUser("add caps", (users, p) -> users.changeCapabilities(p, true)));
        commands.add("caps rm --uid=anna --caps=usage=read", "Revoke capabilities for the admin API.")
                .runs(ofUser("remove caps", (users, p) -> users.changeCapabilities(p, false)));
        commands.add("user info --uid=anna", "Show a user's keys and settings.")
                .takes("--access-key")
                .excludes("--uid", "--access-key")
                .runs(UserCommands::info);
        commands.add("user list", "Print the IDs of all users.")
                .takes("--max-entries --marker")
                .runs(s -> MaintenanceCommands.listNames(s, "user", "ERROR: "));
        commands.add("user rm --uid=anna", "Delete a user.")
                .takes("--purge-data --purge-keys")
                .runs(s -> s.await("could not remove user: ", () -> s.users().remove(s.parameters())));
        commands.add("user stats --uid=anna", "Show how much a user stores.")
                .takes("--sync-stats --reset-stats")
                .runs(UserCommands::statistics);
        commands.add(
                        IamImportCommand.NAME + " --infile=iam.zip --dry-run",
                        "Import the users, groups, service accounts and policies of MinIO's export.")
                .takes("--remove-deleted")
                .runs(IamImportCommand::run);
        commands.add(
                        ProvisionCommand.NAME + " --infile=s3.yaml --dry-run",
                        "Apply a YAML file of users, policies and buckets, and withdraw what has left it.")
                .takes("--yes-i-really-mean-it")
                .runs(ProvisionCommand::run);
        commands.add("account create --account-name=team", "Create an IAM account.")
                .takes("--account-id --tenant --email")
                .runs(ofAccount("create", AccountAdmin::create));
        commands.add("account get --account-name=team", "Show an IAM account.")
                .takes("--account-id --tenant")
                .runs(ofAccount("read", AccountAdmin::find));
        commands.add("account list", "Print the IDs of all IAM accounts.")
                .takes("--max-entries --marker")
                .runs(s -> MaintenanceCommands.listNames(s, "account", "ERROR: "));
        commands.add("account rm --account-name=team", "Delete an IAM account.")
                .takes("--account-id --tenant")
                .runs(s -> s.await(
                        "ERROR: failed to remove account: ", () -> accounts(s).remove(s.parameters())));
    }

    /** Creates a user. If the options describe no key, the random one must still be of the type that they ask for. */
    private static CompletableFuture<User> create(UserAdmin users, AdminParameters given) {
        return users.create(given.has("key-type") && !given.has("access-key") ? given.with("gen-secret", "") : given);
    }

    private static AccountAdmin accounts(AdminInvocation session) {
        return new AccountAdmin(session.metadata(), session.ids());
    }

    /**
     * Returns a subcommand that runs an operation on an IAM account and prints the account.
     *
     * @param verb the operation's name for the error message "failed to VERB account"
     */
    private static AdminAction.OnGateway ofAccount(
            String verb, BiFunction<AccountAdmin, AdminParameters, CompletableFuture<User>> function) {
        return session -> {
            User account = session.await(
                    "ERROR: failed to " + verb + " account: ",
                    () -> function.apply(accounts(session), session.parameters()));
            session.print(AccountAdmin.write(account, session.formatter()));
        };
    }

    /**
     * Returns a subcommand that runs an operation on a user and prints the user.
     *
     * @param activity the operation's name for the error message if it fails
     */
    private static AdminAction.OnGateway ofUser(
            String activity, BiFunction<UserAdmin, AdminParameters, CompletableFuture<User>> function) {
        return session -> {
            User user = session.await(
                    "could not " + activity + ": ", () -> function.apply(session.users(), session.parameters()));
            session.showObject("user_info", out -> new UserDocument(out).members(user, false));
            session.out().println();
        };
    }

    private static void info(AdminInvocation session) {
        if (session.parameters().user().isEmpty() && !session.has("access-key")) {
            throw CommandFailed.invalid("ERROR: --uid or --access-key required");
        }
        ofUser("fetch user info", UserAdmin::find).run(session);
    }

    /**
     * Runs {@code user stats}, which prints the total usage of a user's buckets. The total is computed on each call, so
     * Ceph's {@code --sync-stats} is not needed.
     */
    private static void statistics(AdminInvocation session) {
        AdminParameters parameters = session.parameters();
        if (parameters.user().isEmpty()) {
            throw CommandFailed.invalid("ERROR: uid not specified");
        }
        User user = CommandFailed.found(
                Futures.await(session.metadata().users().find(parameters.user())),
                "User has not been initialized or user does not exist");
        StorageUsage usage = Futures.await(session.metadata().buckets().usage(user));
        String now = TimeFormats.utc(session.ids().clock().now());
        session.print(session.formatter()
                .openObject("result")
                .openObject("stats")
                .put("size", usage.bytes())
                .put("size_actual", usage.rounded())
                .put("size_kb", (usage.bytes() + KIB - 1) / KIB)
                .put("size_kb_actual", usage.rounded() / KIB)
                .put("num_objects", usage.objects())
                .close()
                .put("last_stats_sync", now)
                .put("last_stats_update", now)
                .close());
    }
}
