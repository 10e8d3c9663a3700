package io.spirula.testing;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.admin.UserCaps;
import io.spirula.rgw.gateway.Bucket;
import io.spirula.rgw.gateway.GatewayStorageLayer;
import io.spirula.rgw.gateway.User;
import io.spirula.rgw.gateway.Versioning;
import io.spirula.rgw.iam.AccountRegistry;
import io.spirula.rgw.iam.IamEntityRegistry;
import io.spirula.rgw.iam.IdentityPolicies;
import io.spirula.rgw.iam.Role;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.policy.PolicyDocument;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Creates the users, roles and buckets with which an {@link EmbeddedGateway} starts. Used on its reactor.
 *
 * @param hasAccount whether all belong to an IAM account, so that policies work as at Amazon
 */
record S3Provisioning(GatewayStorageLayer gateway, boolean hasAccount) {
    /** The first user, who owns the buckets. */
    static final String OWNER = "test";

    private static final String TRUST_IN_ALL_USERS = """
            {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": {"AWS": "*"},
            "Action": ["sts:AssumeRole", "sts:TagSession"]}]}""";

    private static final int MAX_SESSION_SECONDS = 43_200;

    CompletableFuture<?> owner(User.AccessKey key) {
        User owner = UserCaps.withAll(new User(OWNER, "Test").withKey(key));
        return hasAccount
                ? new AccountRegistry(gateway)
                        .create(EmbeddedGateway.ACCOUNT, "", "", "")
                        .thenCompose(account -> store(AccountRegistry.withRoot(member(owner), true)))
                : store(owner);
    }

    CompletableFuture<?> user(String name, User.AccessKey key, IdentityPolicies policies) {
        return store(policies.storedIn(member(new User(name, name).withKey(key))));
    }

    private User member(User user) {
        return AccountRegistry.member(
                user, EmbeddedGateway.ACCOUNT, "/", gateway.clock().now());
    }

    private CompletableFuture<?> store(User user) {
        return gateway.users().replace(null, user).thenAccept(isNew -> {
            if (!isNew) {
                throw new IllegalArgumentException("the user " + user.id() + " has the name or the key of another one");
            }
        });
    }

    CompletableFuture<?> role(String name, IdentityPolicies policies) {
        return IamEntityRegistry.roles(gateway)
                .create(new Role(
                        gateway.uniqueName(),
                        "",
                        EmbeddedGateway.ACCOUNT,
                        "/",
                        name,
                        gateway.clock().now().toEpochMilli(),
                        TRUST_IN_ALL_USERS,
                        "",
                        MAX_SESSION_SECONDS,
                        policies,
                        new TreeMap<>(),
                        null,
                        null));
    }

    CompletableFuture<?> bucket(String name, Versioning versioning) {
        return gateway.buckets()
                .create(new Bucket(
                        "",
                        name,
                        "",
                        hasAccount ? EmbeddedGateway.ACCOUNT : OWNER,
                        Instant.EPOCH,
                        versioning,
                        false,
                        Bytes.EMPTY,
                        Map.of()));
    }

    /** Parses an identity policy. An empty text stands for none. */
    static IdentityPolicies policies(String document) {
        if (document.isEmpty()) {
            return IdentityPolicies.NONE;
        }
        try {
            PolicyDocument.ofIdentity(document, null).requireKnownKeys(S3Error.MALFORMED_POLICY_DOCUMENT);
            return IdentityPolicies.NONE.with("initial", document);
        } catch (S3Exception e) {
            throw new IllegalArgumentException("the policy is invalid: " + e.getMessage());
        }
    }
}
