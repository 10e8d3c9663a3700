package io.spirula.rgw.daemon;

import io.spirula.common.config.Config;
import io.spirula.common.config.RgwConf;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.rgw.admin.UserAdmin;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.provision.Declared;
import io.spirula.rgw.provision.DeclaredSecrets;
import io.spirula.rgw.provision.Provisioner;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.User;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a starting gateway its first user, and the users and buckets that its file or environment declares. */
final class GatewayProvisioning {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayProvisioning.class);

    private final Config config;
    private final boolean hasRoot;
    private final String provisionFile;
    private final List<Declared> declared;

    /**
     * Reads the declarations.
     *
     * @param hasRoot whether the gateway manages the first user as a root
     */
    GatewayProvisioning(GatewayArguments arguments, boolean hasRoot) {
        Config withFile = arguments.withProvisionFile();
        this.config = arguments.config();
        this.hasRoot = hasRoot;
        this.provisionFile = withFile.get(RgwConf.RGW_PROVISION_FILE);
        this.declared = StartupProvisioning.read(withFile, System.getenv(), hasRoot);
    }

    /** Fails if a new store would get a secret that is too weak for the addresses on which the gateway listens. */
    void requireSafeForNewStore(User.@Nullable AccessKey given, boolean isLoopbackOnly) {
        RootKey.requireSafe(given, isLoopbackOnly);
        new DeclaredSecrets(declared, isLoopbackOnly).requireSafe();
    }

    /** Stores the first user and the declarations. Returns that user's key, if the gateway manages it. */
    RootKeyStartup.Outcome apply(
            GatewayServer gateway, NettyReactor reactor, User.@Nullable AccessKey given, boolean isLoopbackOnly)
            throws InterruptedException {
        if (!gateway.site().membership().isMaster()) {
            if (!declared.isEmpty()) {
                LOG.warn("nothing is provisioned here, because users and buckets come from the master zone");
            }
            return RootKeyStartup.Outcome.NONE;
        }
        GatewayStorageLayer layer = gateway.objects();
        StoreCalls.await(new DeclaredSecrets(declared, isLoopbackOnly).requireSafeOrStored(layer.users()));
        var startup = new StartupProvisioning(
                layer.metadata(),
                layer.storage(),
                layer.keys(),
                layer.ids(),
                layer.background(),
                reactor,
                UserAdmin.UserDefaults.of(config),
                declared,
                provisionFile);
        User root = hasRoot || given != null
                ? new User(User.FIRST, "").withKeys(Stream.ofNullable(given).toList())
                : null;
        Duration timeout = StoreCalls.TIMEOUT.plusSeconds(declared.size());
        Provisioner planned = StoreCalls.await(StoreCalls.on(reactor, () -> startup.plan(root)), timeout);
        var first = new RootKeyStartup(
                new InitialAdminUser(layer.metadata(), layer.ids(), layer.background(), hasRoot),
                config.name().toString(),
                isLoopbackOnly);
        RootKeyStartup.Outcome key = root == null
                ? RootKeyStartup.Outcome.NONE
                : StoreCalls.await(StoreCalls.on(reactor, () -> first.apply(given)));
        StoreCalls.await(StoreCalls.on(reactor, () -> startup.commit(planned)), timeout);
        return key;
    }

    /** Reads the keys that have the root's rights now; nothing if another zone is the master. */
    static CompletableFuture<Optional<List<User.AccessKey>>> rootKeys(GatewayServer gateway) {
        if (!gateway.site().membership().isMaster()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return gateway.objects()
                .users()
                .find(User.FIRST)
                .thenApply(user -> Optional.of(Authorizer.isAdministrator(user) ? RootKey.usable(user) : List.of()));
    }
}
