package io.spirula.tools.deploy;

import io.spirula.common.env.ClasspathResources;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The shell scripts that {@code spirula} runs as root on a host. Each is a resource of this package, such as
 * {@code start-osd.sh} for {@link #START_OSD}, whose first comment lists its arguments. Each script is idempotent, also
 * after an interruption: a file {@code done} in a daemon's directory marks a complete store, as with ceph-deploy.
 *
 * <p>All scripts are loaded at once, because an upgrade may replace this program's jar while it runs, and later reads
 * would then fail.
 */
enum HostScript {
    ADMIT_DOWNGRADE,
    CHECK_GATEWAY(Effect.READS),
    CHECK_OSD_DISKS(Effect.READS),
    CHECK_PACKAGE_FITS(Effect.READS),
    CLOSE_VOLUMES,
    COLLECT_FACTS(Effect.READS),
    CREATE_FIRST_MONITOR,
    DESCRIBE_INSTALLATION(Effect.READS),
    DESCRIBE_PACKAGE(Effect.READS),
    ENTER_MAINTENANCE,
    ERASE_OSD,
    EXIT_MAINTENANCE,
    EXTRACT_MONMAP,
    FIND_OSDS(Effect.READS),
    INJECT_MONMAP,
    INSTALL_PACKAGE,
    LIST_DISKS(Effect.READS),
    OPEN_VOLUME,
    PREPARE_OSD,
    PRINT_FSID(Effect.READS),
    PRINT_NAME(Effect.READS),
    PROBE_DPKG(Effect.READS),
    PROBE_ENABLED_GATEWAYS(Effect.READS),
    PROBE_GATEWAY(Effect.READS),
    PROBE_HOST(Effect.READS),
    PROBE_OSD(Effect.READS),
    PROBE_VOLUME(Effect.READS),
    PROBE_WRAPPING_KEY(Effect.READS),
    RELEASE_OSD,
    REMOVE_ADMIN_KEYRING,
    REMOVE_DAEMON,
    REMOVE_GATEWAY,
    RESTART_DAEMONS,
    RESUME_MONITOR,
    START_GATEWAY,
    START_MDS,
    START_MONITOR,
    START_OSD,
    STOP_OSD,
    WRITE_ADMIN_KEYRING,
    WRITE_CONF;

    /** Tells whether a script may run during a dry run. */
    private enum Effect {
        READS,
        CHANGES
    }

    private final Effect effect;
    private final String text;

    HostScript() {
        this(Effect.CHANGES);
    }

    HostScript(Effect effect) {
        this.effect = effect;
        text = ClasspathResources.text(
                        HostScript.class, name().toLowerCase(Locale.ROOT).replace('_', '-') + ".sh")
                .replace(". ./check-osd-disks.sh\n", ClasspathResources.text(HostScript.class, "check-osd-disks.sh"))
                .replace(". ./functions.sh\n", ClasspathResources.text(HostScript.class, "functions.sh"));
    }

    /**
     * Returns the script's text for {@link Host#run}, after a line that sets its positional parameters. The arguments
     * may have any character but NUL, and do not appear in the host's process list.
     */
    String with(String... arguments) {
        return Stream.of(arguments).map(HostScript::quoted).collect(Collectors.joining(" ", "set -- ", "\n")) + text;
    }

    /** Returns whether a result of {@link #with} changes nothing on its host. */
    static boolean isReadOnly(String script) {
        return Stream.of(values()).anyMatch(one -> one.effect == Effect.READS && script.endsWith("\n" + one.text));
    }

    private static String quoted(String argument) {
        return "'" + argument.replace("'", "'\\''") + "'";
    }
}
