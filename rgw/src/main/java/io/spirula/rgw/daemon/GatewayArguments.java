package io.spirula.rgw.daemon;

import static io.spirula.common.config.RgwConf.RGW_FRONTENDS;

import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.RgwConf;
import io.spirula.common.daemon.DaemonCommandLine;
import io.spirula.common.daemon.ShellSyntax;
import io.spirula.common.store.MountCheck;
import io.spirula.common.types.EntityType;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.store.file.FileStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The command line of {@code radosgw}: the configuration, and the flags that only this program has. */
record GatewayArguments(DaemonCommandLine options) {
    static final String STANDALONE = "--standalone";
    private static final String IF_EMPTY = "--if-empty";
    private static final String PROVISION = "--provision";
    private static final String PORT = "--port";
    private static final String ACCESS_KEY = "--access-key";
    private static final String SECRET_KEY = "--secret-key";

    static GatewayArguments parse(List<String> args) {
        try {
            return new GatewayArguments(DaemonCommandLine.parse(
                    args,
                    EntityType.CLIENT,
                    Set.of(STANDALONE, IF_EMPTY, PROVISION, PORT, ACCESS_KEY, SECRET_KEY),
                    System.getenv()));
        } catch (ConfigException e) {
            throw new ConfigException(e.getMessage() + " (see radosgw --help)", e);
        }
    }

    /** Returns the arguments of a gateway that has no flags, because another program hosts it. */
    static GatewayArguments of(Config config) {
        return new GatewayArguments(new DaemonCommandLine(config, false, Map.of()));
    }

    Config config() {
        return options.config();
    }

    /** Returns the directory of a standalone gateway, or null for a gateway on a cluster. */
    @Nullable
    String directory() {
        return options.values().get(STANDALONE);
    }

    /** Returns the configuration, in which {@code --provision} replaces rgw_provision_file. */
    Config withProvisionFile() {
        String file = options.values().get(PROVISION);
        if (file != null && file.isEmpty()) {
            throw new ConfigException(PROVISION + " needs a file");
        }
        return file == null ? config() : config().with(Map.of(RgwConf.RGW_PROVISION_FILE.name(), file));
    }

    /** Applies {@code --if-empty}. A directory without a store may be the mount point of a missing disk. */
    void checkIfEmpty() {
        String directory = directory();
        String choice = options.values().get(IF_EMPTY);
        if (choice != null && (directory == null || !Set.of("create", "fail").contains(choice))) {
            throw new ConfigException("--if-empty is 'create' or 'fail', and needs --standalone");
        }
        if (directory != null && !FileStore.exists(Path.of(directory))) {
            if ("fail".equals(choice)) {
                throw new ConfigException("the directory '" + directory + "' has no store: is its disk mounted?");
            }
            ShellSyntax.refuseIn(Path.of(directory));
            MountCheck.ofProcess().requireMounted(Path.of(directory));
        }
    }

    List<FrontendEndpoint> endpoints() {
        List<FrontendEndpoint> endpoints = FrontendEndpoint.parse(config().get(RGW_FRONTENDS));
        String port = options.values().get(PORT);
        return port == null
                ? endpoints
                : Stream.concat(
                                FrontendEndpoint.parse("port=" + port).stream(),
                                endpoints.stream().filter(endpoint -> endpoint.certificates() != null))
                        .toList();
    }

    /** Returns the first user's key, or null if none is given. A gateway on a cluster ignores the environment. */
    User.@Nullable AccessKey givenKey() {
        Map<String, String> values = options.values();
        User.AccessKey key =
                RootKey.of(values.get(ACCESS_KEY), values.get(SECRET_KEY), ACCESS_KEY + " and " + SECRET_KEY);
        return key == null && values.containsKey(STANDALONE) ? RootKey.in(System.getenv()) : key;
    }
}
