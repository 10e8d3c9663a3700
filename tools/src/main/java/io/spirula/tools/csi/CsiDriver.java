package io.spirula.tools.csi;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.config.ConfigException;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.EntityName;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The drivers of ceph-csi, with the rights that each needs. The Helm chart's StorageClasses have the same names. */
enum CsiDriver {
    RBD,
    CEPHFS;

    static final String RBD_POOL = "csi-rbd";
    static final String FILE_SYSTEM = "csi";
    static final String METADATA_POOL = "cephfs.csi.meta";
    static final String DATA_POOL = "cephfs.csi.data";

    /** The defaults of ceph-csi for its subvolume group, and for the namespace of its records in the metadata pool. */
    static final String GROUP = "csi";

    private static final String NAMESPACE = "csi";

    /**
     * The manager's commands that ceph-csi sends for a file system. Its guide grants "allow rw" instead, which would
     * include all other modules, and the creation of keys.
     */
    private static final List<String> VOLUME_COMMANDS = List.of(
            "fs clone cancel",
            "fs clone status",
            "fs quiesce",
            "fs subvolume create",
            "fs subvolume exist",
            "fs subvolume getpath",
            "fs subvolume info",
            "fs subvolume ls",
            "fs subvolume metadata get",
            "fs subvolume metadata ls",
            "fs subvolume metadata rm",
            "fs subvolume metadata set",
            "fs subvolume resize",
            "fs subvolume rm",
            "fs subvolume snapshot clone",
            "fs subvolume snapshot create",
            "fs subvolume snapshot getpath",
            "fs subvolume snapshot info",
            "fs subvolume snapshot ls",
            "fs subvolume snapshot metadata get",
            "fs subvolume snapshot metadata ls",
            "fs subvolume snapshot metadata rm",
            "fs subvolume snapshot metadata set",
            "fs subvolume snapshot protect",
            "fs subvolume snapshot rm",
            "fs subvolume snapshot unprotect");

    private Map<String, String> caps() {
        return switch (this) {
            case RBD ->
                Map.of(
                        "mon", "profile rbd",
                        "mgr", "profile rbd pool=" + RBD_POOL,
                        "osd", "profile rbd pool=" + RBD_POOL);
            case CEPHFS ->
                Map.of(
                        "mon",
                        "allow r fsname=" + FILE_SYSTEM,
                        "mgr",
                        VOLUME_COMMANDS.stream()
                                .map(command -> "allow command \"" + command + "\" with vol_name=" + FILE_SYSTEM)
                                .collect(Collectors.joining(", ", "allow command \"fs volume ls\", ", "")),
                        "mds",
                        "allow r fsname=%1$s path=/volumes, allow rws fsname=%1$s path=/volumes/%2$s"
                                .formatted(FILE_SYSTEM, GROUP),
                        "osd",
                        "allow rwx pool=%s namespace=%s, allow rw tag cephfs data=%s"
                                .formatted(METADATA_POOL, NAMESPACE, FILE_SYSTEM));
        };
    }

    /**
     * Returns the driver's user, whose name and key are in the variables such as CSI_RBD_USER_ID and CSI_RBD_USER_KEY.
     *
     * @throws ConfigException if they are missing or malformed
     */
    Keyring user(Map<String, String> environment) {
        String idVariable = "CSI_" + name() + "_USER_ID";
        String keyVariable = "CSI_" + name() + "_USER_KEY";
        String id = environment.getOrDefault(idVariable, "");
        // The user's key and caps are replaced, which must not happen to client.admin or to a daemon.
        String prefix = this == RBD ? "csi-rbd" : "csi-cephfs";
        if (!id.matches(prefix + "[a-z0-9-]{0,40}")) {
            throw new ConfigException(idVariable + " (a Secret's userID) must begin with " + prefix
                    + ", and have only a-z, 0-9 and hyphens");
        }
        try {
            CryptoKey key = CryptoKey.parse(environment.getOrDefault(keyVariable, ""));
            return Keyring.EMPTY.with(EntityName.client(id), new EntityAuth(key, new TreeMap<>(caps())));
        } catch (MalformedInput e) {
            throw new ConfigException(keyVariable + " (a Secret's userKey) must be a cephx key", e);
        }
    }
}
