package io.spirula.tools.rgwadmin;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.kms.WrappingKey;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.GatewayMetadataBackup;
import io.spirula.rgw.store.copy.RadosMetadataCopy;
import io.spirula.rgw.store.format.FormatRecord;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.tools.CommandFailed;
import io.spirula.tools.rgwadmin.AdminAction.OnCluster;
import java.io.PrintStream;
import java.util.Optional;
import java.util.function.Supplier;

/** The {@code radosgw-admin} commands for a store on a cluster as a whole. They work without its users and buckets. */
record ClusterStoreCommands(
        Supplier<WrappingKey> wrapping,
        RadosStore store,
        Runnable openGateway,
        AdminParameters parameters,
        PrintStream out) {
    static void addTo(AdminCommands commands) {
        commands.add("upgrade status", "Show the store's format.")
                .printsText()
                .runs(new OnCluster(ClusterStoreCommands::showFormat));
        commands.add("upgrade finalize", "Raise the store's format now, as the start of a gateway would.")
                .runs(new OnCluster(ClusterStoreCommands::finalizeUpgrade));
        commands.add("metadata recover", "Rebuild lost users, buckets and settings from their copy in the data pool.")
                .takes("--infile --yes-i-really-mean-it")
                .runs(new OnCluster(ClusterStoreCommands::recover));
        commands.add(
                        "metadata discard-copy --yes-i-really-mean-it",
                        "Remove the copy of the metadata from the data pool.")
                .runs(new OnCluster(ClusterStoreCommands::discardCopy));
    }

    private void showFormat() {
        if (store.wasEmpty()) {
            out.println("no gateway has used this cluster");
        } else if (store.isUpgradePending()) {
            out.println("format of an earlier release (pending: a gateway raises it to " + FormatRecord.CURRENT
                    + " once no older gateway runs)");
        } else {
            out.println("format " + FormatRecord.CURRENT + " (finalized)");
        }
    }

    private void finalizeUpgrade() {
        // An interrupted upgrade is no longer pending, and the gateway completes it.
        if (!store.wasEmpty()) {
            openGateway.run();
        }
        showFormat();
    }

    private void recover() {
        Futures.await(store.requireNoOldGateway());
        Optional<Bytes> key = Optional.ofNullable(parameters.get("infile")).stream()
                .flatMap(file -> BackupCommands.read(file, wrapping.get()).entries().stream())
                .filter(entry -> RadosMetadataCopy.isKey(entry.row(), entry.cell()))
                .map(GatewayMetadataBackup.Entry::value)
                .findFirst();
        if (Futures.await(store.metadataCopy().recover(key, isForced()))) {
            openGateway.run();
            out.println("recovered the users, buckets and settings; if a pool was deleted, restart the gateways");
        } else {
            out.println("the users, buckets and settings are intact");
        }
    }

    private void discardCopy() {
        if (!isForced()) {
            throw CommandFailed.invalid("ERROR: if the metadata pool is lost, this removes the last copy of the users,"
                    + " the buckets and the key ring (requires --yes-i-really-mean-it)");
        }
        Futures.await(store.metadataCopy().discard());
    }

    private boolean isForced() {
        return parameters.isOn("yes-i-really-mean-it");
    }
}
