package io.spirula.tools.rgwadmin;

import io.spirula.tools.CommandFailed;
import java.util.function.Consumer;

/** The code of a command, by what must be opened for it. It throws a {@link CommandFailed} to fail. */
sealed interface AdminAction {
    /** Works on the users and buckets of a cluster or of a standalone gateway. */
    @FunctionalInterface
    non-sealed interface OnGateway extends AdminAction {
        void run(AdminInvocation session);
    }

    /** Works on a cluster's store, even if its users and buckets are lost. */
    record OnCluster(Consumer<ClusterStoreCommands> code) implements AdminAction {}

    /** Runs in the caller's process, and opens no store. */
    record OnBackup(Consumer<StandaloneBackupCommands> code) implements AdminAction {}
}
