package io.spirula.rgw.iam.action;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.iam.AccountRegistry;
import io.spirula.rgw.iam.IamGroup;
import io.spirula.rgw.iam.IdentityPolicies;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.xml.XmlWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The operations on the users of an IAM account. The root user is hidden from them. */
final class UserActions {
    private static final int MAX_NAME = 64;

    private UserActions() {}

    static void addTo(QueryOperations actions) {
        actions.add("CreateUser", Action.CREATE_USER, UserActions::create);
        actions.add(
                "GetUser",
                Action.GET_USER,
                request -> find(request).thenApply(user -> request.answer("User", user, UserActions::write)));
        actions.add("UpdateUser", Action.UPDATE_USER, UserActions::update);
        actions.add("DeleteUser", Action.DELETE_USER, UserActions::delete);
        actions.add("ListUsers", Action.LIST_USERS, UserActions::list);
        actions.add("GetAccountSummary", Action.GET_ACCOUNT_SUMMARY, UserActions::summary);
    }

    /** Returns the user of the sender's account that the parameter UserName names, or else the sender. */
    static CompletableFuture<User> find(IamRequest request) {
        String account = request.account().id();
        String name = request.find("UserName");
        if (name == null) {
            User user = request.caller().ownUser();
            if (user == null || !account.equals(user.account())) {
                throw IamRequest.invalid("Must specify userName when calling with non-User credentials");
            }
            request.authorize(arn(user), "");
            return CompletableFuture.completedFuture(user);
        }
        return request.users().findMember(account, name).thenApply(user -> authorized(request, user));
    }

    static User authorized(IamRequest request, @Nullable User found) {
        User visible = found == null || AccountRegistry.isRoot(found) || found.isAccount() ? null : found;
        return request.authorized(visible, UserActions::arn, "user/" + request.required("UserName"), "user-policy");
    }

    /** Returns the ARN that policies name a user by. */
    static Arn arn(User user) {
        String account = user.account();
        if (account == null) {
            return Arn.ofIam(
                    user.tenant(), "user/" + user.id().substring(user.id().indexOf('$') + 1));
        }
        return Arn.ofIam(
                account,
                AccountRegistry.isRoot(user) ? "root" : "user" + AccountRegistry.path(user) + user.displayName());
    }

    static void write(XmlWriter xml, User user) {
        xml.text("Path", AccountRegistry.path(user))
                .text("UserName", user.displayName())
                .text("UserId", user.id())
                .text("Arn", arn(user).toString())
                .text("CreateDate", AccountRegistry.created(user));
    }

    /** Writes a page of users, which are in the order of their names without regard to case. */
    static void page(IamRequest request, XmlWriter xml, List<User> users) {
        request.page(xml, "Users", users, user -> user.displayName().toLowerCase(Locale.ROOT), UserActions::write);
    }

    private static CompletableFuture<List<User>> visible(IamRequest request) {
        return request.users()
                .members(request.account().id(), IdentityPolicies.NONE::storedIn)
                .thenApply(members -> members.stream()
                        .filter(user -> !AccountRegistry.isRoot(user))
                        .toList());
    }

    private static CompletableFuture<Response> create(IamRequest request) {
        User account = request.account();
        S3Error.NOT_IMPLEMENTED.throwUnless(request.list("Tags", ".Key").isEmpty(), "Users cannot have tags.");
        String name = request.name("UserName", MAX_NAME);
        String path = request.path("Path", "/");
        request.authorize(Arn.ofIam(account.id(), "user" + path + name), "");
        String id = request.ids().unique();
        User draft = new User(account.tenant().isEmpty() ? id : account.tenant() + "$" + id, name);
        User user = AccountRegistry.member(
                draft, account.id(), path, request.ids().clock().now());
        return visible(request)
                .thenCompose(users -> {
                    AccountRegistry.EntityLimit.USERS.requireMore(account, users.size());
                    return request.users().replace(null, user);
                })
                .thenApply(created -> {
                    S3Error.ENTITY_ALREADY_EXISTS.throwUnless(created);
                    return request.answer("User", user, UserActions::write);
                });
    }

    private static CompletableFuture<Response> update(IamRequest request) {
        request.required("UserName");
        String newName = request.findName("NewUserName", MAX_NAME);
        return find(request).thenCompose(user -> {
            String path = request.path("NewPath", AccountRegistry.path(user));
            UnaryOperator<User> edit = before -> {
                User named = newName == null ? before : before.withDisplayName(newName);
                return AccountRegistry.member(named, request.account().id(), path, AccountRegistry.created(before));
            };
            request.authorize(arn(edit.apply(user)), "");
            return request.users().update(user.id(), edit).thenApply(x -> request.done());
        });
    }

    private static CompletableFuture<Response> delete(IamRequest request) {
        request.required("UserName");
        return find(request).thenCompose(user -> {
            if (!user.keys().isEmpty() || !IdentityPolicies.of(user).none()) { // Groups lose the user, as on radosgw.
                throw S3Error.DELETE_CONFLICT.exception("The user still has access keys or policies.");
            }
            return request.users().replace(user, null).thenApply(removed -> {
                S3Error.OPERATION_ABORTED.throwUnless(removed);
                return request.done();
            });
        });
    }

    private static CompletableFuture<Response> list(IamRequest request) {
        String prefix = request.get("PathPrefix", "/");
        request.authorize(Arn.ofIam(request.account().id(), "user" + prefix), "");
        return visible(request).thenApply(all -> {
            List<User> users = all.stream()
                    .filter(user -> AccountRegistry.path(user).startsWith(prefix))
                    .toList();
            return request.answer(xml -> page(request, xml, users));
        });
    }

    private static CompletableFuture<Response> summary(IamRequest request) {
        User account = request.account();
        request.authorize(Arn.ofIam(account.id(), "*"), "");
        return visible(request)
                .thenCombine(
                        request.groups().list(account.id(), IamGroup::id),
                        (users, groups) -> request.answer(xml -> {
                            xml.start("SummaryMap");
                            entry(xml, "Users", users.size());
                            entry(xml, "Groups", groups.size());
                            entry(xml, "UsersQuota", AccountRegistry.EntityLimit.USERS.of(account));
                            entry(xml, "GroupsQuota", AccountRegistry.EntityLimit.GROUPS.of(account));
                            entry(xml, "RolesQuota", AccountRegistry.EntityLimit.ROLES.of(account));
                            entry(
                                    xml,
                                    "AccessKeysPerUserQuota",
                                    AccountRegistry.EntityLimit.ACCESS_KEYS_PER_USER.of(account));
                            xml.end("SummaryMap");
                        }));
    }

    private static void entry(XmlWriter xml, String key, int value) {
        xml.start("entry").text("key", key).text("value", value).end("entry");
    }
}
