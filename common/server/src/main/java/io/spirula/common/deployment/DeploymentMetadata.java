package io.spirula.common.deployment;

/** The keys of a daemon's metadata that say how it was started, so that advice can name the exact command. */
public final class DeploymentMetadata {
    /** The kind of installation: {@link #SERVER}, {@link #SYSTEMD}, {@link #VSTART} or {@link #OTHER}. */
    public static final String KIND = "deployment";

    public static final String SERVER = "server";
    public static final String SYSTEMD = "systemd";
    public static final String VSTART = "vstart";
    public static final String OTHER = "other";

    /** The systemd unit of the process, without {@code .service}. A server may have one, too. */
    public static final String UNIT = "deployment_unit";

    /** The directory of the cluster, if {@code vstart} has started the process. It may also start a server. */
    public static final String VSTART_DIR = "deployment_dir";

    /** The variable in which {@code vstart} passes {@link #VSTART_DIR} to the processes that it starts. */
    public static final String VSTART_DIR_VARIABLE = "SPIRULA_VSTART_DIR";

    /** The directory with the programs of the daemon's distribution. */
    public static final String BIN = "deployment_bin";

    /** The directories of a server's disks, separated by commas. */
    public static final String DISKS = "deployment_disks";

    /** The value {@code true}, if a server's only directory is a home, as after {@code spirula bootstrap}. */
    public static final String HAS_HOME = "deployment_home";

    /** The value {@code true}, if a server finds the others through {@code --peers}. */
    public static final String HAS_PEERS = "deployment_peers";

    /** The machine on which such a server runs, perhaps beside others, if it knows. */
    public static final String NODE = "deployment_node";

    private DeploymentMetadata() {}
}
