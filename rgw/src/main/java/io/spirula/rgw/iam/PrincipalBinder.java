package io.spirula.rgw.iam;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.policy.PrincipalBindings;
import io.spirula.rgw.policy.PrincipalName;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserRegistry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Looks up the users and roles that a new ACL or policy names, for its {@link PrincipalBindings}. */
public record PrincipalBinder(UserRegistry users, IamEntityRegistry<Role> roles) {
    /**
     * Binds each name to the user or role that has it now, and skips accounts and unused names. Fails with
     * MalformedPolicy for a user's name in the place of a tenant's, with which a Deny would not stop that user.
     *
     * @param home the IAM account or the tenant of the policy's author, whose users are meant first
     */
    public CompletableFuture<PrincipalBindings> bind(List<PrincipalName> names, String home) {
        return AsyncLoop.map(names, name -> bindOne(name, home)).thenApply(PrincipalBindings::join);
    }

    private CompletableFuture<PrincipalBindings> bindOne(PrincipalName name, String home) {
        return switch (name.kind()) {
            case USER_ID -> users.find(name.name()).thenApply(user -> ofUser(name, user));
            case MEMBER -> users.findMember(name.owner(), name.name()).thenApply(user -> ofUser(name, user));
            case BARE ->
                requireNoUser(name.name(), home)
                        .thenCompose(none -> home.isEmpty()
                                ? CompletableFuture.completedFuture(none)
                                : requireNoUser(name.name(), ""));
            case ROLE ->
                roles.findByKey(Role.key(name.owner(), name.name()))
                        .thenApply(
                                role -> role == null ? PrincipalBindings.NONE : PrincipalBindings.of(name, role.id()));
        };
    }

    private static PrincipalBindings ofUser(PrincipalName name, @Nullable User user) {
        return user == null || user.isAccount()
                ? PrincipalBindings.NONE
                : PrincipalBindings.of(name, user.incarnation());
    }

    private CompletableFuture<PrincipalBindings> requireNoUser(String name, String home) {
        CompletableFuture<@Nullable User> found = Arn.isAccountId(home)
                ? users.findMember(home, name)
                : users.find(home.isEmpty() ? name : home + "$" + name);
        return found.thenApply(user -> {
            if (user != null && !user.isAccount()) {
                throw S3Error.MALFORMED_POLICY.exception("The principal " + name + " would name a tenant, and not the"
                        + " user. Write arn:aws:iam::" + home + ":user/" + name + ", or arn:aws:iam::" + name
                        + ":root for the tenant.");
            }
            return PrincipalBindings.NONE;
        });
    }
}
