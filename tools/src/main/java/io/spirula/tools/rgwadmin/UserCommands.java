package io.spirula.tools.rgwadmin;

import io.spirula.common.format.TimeFormats;
import io.spirula.rgw.admin.AccountAdmin;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.UserAdmin;
import io.spirula.rgw.admin.UserDocument;
import io.spirula.rgw.gateway.StorageUsage;
import io.spirula.rgw.gateway.User;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** The commands for users, their keys, subusers and capabilities, and for IAM accounts. */
final class UserCommands {
    private static final int KIB = 1024;

    private UserCommands() {}

    static void addTo(Map<String, AdminSubcommand> commands) {
        commands.put("user create", ofUser("create user", UserAdmin::create));
        commands.put("user modify", ofUser("modify user", UserAdmin::modify));
        commands.put("user suspend", ofUser("modify user", (users, p) -> users.suspend(p, true)));
        commands.put("user enable", ofUser("modify user", (users, p) -> users.suspend(p, false)));
        commands.put("key create", ofUser("create key", UserAdmin::addKey));
        commands.put("key rm", ofUser("remove key", UserAdmin::removeKey));
        commands.put(
                "subuser create",
                ofUser("create subuser", (users, p) -> users.subusers().create(p)));
        commands.put(
                "subuser modify",
                ofUser("modify subuser", (users, p) -> users.subusers().modify(p)));
        commands.put(
                "subuser rm",
                ofUser("remove subuser", (users, p) -> users.subusers().remove(p)));
        commands.put("caps add", ofUser("add caps", (users, p) -> users.changeCapabilities(p, true)));
        commands.put("caps rm", ofUser("remove caps", (users, p) -> users.changeCapabilities(p, false)));
        commands.put("user info", UserCommands::info);
        commands.put("user list", s -> MaintenanceCommands.listNames(s, "user", "ERROR: "));
        commands.put(
                "user rm",
                s -> s.await("could not remove user: ", () -> s.users().remove(s.parameters())));
        commands.put("user stats", UserCommands::statistics);
        commands.put("account create", ofAccount("create", AccountAdmin::create));
        commands.put("account get", ofAccount("read", AccountAdmin::find));
        commands.put("account list", s -> MaintenanceCommands.listNames(s, "account", "ERROR: "));
        commands.put(
                "account rm",
                s -> s.await(
                        "ERROR: failed to remove account: ", () -> accounts(s).remove(s.parameters())));
    }

    private static AccountAdmin accounts(AdminInvocation session) {
        return new AccountAdmin(session.gateway());
    }

    /**
     * Returns a subcommand that runs an operation on an IAM account and prints the account.
     *
     * @param verb the operation's name for the error message "failed to VERB account"
     */
    private static AdminSubcommand ofAccount(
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
    private static AdminSubcommand ofUser(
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
            throw AdminCommandFailed.invalid("ERROR: --uid or --access-key required");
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
            throw AdminCommandFailed.invalid("ERROR: uid not specified");
        }
        User user = AdminCommandFailed.found(
                AdminInvocation.await(session.gateway().users().find(parameters.user())),
                "User has not been initialized or user does not exist");
        StorageUsage usage = AdminInvocation.await(session.gateway().buckets().usage(user));
        String now = TimeFormats.utc(session.gateway().clock().now());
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
