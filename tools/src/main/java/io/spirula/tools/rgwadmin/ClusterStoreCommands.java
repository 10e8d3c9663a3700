package io.spirula.tools.rgwadmin;

import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.store.StoreFormat;
import io.spirula.rgw.store.rados.RadosStore;
import java.io.PrintStream;
import java.util.Map;
import java.util.function.Consumer;

/** The {@code radosgw-admin} commands for a store on a cluster as a whole. They work without its users and buckets. */
record ClusterStoreCommands(RadosStore store, AdminParameters parameters, PrintStream out) {
    static final Map<String, Consumer<ClusterStoreCommands>> ALL = Map.of(
            "upgrade status", ClusterStoreCommands::showFormat,
            "upgrade finalize", ClusterStoreCommands::finalizeUpgrade);

    /** Adds the answers for a standalone gateway. */
    static void addTo(Map<String, AdminSubcommand> commands) {
        ALL.keySet()
                .forEach(name -> commands.put(name, _ -> {
                    throw AdminCommandFailed.invalid("ERROR: only a gateway on a cluster needs '" + name + "'");
                }));
    }

    /** Prints the format. The program {@code spirula} parses the first two words. */
    private void showFormat() {
        if (store.wasEmpty()) {
            out.println("no gateway has used this cluster");
        } else if (store.format() == StoreFormat.newest()) {
            out.println("format " + store.format().release() + " (finalized)");
        } else {
            out.println(
                    "format " + store.format().release() + " (pending: 'radosgw-admin upgrade finalize' raises it to "
                            + StoreFormat.newest().release() + ")");
        }
    }

    private void finalizeUpgrade() {
        if (!store.wasEmpty()) {
            AdminInvocation.await(store.finalizeUpgrade());
        }
        showFormat();
    }
}
