package io.spirula.tools.rgwadmin;

import io.spirula.common.env.Futures;
import io.spirula.common.kms.WrappingKey;
import io.spirula.common.types.Errno;
import io.spirula.rgw.admin.GatewayMetadataBackup;
import io.spirula.rgw.iam.SessionEpochs;
import io.spirula.rgw.storage.User;
import io.spirula.tools.CommandFailed;
import io.spirula.tools.monstore.ClusterBackupFile;
import java.io.IOException;
import java.nio.file.Path;

/** The {@code radosgw-admin} commands that restore users and buckets from a backup of the cluster. */
final class BackupCommands {
    static final String RESTORED_MASTER =
            "This zone was the master. The other zones keep their users and buckets, and cannot change them until you run 'zone promote' in one of them.";

    private BackupCommands() {}

    static void addTo(AdminCommands commands) {
        commands.add("user restore --uid=anna --infile=/tmp/c.backup", "Restore a user from a backup.")
                .runs(BackupCommands::restoreUser);
        commands.add("metadata restore --infile=/tmp/c.backup", "Restore the gateway's metadata from a backup.")
                .takes("--yes-i-really-mean-it")
                .runs(BackupCommands::restoreAll);
    }

    static GatewayMetadataBackup read(AdminInvocation session) {
        return read(session.required("infile"), WrappingKey.of(session.config(), session.environment()));
    }

    static GatewayMetadataBackup read(String file, WrappingKey wrapping) {
        try {
            return CommandFailed.found(
                    ClusterBackupFile.read(Path.of(file), wrapping).gateway(),
                    "ERROR: " + file + " has only the monitors' data");
        } catch (IOException e) {
            throw new CommandFailed(Errno.EIO, "ERROR: cannot read " + file + ": " + e);
        }
    }

    private static void restoreUser(AdminInvocation session) {
        session.required("uid");
        String id = session.parameters().user();
        GatewayMetadataBackup backup =
                Futures.await(read(session).decrypted(session.metadata().keyRing()));
        User user = new SessionEpochs(session.ids())
                .renewed(CommandFailed.found(backup.user(id), "ERROR: the backup has no user " + id));
        if (!Futures.await(session.metadata().users().replace(null, user))) {
            throw new CommandFailed(
                    Errno.EEXIST,
                    "ERROR: user " + id + " exists, or another user has one of its keys or its e-mail address");
        }
        session.out().println("restored user " + id);
    }

    private static void restoreAll(AdminInvocation session) {
        GatewayMetadataBackup backup = read(session);
        if (!session.site().membership().isMaster()) {
            throw CommandFailed.invalid("ERROR: the master zone decides on users and buckets: restore them there");
        }
        boolean isEmpty = Futures.await(session.metadata().users().list("", 1)).isEmpty()
                && Futures.await(session.metadata().buckets().list("", "", 1)).isEmpty();
        if (!isEmpty && !session.isForced()) {
            throw new CommandFailed(
                    Errno.EEXIST,
                    "ERROR: the gateway has users or buckets;"
                            + " --yes-i-really-mean-it adds those that have been removed since the backup");
        }
        if (!session.isForced()
                && Futures.await(backup.isOfAnotherZone(session.metadata().buckets()))) {
            throw CommandFailed.invalid("ERROR: the backup is of a zone whose objects this cluster does not have:"
                    + " join the realm as a new zone. With --yes-i-really-mean-it, this cluster acts as that zone");
        }
        session.out()
                .println("restored "
                        + Futures.await(backup.restore(session.metadata(), session.storage(), session.ids())));
        if (Futures.await(session.store().isRestoredMaster(session.membership()))) {
            session.out().println(RESTORED_MASTER);
        }
    }
}
