package io.spirula.it.bench;

import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosEnvironment;
import io.spirula.rgw.admin.UserAdmin;
import io.spirula.rgw.crypt.ConfiguredKmsKeys;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.daemon.AllowedNotificationEndpoints;
import io.spirula.rgw.daemon.GatewayServer;
import io.spirula.rgw.daemon.GatewaySettings;
import io.spirula.rgw.http.TlsCertificate;
import io.spirula.rgw.iam.AccountRegistry;
import io.spirula.rgw.iam.WebIdentitySettings;
import io.spirula.rgw.operation.DefaultOwnership;
import io.spirula.rgw.operation.GatewayApi;
import io.spirula.rgw.packer.PackSettings;
import io.spirula.rgw.s3.S3ServiceOptions;
import io.spirula.rgw.s3.TrustedProxyHeaders;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.MemoryStore;
import io.spirula.rgw.store.file.FileStore;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import io.spirula.rgw.sync.SyncLimits;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * A gateway with the users and settings that Ceph's s3-tests expect. The script {@code it/longrun/s3-tests} starts it.
 */
public final class S3TestsGateway {
    /** The keys for SSE-KMS that s3-tests uses. */
    private static final String KMS_KEYS = "testkey-1=" + "A".repeat(43) + "= testkey-2=" + "Q".repeat(43) + "=";

    private S3TestsGateway() {}

    /**
     * Prints the sections of the suite's configuration that describe the users, then a line with the port, and serves
     * until its input ends.
     *
     * <p>Arguments: the seconds of a day in lifecycle rules; a PEM file for TLS or an empty text; and {@code memory},
     * {@code directory} with a directory, or {@code rados} with a cluster's ceph.conf.
     */
    public static void main(String[] args) throws IOException {
        NettyReactor reactor = NettyReactor.start("rgw");
        PackSettings packs = PackSettings.DEFAULT;
        GatewaySettings settings = new GatewaySettings(
                List.of(),
                List.of(),
                Duration.ofSeconds(10),
                Duration.ofSeconds(10),
                new EncryptionSettings(false, ConfiguredKmsKeys.parse(KMS_KEYS)),
                Duration.ofSeconds(Long.parseLong(args[0])),
                new S3ServiceOptions(
                        true,
                        Duration.ofSeconds(1),
                        "admin",
                        UserAdmin.UserDefaults.NONE,
                        TrustedProxyHeaders.NONE,
                        GatewayApi.ALL,
                        List.of(),
                        null,
                        WebIdentitySettings.DEFAULT),
                SyncLimits.DEFAULT,
                true,
                AllowedNotificationEndpoints.ALL,
                true,
                true,
                ObjectStorage.MAX_PUT_BYTES,
                null,
                // Without a delay, the tests meet packed objects.
                new PackSettings(
                        packs.packBytes(), Duration.ZERO, packs.backlogBytes(), packs.eraseWithin(), packs.lease()));
        GatewayServer gateway =
                GatewayServer.open(reactor, store(reactor, args), settings).join();
        GatewayStorageLayer objects = gateway.objects();
        DefaultOwnership.UPLOADER
                .storeEverywhere(objects.buckets(), objects.settings())
                .join(); // The suite tests Ceph's ACLs.
        describe("s3 main", add(objects, user("main")));
        describe("s3 alt", add(objects, user("alt")));
        describe("s3 tenant", add(objects, user("testx$tenant")));
        describe("iam", add(objects, withCapabilities(user("iam"), "user-policy", "roles", "oidc-provider")));
        addAccount(objects, "iam root", "RGW11111111111111111");
        addAccount(objects, "iam alt root", "RGW22222222222222222");
        TlsCertificate certificate =
                args[1].isEmpty() ? null : TlsCertificate.read(new File(args[1]), new File(args[1]));
        System.out.println(
                "port = " + gateway.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), certificate));
        System.in.readAllBytes();
        System.exit(0);
    }

    private static GatewayStore store(NettyReactor reactor, String[] args) {
        RadosEnvironment environment = RadosEnvironment.on(reactor);
        return switch (args[2]) {
            case "memory" -> new MemoryStore();
            case "directory" -> FileStore.open(Path.of(args[3]), reactor, true);
            default -> {
                var client = Rados.builder().conf(Path.of(args[3])).environment(environment);
                yield RadosStore.open(client.connect(), environment, RadosStoreSettings.DEFAULT)
                        .join();
            }
        };
    }

    private static User user(String id) {
        String name = id.replace("$", "");
        return new User(id, name)
                .withEmail(name + "@example.com")
                .withKey(new User.AccessKey("KEY" + name, "secret-of-" + name, "", true));
    }

    private static User withCapabilities(User user, String... types) {
        User capable = user;
        for (String type : types) {
            capable = capable.withSetting(UserSettingNames.CAPABILITY + type, "*");
        }
        return capable;
    }

    private static User add(GatewayStorageLayer objects, User user) {
        if (!objects.users().replace(null, user).join()) {
            throw new IllegalStateException("the user " + user.id() + " exists");
        }
        return user;
    }

    /** Adds an account with its root user. The suite knows the user's keys, and the account's id and address. */
    private static void addAccount(GatewayStorageLayer objects, String section, String id) {
        User root = user(section.replace(" ", ""));
        User account = new AccountRegistry(objects.metadata(), objects.ids())
                .create(id, "", "account" + id, id.toLowerCase(Locale.ROOT) + "@example.com")
                .join();
        add(
                objects,
                AccountRegistry.withRoot(
                        AccountRegistry.member(root, id, "/", objects.clock().now()), true));
        describe(section, account.withKeys(root.keys()));
    }

    private static void describe(String section, User user) {
        User.AccessKey key = user.keys().getFirst();
        System.out.println(String.join(
                "\n",
                "[" + section + "]",
                "user_id = " + user.id(),
                "tenant = " + user.tenant(),
                "display_name = " + user.displayName(),
                "email = " + user.email(),
                "access_key = " + key.accessKey(),
                "secret_key = " + key.secretKey()));
    }
}
