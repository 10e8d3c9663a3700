package io.spirula.rgw.iam.action;

import io.spirula.common.http.message.Response;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.rgw.iam.AccountRegistry;
import io.spirula.rgw.iam.IdentityPolicies;
import io.spirula.rgw.iam.Role;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.DeclaredRights;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.policy.PolicyDocument;
import io.spirula.rgw.policy.PrincipalBindings;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.xml.XmlWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** The operations on the roles of an IAM account or a tenant. */
final class RoleActions {
    /** The admin capability type that permits role operations, as in {@code roles=*}. */
    static final String CAPABILITY = "roles";

    private static final int MAX_NAME = 64;
    private static final int MAX_TAGS = 50;
    private static final int MAX_TRUST_POLICY = 4096;
    private static final int MAX_OF_TENANT = 1000;
    private static final int MAX_DESCRIPTION = 1000;
    private static final int MIN_SESSION_SECONDS = 3600;
    private static final int MAX_SESSION_SECONDS = 43200;

    private RoleActions() {}

    static void addTo(QueryOperations actions) {
        actions.add("CreateRole", DeclaredRights.afterLookup(Action.CREATE_ROLE, Action.TAG_ROLE), RoleActions::create);
        actions.add(
                "GetRole",
                Action.GET_ROLE,
                request -> find(request).thenApply(role -> request.answer("Role", role, RoleActions::write)));
        actions.add(
                "UpdateRole",
                Action.UPDATE_ROLE,
                request -> update(request, RoleActions::described)
                        .thenApply(x -> request.answer(xml -> {}))); // The only change whose response has a result.
        actions.add("UpdateAssumeRolePolicy", Action.MODIFY_ROLE_TRUST_POLICY, RoleActions::updateTrust);
        actions.add("DeleteRole", Action.DELETE_ROLE, RoleActions::delete);
        actions.add("ListRoles", Action.LIST_ROLES, RoleActions::list);
        actions.add("TagRole", Action.TAG_ROLE, request -> update(request, RoleActions::tagged));
        actions.add("UntagRole", Action.UNTAG_ROLE, request -> update(request, RoleActions::untagged));
        actions.add("ListRoleTags", Action.LIST_ROLE_TAGS, RoleActions::listTags);
    }

    /** Returns the role that the parameter RoleName names. */
    static CompletableFuture<Role> find(IamRequest request) {
        String name = request.required("RoleName");
        return request.roles()
                .findByKey(Role.key(request.owner(), name))
                .thenApply(found -> request.authorized(found, Role::arn, "role/" + name, CAPABILITY));
    }

    private static void write(XmlWriter xml, Role role) {
        xml.text("Path", role.path())
                .text("RoleName", role.name())
                .text("RoleId", role.id())
                .text("Arn", role.arn().toString())
                .text("CreateDate", Instant.ofEpochMilli(role.createdMs()))
                .text("AssumeRolePolicyDocument", UriEncoding.encode(role.trustPolicy()))
                .text("Description", role.description())
                .text("MaxSessionDuration", role.maxSessionSeconds());
        if (!role.tags().isEmpty()) {
            xml.list("Tags", "member", role.tags().entrySet(), tag -> tag(xml, tag));
        }
    }

    private static void tag(XmlWriter xml, Map.Entry<String, String> tag) {
        xml.text("Key", tag.getKey()).text("Value", tag.getValue());
    }

    private static CompletableFuture<Response> updateTrust(IamRequest request) {
        return find(request)
                .thenCompose(role -> {
                    PolicyDocument trust = trustPolicy(request, "PolicyDocument");
                    return bind(request, trust)
                            .thenCompose(bindings -> request.roles()
                                    .update(
                                            role.id(),
                                            now -> now.withTrustPolicy(
                                                    trust.text(), bindings.keeping(now.trustBindings(), trust))));
                })
                .thenApply(x -> request.done());
    }

    private static CompletableFuture<PrincipalBindings> bind(IamRequest request, PolicyDocument trust) {
        return request.call().bind(trust.principalNames());
    }

    private static PolicyDocument trustPolicy(IamRequest request, String parameter) {
        S3Error.LIMIT_EXCEEDED.throwIf(
                request.required(parameter).length() > MAX_TRUST_POLICY, "The trust policy is too long.");
        return PolicyDocument.ofRole(request.required(parameter)).requireKnownKeys(S3Error.MALFORMED_POLICY_DOCUMENT);
    }

