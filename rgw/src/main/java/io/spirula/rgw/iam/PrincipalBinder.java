package io.spirula.rgw.iam;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.gateway.User;
import io.spirula.rgw.gateway.UserRegistry;
import io.spirula.rgw.policy.PrincipalBindings;
import io.spirula.rgw.policy.PrincipalName;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Looks up the users and roles that a new ACL or policy names, for its {@link PrincipalBindings}. */
public record PrincipalBinder(UserRegistry users, IamEntityRegistry<Role> roles) {
    /** Binds each name to the user or role that has it now, and skips accounts and unused names. */
    public CompletableFuture<PrincipalBindings> bind(List<PrincipalName> names) {
        return AsyncLoop.map(names, this::bindOne).thenApply(PrincipalBindings::join);
    }

    private CompletableFuture<PrincipalBindings> bindOne(PrincipalName name) {
        return switch (name.kind()) {
            case USER_ID -> users.find(name.name()).thenApply(user -> ofUser(name, user));
            case MEMBER -> users.findMember(name.owner(), name.name()).thenApply(user -> ofUser(name, user));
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
}
