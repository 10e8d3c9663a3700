package io.spirula.rgw.iam.action;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.iam.AccountRegistry;
import io.spirula.rgw.iam.IamGroup;
import io.spirula.rgw.iam.IdentityPolicies;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.xml.XmlWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The operations on the groups of an IAM account, and for administrators on those of a tenant. */
final class GroupActions {
    private static final int MAX_NAME = 128;

    /** The admin capability that manages the groups of a tenant. */
    private static final String CAPABILITY = "user-policy";

    private GroupActions() {}

    static void addTo(QueryOperations actions) {
        actions.add("CreateGroup", Action.CREATE_GROUP, GroupActions::create);
        actions.add("GetGroup", Action.GET_GROUP, GroupActions::get);
        actions.add("UpdateGroup", Action.UPDATE_GROUP, GroupActions::update);
        actions.add("DeleteGroup", Action.DELETE_GROUP, GroupActions::delete);
        actions.add("ListGroups", Action.LIST_GROUPS, GroupActions::list);
        actions.add("AddUserToGroup", Action.ADD_USER_TO_GROUP, request -> change(request, true));
        actions.add("RemoveUserFromGroup", Action.REMOVE_USER_FROM_GROUP, request -> change(request, false));
        actions.add("ListGroupsForUser", Action.LIST_GROUPS_FOR_USER, GroupActions::listOfUser);
    }

    private static boolean isInAccount(IamRequest request) {
        return request.caller().identity().account() != null;
    }

    /** Returns the sender's IAM account, or its tenant if it may manage that. Fails with MethodNotAllowed otherwise. */
    private static String owner(IamRequest request) {
        Right manages = new Right.OnEntity(request.action(), Arn.ofIam(request.owner(), "group/"), CAPABILITY);
        return !isInAccount(request) && request.call().isAllowed(manages)
                ? request.owner()
                : request.account().id();
    }

    private static CompletableFuture<@Nullable User> findUser(IamRequest request, String name) {
        String owner = owner(request);
        return isInAccount(request)
                ? request.users().findMember(owner, name)
                : request.users().find(name).thenApply(user -> user != null && isOf(owner, user) ? user : null);
    }

    private static boolean isOf(String tenant, User user) {
        return user.account() == null && !user.isAccount() && user.tenant().equals(tenant);
    }

    /** Returns the group that the parameter GroupName names. */
    static CompletableFuture<IamGroup> find(IamRequest request) {
        String account = owner(request);
        String name = request.required("GroupName");
        return request.groups()
                .findByKey(IamGroup.key(account, name))
                .thenApply(found -> request.authorized(found, IamGroup::arn, "group/" + name, CAPABILITY));
    }

    private static void write(XmlWriter xml, IamGroup group) {
        xml.text("Path", group.path())
                .text("GroupName", group.name())
                .text("GroupId", group.id())
                .text("Arn", group.arn().toString())
                .text("CreateDate", Instant.ofEpochMilli(group.createdMs()));
    }

    private static CompletableFuture<Response> create(IamRequest request) {
        String owner = owner(request);
        User account = Objects.requireNonNull(request.caller().owner());
        IamGroup group = new IamGroup(
                request.ids().unique(),
                owner,
                request.path("Path", "/"),
                request.name("GroupName", MAX_NAME),
                request.nowMs(),
                IdentityPolicies.NONE);
        request.authorize(group.arn(), CAPABILITY);
        return request.groups()
                .list(owner, IamGroup::id)
                .thenCompose(groups -> {
                    AccountRegistry.EntityLimit.GROUPS.requireMore(account, groups.size());
                    return request.groups().create(group);
                })
                .thenApply(created -> request.answer("Group", created, GroupActions::write));
    }

    private static CompletableFuture<List<User>> members(IamRequest request, IamGroup group) {
        if (!isInAccount(request)) {
            List<User> members = new ArrayList<>();
            return PolicyHolder.eachUserOfTenant(request, user -> {
                        if (group.hasMember(user)) {
                            members.add(IdentityPolicies.NONE.storedIn(user));
                        }
                    })
                    .thenApply(unused -> members);
        }
        return request.users()
                .members(group.account(), IdentityPolicies.NONE::storedIn)
                .thenApply(users -> users.stream().filter(group::hasMember).toList());
    }

    private static CompletableFuture<Response> get(IamRequest request) {
        return find(request)
                .thenCompose(group -> members(request, group)
                        .thenApply(users -> request.answer(xml -> {
                            write(xml.start("Group"), group);
                            UserActions.page(request, xml.end("Group"), users);
                        })));
    }

    private static CompletableFuture<Response> update(IamRequest request) {
        String newName = request.findName("NewGroupName", MAX_NAME);
        UnaryOperator<IamGroup> edit = group ->
                group.withName(request.path("NewPath", group.path()), newName == null ? group.name() : newName);
        return find(request)
                .thenCompose(group -> {
                    request.authorize(edit.apply(group).arn(), CAPABILITY);
                    return request.groups().update(group.id(), edit);
                })
                .thenApply(x -> request.done());
    }

    private static CompletableFuture<Response> delete(IamRequest request) {
        return find(request)
                .thenCompose(group -> members(request, group).thenCompose(users -> {
                    if (!users.isEmpty() || !group.policies().none()) {
                        throw S3Error.DELETE_CONFLICT.exception("The group still has users or policies.");
                    }
                    return request.groups().remove(group);
                }))
                .thenApply(x -> request.done());
    }

    private static Response page(IamRequest request, Stream<IamGroup> groups) {
        return request.answerPage("Groups", groups.toList(), IamGroup::key, GroupActions::write);
    }

    private static CompletableFuture<Response> list(IamRequest request) {
        String account = owner(request);
        String prefix = request.get("PathPrefix", "/");
        request.authorize(Arn.ofIam(account, "group" + prefix), CAPABILITY);
        return request.groups()
                .list(account, group -> group.withPolicies(IdentityPolicies.NONE))
                .thenApply(all ->
                        page(request, all.stream().filter(group -> group.path().startsWith(prefix))));
    }

    private static CompletableFuture<Response> change(IamRequest request, boolean member) {
        String name = request.required("UserName");
        return find(request)
                .thenCompose(group -> findUser(request, name)
                        .thenCompose(user -> {
                            if (user == null || AccountRegistry.isRoot(user) || !member && !group.hasMember(user)) {
                                throw S3Error.NO_SUCH_ENTITY.exception("There is no user " + name + ".");
                            }
                            return request.users().update(user.id(), before -> group.withMember(before, member));
                        })
                        .thenApply(x -> request.done()));
    }

    private static CompletableFuture<Response> listOfUser(IamRequest request) {
        return findUser(request, request.required("UserName"))
                .thenApply(user -> UserActions.authorized(request, user))
                .thenCompose(user -> request.groups().findAll(IamGroup.of(user)))
                .thenApply(all -> page(request, all.stream().sorted(Comparator.comparing(IamGroup::key))));
    }
}
