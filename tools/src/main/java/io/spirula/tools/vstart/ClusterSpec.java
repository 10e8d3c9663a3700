package io.spirula.tools.vstart;

import java.util.ArrayList;
import java.util.List;

/**
 * The parameters of a new cluster.
 *
 * @param auth {@code cephx} or {@code none}
 * @param isSecure whether daemons and clients encrypt their connections, which needs cephx
 * @param port the first monitor's port; the other monitors use the following ones
 * @param objectStore {@code rocks} or {@code memory}
 * @param gatewayPort the port of the S3 gateway; 0 for a cluster without one
 */
record ClusterSpec(
        int monitors,
        int osds,
        int metadataServers,
        String auth,
        boolean isSecure,
        int port,
        String objectStore,
        int gatewayPort) {
    /** The name of the S3 gateway's daemon. */
    static final String GATEWAY = "client.rgw";

    /** The name of the one process of a cluster that {@code vstart demo} has created. */
    static final String SERVER = "server";

    static String monitorName(int index) {
        return "mon." + (char) ('a' + index);
    }

    List<String> daemons() {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < monitors; i++) {
            names.add(monitorName(i));
        }
        for (int i = 0; i < osds; i++) {
            names.add("osd." + i);
        }
        for (int i = 0; i < metadataServers; i++) {
            names.add("mds." + (char) ('a' + i));
        }
        if (gatewayPort > 0) {
            names.add(GATEWAY);
        }
        return names;
    }
}
