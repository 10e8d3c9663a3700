package io.spirula.rgw.iam.action;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Response;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.rgw.iam.IdentityPolicies;
import io.spirula.rgw.iam.ManagedPolicy;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.PolicyDocument;
import io.spirula.rgw.storage.User;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The operations on the policies of users, groups and roles. They are the same for all three. */
record PolicyActions(String kind, Function<IamRequest, CompletableFuture<EditablePolicies>> finder) {
    private static final int MAX_NAME = 128;

    /** The policies of one user, group or role, and a function that updates them. */
    private record EditablePolicies(
            IdentityPolicies policies,
            String owner,
            @Nullable String tenant,
            PolicyUpdater update) {}

    private interface PolicyUpdater {
        CompletableFuture<?> apply(UnaryOperator<IdentityPolicies> edit);
    }

    static void addTo(QueryOperations actions) {
        new PolicyActions("User", PolicyActions::user).add(actions);
        new PolicyActions("Group", PolicyActions::group).add(actions);
        new PolicyActions("Role", PolicyActions::role).add(actions);
    }

    private void add(QueryOperations actions) {
        add(actions, "Put" + kind + "Policy", this::put);
        add(actions, "Get" + kind + "Policy", this::get);
        add(actions, "List" + kind + "Policies", this::list);
        add(actions, "Delete" + kind + "Policy", this::delete);
        add(actions, "Attach" + kind + "Policy", this::attach);
        add(actions, "Detach" + kind + "Policy", this::detach);
        add(actions, "ListAttached" + kind + "Policies", this::listAttached);
    }

    private static void add(QueryOperations actions, String name, QueryOperations.ActionHandler handler) {
        actions.add(name, Action.named("iam:" + name), handler);
    }

    /** Finds a user by its name in the sender's account, or by its ID if the sender belongs to none. */
    private static CompletableFuture<EditablePolicies> user(IamRequest request) {
        String name = request.required("UserName");
        CompletableFuture<User> found = request.caller().identity().account() == null
                ? request.users().find(name).thenApply(user -> UserActions.authorized(request, user))
                : UserActions.find(request);
        return found.thenApply(user -> new EditablePolicies(
                IdentityPolicies.of(user),
                UserActions.arn(user).account(),
                user.account() == null ? user.tenant() : null,
                edit -> request.users()
                        .update(
                                user.id(),
                                before ->
                                        edit.apply(IdentityPolicies.of(before)).storedIn(before))));
    }

    private static CompletableFuture<EditablePolicies> group(IamRequest request) {
        return GroupActions.find(request)
                .thenApply(group -> new EditablePolicies(
                        group.policies(),
                        group.account(),
                        request.caller().policyTenant(),
                        edit -> request.groups()
                                .update(group.id(), before -> before.withPolicies(edit.apply(before.policies())))));
    }

    private static CompletableFuture<EditablePolicies> role(IamRequest request) {
        return RoleActions.find(request)
                .thenApply(role -> new EditablePolicies(
                        role.policies(),
                        role.owner(),
                        role.account() == null ? role.tenant() : null,
                        edit -> request.roles()
                                .update(role.id(), before -> before.withPolicies(edit.apply(before.policies())))));
    }

    private static S3Exception missing(String policy) {
        return S3Error.NO_SUCH_ENTITY.exception("There is no policy " + policy + ".");
    }

    private CompletableFuture<Response> put(IamRequest request) {
        String name = request.name("PolicyName", MAX_NAME);
        String document = request.required("PolicyDocument");
        return finder.apply(request)
                .thenCompose(holder -> {
                    if (kind.equals("Role")) {
                        PolicyDocument.ofRolePermissions(document, holder.tenant)
                                .requireKnownKeys(S3Error.MALFORMED_POLICY_DOCUMENT);
                    } else {
                        PolicyDocument.ofIdentity(document, holder.tenant)
                                .requireKnownKeys(S3Error.MALFORMED_POLICY_DOCUMENT);
                    }
                    return holder.update.apply(policies -> policies.with(name, document));
                })
                .thenApply(x -> request.done());
    }

    private CompletableFuture<Response> get(IamRequest request) {
        String name = request.required("PolicyName");
        return finder.apply(request).thenApply(holder -> {
            String document = holder.policies.inline().get(name);
            if (document == null) {
                throw missing(name);
            }
            return request.answer(xml -> xml.text(kind + "Name", request.required(kind + "Name"))
                    .text("PolicyName", name)
                    .text("PolicyDocument", UriEncoding.encode(document)));
        });
    }

    private CompletableFuture<Response> list(IamRequest request) {
        return finder.apply(request).thenApply(holder -> {
            List<String> names = List.copyOf(holder.policies.inline().keySet());
            return request.answerPage("PolicyNames", names, name -> name, (xml, name) -> xml.value(Bytes.of(name)));
        });
    }

    private CompletableFuture<Response> delete(IamRequest request) {
        String name = request.required("PolicyName");
        return change(request, policies -> {
            if (!policies.inline().containsKey(name)) {
                throw missing(name);
            }
            return policies.with(name, null);
        });
    }

    private CompletableFuture<Response> attach(IamRequest request) {
        String arn = IamRequest.policyArn(request.required("PolicyArn")).toString();
        return finder.apply(request)
                .thenCompose(holder -> request.managedPolicies()
                        .find(holder.owner, arn)
                        .thenCompose(policy -> {
                            if (policy == null) {
                                throw missing(arn);
                            }
                            return holder.update
                                    .apply(policies -> policies.withManaged(arn, true))
                                    .thenApply(unused -> request.done());
                        }));
    }

    private CompletableFuture<Response> detach(IamRequest request) {
        String arn = request.required("PolicyArn");
        return change(request, policies -> {
            if (!policies.attached().contains(arn)) {
                throw missing(arn);
            }
            return policies.withManaged(arn, false);
        });
    }

    private CompletableFuture<Response> change(IamRequest request, UnaryOperator<IdentityPolicies> edit) {
        return finder.apply(request)
                .thenCompose(holder -> holder.update.apply(edit))
                .thenApply(x -> request.done());
    }

    private CompletableFuture<Response> listAttached(IamRequest request) {
        return finder.apply(request).thenApply(holder -> {
            List<String> arns = List.copyOf(holder.policies.attached());
            return request.answerPage(
                    "AttachedPolicies",
                    arns,
                    arn -> arn,
                    (xml, arn) ->
                            xml.text("PolicyName", ManagedPolicy.name(arn)).text("PolicyArn", arn));
        });
    }
}
