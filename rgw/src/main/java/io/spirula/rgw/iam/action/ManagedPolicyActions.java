package io.spirula.rgw.iam.action;

import io.spirula.common.http.message.Response;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.rgw.iam.CustomerPolicy;
import io.spirula.rgw.iam.ManagedPolicy;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.xml.XmlWriter;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** The operations on the managed policies of an IAM account or a tenant, with the limits of AWS. */
public final class ManagedPolicyActions {
    private static final String CAPABILITY = "user-policy";
    private static final int MAX_NAME = 128;

    private ManagedPolicyActions() {}

    static void addTo(QueryOperations actions) {
        actions.add("CreatePolicy", Action.CREATE_POLICY, ManagedPolicyActions::create);
        actions.add("GetPolicy", Action.GET_POLICY, ManagedPolicyActions::get);
        actions.add("ListPolicies", Action.LIST_POLICIES, ManagedPolicyActions::list);
        actions.add("DeletePolicy", Action.DELETE_POLICY, ManagedPolicyActions::delete);
        actions.add("CreatePolicyVersion", Action.CREATE_POLICY_VERSION, ManagedPolicyActions::createVersion);
        actions.add("GetPolicyVersion", Action.GET_POLICY_VERSION, ManagedPolicyActions::getVersion);
        actions.add("ListPolicyVersions", Action.LIST_POLICY_VERSIONS, ManagedPolicyActions::listVersions);
        actions.add(
                "DeletePolicyVersion",
                Action.DELETE_POLICY_VERSION,
                request -> change(request, CustomerPolicy::withoutVersion));
        actions.add(
                "SetDefaultPolicyVersion",
                Action.SET_DEFAULT_POLICY_VERSION,
                request -> change(request, CustomerPolicy::withDefault));
        actions.add("ListEntitiesForPolicy", Action.LIST_ENTITIES_FOR_POLICY, ManagedPolicyActions::listEntities);
    }

    /** Returns a name if a new policy may have it, and fails otherwise. */
    public static String checkName(String name) {
        return IamRequest.checkedName("PolicyName", name, MAX_NAME);
    }

    /** Returns the policy that the parameter PolicyArn names. */
    private static CompletableFuture<CustomerPolicy> find(IamRequest request) {
        Arn arn = IamRequest.policyArn(request.required("PolicyArn"));
        request.authorize(arn, CAPABILITY);
        return request.managedPolicies()
                .find(request.owner(), arn.toString())
                .thenApply(
                        found -> S3Error.NO_SUCH_ENTITY.throwIfNull(found, "There is no policy %s.", arn.toString()));
    }

    private static CompletableFuture<CustomerPolicy> findOwn(IamRequest request) {
        S3Error.ACCESS_DENIED.throwIf(
                ManagedPolicy.find(request.required("PolicyArn")).isPresent(), "A built-in policy cannot be changed.");
        return find(request);
    }

    private static String document(IamRequest request) {
        String text = request.required("PolicyDocument");
        return CustomerPolicy.parse(text, request.caller().policyTenant())
                .requireKnownKeys(S3Error.MALFORMED_POLICY_DOCUMENT)
                .text();
    }

    /** Returns a function that tells how many users, groups and roles have a policy. */
    private static CompletableFuture<ToIntFunction<CustomerPolicy>> attachments(IamRequest request) {
        Map<String, Integer> counts = new HashMap<>();
        return PolicyHolder.each(
                        request, holder -> holder.attached().forEach(arn -> counts.merge(arn, 1, Integer::sum)))
                .thenApply(unused -> policy -> counts.getOrDefault(policy.arn().toString(), 0));
    }

    private static BiConsumer<XmlWriter, CustomerPolicy> writer(ToIntFunction<CustomerPolicy> attachments) {
        return (xml, policy) -> xml.text("PolicyName", policy.name())
                .text("PolicyId", policy.id())
                .text("Arn", policy.arn().toString())
                .text("Path", policy.path())
                .text("DefaultVersionId", policy.defaultVersionId())
                .text("AttachmentCount", attachments.applyAsInt(policy))
                .text("PermissionsBoundaryUsageCount", 0)
                .text("IsAttachable", true)
                .optional("Description", policy.description())
                .text("CreateDate", Instant.ofEpochMilli(policy.createdMs()))
                .text(
                        "UpdateDate",
                        Instant.ofEpochMilli(policy.versions().getFirst().createdMs()));
    }

    private static BiConsumer<XmlWriter, CustomerPolicy.Version> versionWriter(CustomerPolicy policy) {
        return (xml, version) -> xml.text("VersionId", version.id())
                .text("IsDefaultVersion", version.id().equals(policy.defaultVersionId()))
                .text("CreateDate", Instant.ofEpochMilli(version.createdMs()));
    }

    private static CompletableFuture<Response> create(IamRequest request) {
        CustomerPolicy empty = new CustomerPolicy(
                request.ids().unique(),
                request.owner(),
                request.path("Path", "/"),
                checkName(request.required("PolicyName")),
                RoleActions.description(request, ""),
                request.nowMs(),
                "",
                0,
                List.of());
        request.authorize(empty.arn(), CAPABILITY);
        S3Error.NOT_IMPLEMENTED.throwUnless(request.list("Tags", ".Key").isEmpty(), "Policies cannot have tags.");
        CustomerPolicy policy = empty.withVersion(document(request), empty.createdMs(), true);
        return request.policies()
                .list(request.owner(), CustomerPolicy::id)
                .thenCompose(all -> {
                    S3Error.LIMIT_EXCEEDED.throwIf(all.size() >= CustomerPolicy.MAX_OWNED);
                    return request.policies().create(policy);
                })
                .thenApply(created -> request.answer("Policy", created, writer(unused -> 0)));
    }

