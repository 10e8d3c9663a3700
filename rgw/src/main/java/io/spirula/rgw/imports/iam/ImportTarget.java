package io.spirula.rgw.imports.iam;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.iam.CustomerPolicy;
import io.spirula.rgw.iam.IamEntityRegistry;
import io.spirula.rgw.iam.IamGroup;
import io.spirula.rgw.iam.IdentityPolicies;
import io.spirula.rgw.storage.NamedDocumentStore;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserRegistry;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The names that are in use at the gateway before an import.
 *
 * @param users the users by their IDs
 * @param keyHolders the IDs of the users by their access keys
 * @param policies the default tenant's policies, without their documents, by their lookup keys
 * @param groups the IDs of the default tenant's groups by their lookup keys
 */
public record ImportTarget(
        SortedMap<String, User> users,
        Map<String, String> keyHolders,
        Map<String, CustomerPolicy> policies,
        Map<String, String> groups) {
    private static final int PAGE = 32;

    public static CompletableFuture<ImportTarget> read(UserRegistry userRegistry, NamedDocumentStore settings) {
        ImportTarget target = new ImportTarget(new TreeMap<>(), new HashMap<>(), new HashMap<>(), new HashMap<>());
        return AsyncLoop.follow(
                        "",
                        after -> userRegistry.list(after, PAGE).thenApply(page -> {
                            page.forEach(target::add);
                            return page.reversed().stream().findFirst().map(User::id);
                        }))
                .thenCompose(x -> IamEntityRegistry.policies(settings).list("", CustomerPolicy::summary))
                .thenAccept(all -> all.forEach(policy -> target.policies.put(policy.key(), policy)))
                .thenCompose(x ->
                        IamEntityRegistry.groups(settings).list("", group -> group.withPolicies(IdentityPolicies.NONE)))
                .thenAccept(all -> all.forEach((IamGroup group) -> target.groups.put(group.key(), group.id())))
                .thenApply(x -> target);
    }

    private void add(User user) {
        users.put(user.id(), IdentityPolicies.NONE.storedIn(user));
        user.keys().forEach(key -> keyHolders.put(key.accessKey(), user.id()));
    }
}