    static String description(IamRequest request, String otherwise) {
        String text = request.get("Description", otherwise);
        S3Error.VALIDATION_ERROR.throwIf(text.length() > MAX_DESCRIPTION, "Description is too long");
        return text;
    }

    private static int duration(IamRequest request, int otherwise) {
        return request.number("MaxSessionDuration", otherwise, MIN_SESSION_SECONDS, MAX_SESSION_SECONDS);
    }

    private static CompletableFuture<Response> create(IamRequest request) {
        Role role = new Role(
                request.ids().unique(),
                request.caller().tenant(),
                request.caller().identity().account(),
                request.path("Path", "/"),
                request.name("RoleName", MAX_NAME),
                request.nowMs(),
                request.required("AssumeRolePolicyDocument"),
                description(request, ""),
                duration(request, MIN_SESSION_SECONDS),
                IdentityPolicies.NONE,
                request.tags(MAX_TAGS),
                null,
                null);
        request.authorize(role.arn(), CAPABILITY);
        if (!role.tags().isEmpty()) {
            request.call().require(new Right.NotDeniedOnNew(Action.TAG_ROLE, role.arn()));
        }
        PolicyDocument trust = trustPolicy(request, "AssumeRolePolicyDocument");
        return request.roles()
                .list(role.owner(), Role::id)
                .thenCompose(roles -> {
                    User owner = request.caller().owner();
                    if (owner != null && owner.isAccount()) {
                        AccountRegistry.EntityLimit.ROLES.requireMore(owner, roles.size());
                    } else {
                        S3Error.LIMIT_EXCEEDED.throwIf(roles.size() >= MAX_OF_TENANT);
                    }
                    return bind(request, trust);
                })
                .thenCompose(bindings -> request.roles().create(role.withTrustPolicy(trust.text(), bindings)))
                .thenApply(created -> request.answer("Role", created, RoleActions::write));
    }

    private static CompletableFuture<Response> update(IamRequest request, BiFunction<IamRequest, Role, Role> edit) {
        return find(request)
                .thenCompose(role -> request.roles().update(role.id(), before -> edit.apply(request, before)))
                .thenApply(x -> request.done());
    }

    private static Role described(IamRequest request, Role role) {
        return role.withDescription(
                description(request, role.description()), duration(request, role.maxSessionSeconds()));
    }

    private static Role tagged(IamRequest request, Role role) {
        SortedMap<String, String> tags = new TreeMap<>(role.tags());
        tags.putAll(request.tags(MAX_TAGS));
        S3Error.LIMIT_EXCEEDED.throwIf(tags.size() > MAX_TAGS);
        return role.withTags(tags);
    }

    private static Role untagged(IamRequest request, Role role) {
        SortedMap<String, String> tags = new TreeMap<>(role.tags());
        tags.keySet().removeAll(request.list("TagKeys", ""));
        return role.withTags(tags);
    }

    private static CompletableFuture<Response> delete(IamRequest request) {
        return find(request)
                .thenCompose(role -> {
                    S3Error.DELETE_CONFLICT.throwUnless(role.policies().none(), "The role still has policies.");
                    return request.roles().remove(role);
                })
                .thenApply(x -> request.done());
    }

    private static CompletableFuture<Response> list(IamRequest request) {
        String prefix = request.get("PathPrefix", "/");
        request.authorize(Arn.ofIam(request.owner(), "role" + prefix), CAPABILITY);
        String after = request.get("Marker", "");
        List<Role> roles = new ArrayList<>(); // One more than a page tells that it is truncated.
        return request.roles()
                .list(
                        request.owner(),
                        role -> roles.size() <= IamRequest.PAGE
                                && role.key().compareTo(after) > 0
                                && role.path().startsWith(prefix)
                                && roles.add(
                                        role.withPolicies(IdentityPolicies.NONE).withTags(new TreeMap<>())))
                .thenApply(x -> request.answerPage("Roles", roles, Role::key, RoleActions::write));
    }

    private static CompletableFuture<Response> listTags(IamRequest request) {
        return find(request)
                .thenApply(role ->
                        request.answerPage("Tags", role.tags().entrySet(), Map.Entry::getKey, RoleActions::tag));
    }
}