    private static CompletableFuture<Response> get(IamRequest request) {
        return find(request)
                .thenCompose(policy ->
                        attachments(request).thenApply(counts -> request.answer("Policy", policy, writer(counts))));
    }

    /** Returns whether a listing asks for permissions boundaries, of which the gateway has none. */
    private static boolean asksForBoundaries(IamRequest request) {
        return request.choice("PolicyUsageFilter", "PermissionsPolicy", "PermissionsBoundary")
                .equals("PermissionsBoundary");
    }

    private static CompletableFuture<Response> list(IamRequest request) {
        String prefix = request.get("PathPrefix", "/");
        request.authorize(Arn.ofIam(request.owner(), "policy" + prefix), CAPABILITY);
        String scope = request.choice("Scope", "All", "AWS", "Local");
        boolean onlyAttached = request.flag("OnlyAttached");
        boolean none = asksForBoundaries(request);
        Stream<CustomerPolicy> builtIn = scope.equals("Local")
                ? Stream.empty()
                : Arrays.stream(ManagedPolicy.values()).map(ManagedPolicy::entity);
        return request.policies()
                .list(request.owner(), CustomerPolicy::summary)
                .thenCombine(attachments(request), (own, counts) -> {
                    List<CustomerPolicy> listed = Stream.concat(
                                    scope.equals("AWS") ? Stream.empty() : own.stream(), builtIn)
                            .filter(policy -> !none && policy.path().startsWith(prefix))
                            .filter(policy -> !onlyAttached || counts.applyAsInt(policy) > 0)
                            .sorted(Comparator.comparing(CustomerPolicy::key))
                            .toList();
                    return request.answerPage("Policies", listed, CustomerPolicy::key, writer(counts));
                });
    }

    private static CompletableFuture<Response> delete(IamRequest request) {
        return findOwn(request)
                .thenCompose(policy -> attachments(request).thenCompose(counts -> {
                    S3Error.DELETE_CONFLICT.throwIf(counts.applyAsInt(policy) > 0, "The policy is still attached.");
                    S3Error.DELETE_CONFLICT.throwIf(
                            policy.versions().size() > 1, "The policy still has other versions than the default one.");
                    return request.policies().remove(policy);
                }))
                .thenApply(unused -> request.done());
    }

    private static CompletableFuture<Response> createVersion(IamRequest request) {
        boolean asDefault = request.flag("SetAsDefault");
        return findOwn(request)
                .thenCompose(policy -> {
                    String document = document(request);
                    return request.policies()
                            .update(policy.id(), before -> before.withVersion(document, request.nowMs(), asDefault));
                })
                .thenApply(policy ->
                        request.answer("PolicyVersion", policy.versions().getFirst(), versionWriter(policy)));
    }

    private static CompletableFuture<Response> getVersion(IamRequest request) {
        return find(request)
                .thenApply(policy -> request.answer(
                        "PolicyVersion",
                        policy.version(request.required("VersionId")),
                        versionWriter(policy)
                                .andThen((xml, version) ->
                                        xml.text("Document", UriEncoding.encode(version.document())))));
    }

    private static CompletableFuture<Response> listVersions(IamRequest request) {
        return find(request)
                .thenApply(policy -> request.answerPage(
                        "Versions",
                        policy.versions(),
                        version -> Integer.toString(policy.versions().indexOf(version)),
                        versionWriter(policy)));
    }

    /** Applies an edit that takes the parameter VersionId. */
    private static CompletableFuture<Response> change(
            IamRequest request, BiFunction<CustomerPolicy, String, CustomerPolicy> edit) {
        return findOwn(request)
                .thenCompose(policy -> request.policies()
                        .update(policy.id(), before -> edit.apply(before, request.required("VersionId"))))
                .thenApply(unused -> request.done());
    }

    private static CompletableFuture<Response> listEntities(IamRequest request) {
        List<String> kinds = List.of("User", "Group", "Role");
        List<String> wanted = request.find("EntityFilter") == null
                ? kinds
                : List.of(request.choice("EntityFilter", kinds.toArray(String[]::new)));
        boolean none = asksForBoundaries(request);
        int max = request.pageSize();
        TreeMap<String, PolicyHolder> page = new TreeMap<>(); // One more than a page tells that it is truncated.
        return find(request)
                .thenCompose(policy -> PolicyHolder.each(request, holder -> {
                    if (!none
                            && wanted.contains(holder.kind())
                            && holder.attached().contains(policy.arn().toString())
                            && holder.path().startsWith(request.get("PathPrefix", "/"))
                            && holder.key().compareTo(request.get("Marker", "")) > 0) {
                        page.put(holder.key(), holder);
                    }
                    if (page.size() > max + 1) {
                        page.pollLastEntry();
                    }
                }))
                .thenApply(unused -> request.answer(xml -> {
                    xml.text("IsTruncated", page.size() > max);
                    if (page.size() > max) {
                        page.pollLastEntry();
                        xml.text("Marker", page.lastKey());
                    }
                    for (String kind : kinds) {
                        List<PolicyHolder> holders = page.values().stream()
                                .filter(holder -> holder.kind().equals(kind))
                                .toList();
                        xml.list(
                                "Policy" + kind + "s",
                                "member",
                                holders,
                                holder -> xml.text(kind + "Name", holder.name()).text(kind + "Id", holder.id()));
                    }
                }));
    }
}
