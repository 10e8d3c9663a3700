package io.spirula.rgw.iam.action;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.iam.AccountRegistry;
import io.spirula.rgw.iam.IdentityPolicies;
import io.spirula.rgw.storage.User;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A user, a group or a role with its attached policies.
 *
 * @param kind User, Group or Role
 * @param attached the ARNs of the policies
 */
record PolicyHolder(String kind, String id, String path, String name, Set<String> attached) {
    private static final int USERS_PAGE = 32;

    /** Returns the text by which holders are sorted in a listing. */
    String key() {
        return kind + "/" + name;
    }

    /** Visits all users, groups and roles of the sender's account or tenant, of which few are in memory at a time. */
    static CompletableFuture<?> each(IamRequest request, Consumer<PolicyHolder> visitor) {
        return eachUser(request, visitor)
                .thenCompose(unused -> request.groups().list(request.owner(), group -> {
                    visitor.accept(new PolicyHolder(
                            "Group",
                            group.id(),
                            group.path(),
                            group.name(),
                            group.policies().attached()));
                    return group.id();
                }))
                .thenCompose(ignored -> request.roles().list(request.owner(), role -> {
                    visitor.accept(new PolicyHolder(
                            "Role",
                            role.id(),
                            role.path(),
                            role.name(),
                            role.policies().attached()));
                    return role.id();
                }));
    }

    private static CompletableFuture<?> eachUser(IamRequest request, Consumer<PolicyHolder> visitor) {
        String owner = request.owner();
        if (request.caller().identity().account() != null) {
            return request.users().members(owner, user -> {
                visitor.accept(of(user, user.displayName()));
                return IdentityPolicies.NONE.storedIn(user);
            });
        }
        return eachUserOfTenant(request, user -> visitor.accept(of(user, user.id())));
    }

    /** Visits the users of the sender's tenant that belong to no IAM account. */
    static CompletableFuture<?> eachUserOfTenant(IamRequest request, Consumer<User> visitor) {
        String owner = request.owner();
        String prefix = owner.isEmpty() ? "" : owner + "$";
        return AsyncLoop.follow(
                prefix,
                after -> request.users().list(after, USERS_PAGE).thenApply(page -> {
                    page.stream()
                            .filter(user ->
                                    user.account() == null && user.tenant().equals(owner))
                            .forEach(visitor);
                    return page.reversed().stream().findFirst().map(User::id).filter(id -> id.startsWith(prefix));
                }));
    }

    private static PolicyHolder of(User user, String name) {
        return new PolicyHolder(
                "User",
                user.id(),
                AccountRegistry.path(user),
                name,
                IdentityPolicies.of(user).attached());
    }
}
