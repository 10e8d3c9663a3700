package io.spirula.tools.launch;

import io.spirula.common.config.ArgumentReader;
import io.spirula.common.config.CommonOptions;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.Option;
import io.spirula.common.config.OptionTable;
import io.spirula.common.types.EntityType;
import io.spirula.tools.cli.HelpHandler;
import io.spirula.tools.cli.ProgramVersion;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;

/**
 * Handles the options that print information instead of starting the daemon: {@code --version}, {@code --help},
 * {@code --show-config}, {@code --show-config-value}.
 */
record HelpAndVersionOptions(EntityType type, PrintStream out, PrintStream err) {
    private static final String COMMON_USAGE = """
              --conf/-c FILE    read this configuration file
              --id/-i ID        the daemon's id
              --name/-n TYPE.ID the daemon's name
              --cluster NAME    the cluster's name (default: ceph)
              --version/-v      print the version and quit
              --show-config-value OPTION
                                print an option's value and quit

              -d                log to standard error
              -f                stay in the foreground, as always

              --OPTION VALUE    set any option of the configuration, as --debug-ms 1
            """;
    private static final String MON_USAGE = """
            usage: ceph-mon -i ID [options]
              --mkfs            make the monitor's store
              --monmap FILE     with --mkfs: the monitors' map
              --fsid UUID       with --mkfs: the cluster's id
              --keyring FILE    with --mkfs: the cluster's first keys
              --mon-data DIR    where the store is
            """;
    private static final String OSD_USAGE = """
            usage: ceph-osd -i ID [options]
              --mkfs            make the OSD's store
              --mkkey           with --mkfs: make the OSD's key, in its keyring
              --osd-uuid UUID   with --mkfs: the OSD's own id
              --fsck            check the store of an OSD that does not run
              --osd-data DIR    where the store is
              --keyring FILE    the OSD's key
            """;

    private static final String MDS_USAGE = """
            usage: ceph-mds -i NAME [options]
              --keyring FILE    the metadata server's key
            """;

    private static final String RGW_USAGE = """
            usage: radosgw -i ID [options]          serve S3 from a cluster
                   radosgw --standalone DIR         serve S3 from a directory, without a cluster
              --port PORT       listen on this port, on all addresses (default: 7480);
                                replaces the ports without TLS of --rgw-frontends
              --rgw-frontends "port=7480 ssl_port=7443 ssl_certificate=FILE [ssl_private_key=FILE]"
                                listen on several addresses, also with TLS
              --access-key KEY --secret-key KEY
                                with --standalone: the root user's keys (default: RGW_ACCESS_KEY and
                                RGW_SECRET_KEY of the environment, or random ones, which a terminal shows)
              --rgw-console-port PORT
                                serve the web console on this port, such as 9001 (default: none)
              --provision FILE  create the users, policies and buckets of a YAML file at the start
              --if-empty create|fail
                                with --standalone: what to do if DIR has no store (default: create)
            """;

    /**
     * Prints the requested information and returns the exit code. Returns -1 if there is no such option and the daemon
     * must start.
     */
    int answer(List<String> arguments, Map<String, String> environment) {
        if (HelpHandler.answerFromUsage(this::usage, arguments, out)) {
            return 0;
        }
        int end = arguments.indexOf("--");
        List<String> options = end < 0 ? arguments : arguments.subList(0, end);
        if (options.contains("-v")) {
            out.println(ProgramVersion.cephLine());
            return 0;
        }

        if (options.stream().noneMatch(word -> word.replace('_', '-').startsWith("--show-config"))) {
            return -1;
        }
        try {
            return show(CommonOptions.parse(arguments, type, CommonOptions.ProgramKind.DAEMON, environment));
        } catch (ConfigException e) {
            err.println(e.getMessage());
            return 1;
        }
    }

    private String usage() {
        String usage = switch (type) {
            case MON -> MON_USAGE;
            case OSD -> OSD_USAGE;
            case MDS -> MDS_USAGE;
            default -> RGW_USAGE;
        };
        return usage + "\n" + COMMON_USAGE;
    }

    private int show(CommonOptions options) {
        Config config = options.config();
        ArgumentReader words = new ArgumentReader(options.rest());
        while (words.hasNext()) {
            words.next();
            switch (words.name().replace('_', '-')) {
                case "--show-config" -> {
                    out.println("name = " + config.name());
                    out.println("cluster = " + config.cluster());
                    OptionTable.sorted().forEach(o -> out.println(o.name() + " = " + config.value(o)));
                    return 0;
                }
                case "--show-config-value" -> {
                    return show(config, words.value());
                }
                default -> {} // The option belongs to the daemon, or is unknown.
            }
        }
        return -1;
    }

    private int show(Config config, String name) {
        Option option = OptionTable.find(name);
        if (option == null) {
            err.println("failed to get config option '" + name + "': option not found");
            return 1;
        }
        out.println(config.value(option));
        return 0;
    }
}
