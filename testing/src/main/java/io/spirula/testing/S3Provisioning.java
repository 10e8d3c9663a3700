package io.spirula.testing;

import io.spirula.common.config.ConfigException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.env.TextFile;
import io.spirula.rgw.admin.UserAdmin;
import io.spirula.rgw.admin.UserCaps;
import io.spirula.rgw.daemon.LocalSecrets;
import io.spirula.rgw.daemon.StartupProvisioning;
import io.spirula.rgw.iam.AccountRegistry;
import io.spirula.rgw.iam.IamEntityRegistry;
import io.spirula.rgw.iam.IdentityPolicies;
import io.spirula.rgw.iam.Role;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.DefaultOwnership;
import io.spirula.rgw.policy.PolicyDocument;
import io.spirula.rgw.provision.Declared;
import io.spirula.rgw.provision.ProvisionFile;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.Versioning;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Creates the users, roles and buckets with which an {@link EmbeddedGateway} starts. Used on its reactor.
 *
 * @param hasAccount whether all belong to an IAM account, so that policies work as at Amazon
 * @param file the declarations of a provisioning file, or null
 */
record S3Provisioning(
        GatewayStorageLayer gateway,
        boolean hasAccount,
        @Nullable List<Declared> file) {
    /** The first user, who owns the buckets. */
    static final String OWNER = "test";

    private static final String TRUST_IN_ALL_USERS = """
            {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": {"AWS": "*"},
            "Action": ["sts:AssumeRole", "sts:TagSession"]}]}""";

    private static final int MAX_SESSION_SECONDS = 43_200;

    CompletableFuture<?> owner(User.AccessKey key, Reactor reactor) {
        if (file != null) {
            return new StartupProvisioning(
                            gateway.metadata(),
                            gateway.storage(),
                            gateway.keys(),
                            gateway.ids(),
                            gateway.background(),
                            reactor,
                            UserAdmin.UserDefaults.NONE,
                            file,
                            "")
                    .applyWithRoot(key);
        }
        User owner = UserCaps.withAll(new User(OWNER, "Test").withKey(key));
        return hasAccount
                ? new AccountRegistry(gateway.metadata(), gateway.ids())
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
        return IamEntityRegistry.roles(gateway.settings())
                .create(new Role(
                        gateway.ids().unique(),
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
        String owner = hasAccount ? EmbeddedGateway.ACCOUNT : file == null ? OWNER : User.FIRST;
        Bucket draft = new Bucket("", name, "", owner, Instant.EPOCH, versioning, false, Bytes.EMPTY, Map.of());
        return DefaultOwnership.ofNewBuckets(gateway.settings())
                .thenCompose(ownership -> gateway.buckets().create(ownership.storedIn(draft)))
                .thenAccept(created -> {
                    if (created == null) {
                        throw new IllegalArgumentException("the provisioning file has a bucket " + name + " already");
                    }
                });
    }

    /** Returns the text of a resource. */
    static String resource(String path) {
        ClassLoader loader = Objects.requireNonNullElse(
                Thread.currentThread().getContextClassLoader(), ClassLoader.getSystemClassLoader());
        try (InputStream in = loader.getResourceAsStream(path.replaceFirst("^/", ""))) {
            if (in == null) {
                throw new IllegalArgumentException("the class path has no resource " + path);
            }
            return TextFile.read(path, in, ProvisionFile.BYTES_MAX);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Parses a provisioning file. A missing secret gets a value that is also a valid access key. */
    static List<Declared> parse(String source, String text) {
        LocalSecrets local = new LocalSecrets(System.getenv(), Path.of(""));
        try {
            return ProvisionFile.parse(source, text, (kind, name) -> {
                try {
                    return local.read(kind, name);
                } catch (ConfigException missing) {
                    return "value-of-" + name.replaceAll("[^\\w.-]", "-");
                }
            });
        } catch (ConfigException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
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
