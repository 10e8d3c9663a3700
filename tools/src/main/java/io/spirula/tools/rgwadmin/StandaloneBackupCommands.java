package io.spirula.tools.rgwadmin;

import io.spirula.common.format.NumberFormats;
import io.spirula.common.types.Errno;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.file.FileStore;
import io.spirula.rgw.store.file.StoreBackups;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/** The {@code radosgw-admin} commands for the backups of a standalone gateway. */
final class StandaloneBackupCommands implements StoreBackups.Observer {
    /** The commands that run in the caller's process, and open no store. */
    static final Map<String, Consumer<StandaloneBackupCommands>> WITHOUT_STORE = Map.of(
            "backup verify", StandaloneBackupCommands::verify, "backup restore", StandaloneBackupCommands::restore);

    private static final Duration PROGRESS_PERIOD = Duration.ofSeconds(5);

    private final AdminParameters parameters;
    private final PrintStream out;
    private final PrintStream err;
    private long shownNanos = System.nanoTime();

    StandaloneBackupCommands(AdminParameters parameters, PrintStream out, PrintStream err) {
        this.parameters = parameters;
        this.out = out;
        this.err = err;
    }

    static void addTo(Map<String, AdminSubcommand> commands) {
        commands.put("backup create", session -> of(session).create(session));
        WITHOUT_STORE.forEach((name, command) -> commands.put(name, session -> command.accept(of(session))));
    }

    private static StandaloneBackupCommands of(AdminInvocation session) {
        return new StandaloneBackupCommands(session.parameters(), session.out(), session.err());
    }

    private Path directory(String option) {
        if (parameters.text(option).isEmpty()) {
            throw AdminCommandFailed.invalid("ERROR: --" + option + " was not specified");
        }
        return Path.of(parameters.text(option));
    }

    private void create(AdminInvocation session) {
        if (!(session.gateway().store() instanceof FileStore store)) {
            throw AdminCommandFailed.invalid("ERROR: 'backup create' needs --standalone; ceph-monstore-tool backs up"
                    + " the users and buckets of a cluster");
        }
        StoreBackups.Result result = store.backups().create(directory("backup-dir"), session.isForced(), this);
        out.println("backed up " + result.describe() + "; copied " + NumberFormats.bytes(result.copiedBytes()));
        failIfDamaged(result, "files of the store are missing or damaged, and the backup has all others");
    }

    private void verify() {
        StoreBackups.Result result = StoreBackups.verify(directory("backup-dir"), parameters.isOn("fix"), this);
        failIfDamaged(result, "files of the backup are missing or damaged; after --fix, the next backup copies them");
        out.println("intact backup with " + result.describe());
    }

    private void restore() {
        StoreBackups.Result result = StoreBackups.restore(directory("backup-dir"), directory("standalone"), this);
        out.println("restored " + result.describe());
        failIfDamaged(result, "files of the backup are missing or damaged, and the store has all others");
    }

    private static void failIfDamaged(StoreBackups.Result result, String text) {
        if (result.damagedPieces() > 0) {
            throw new AdminCommandFailed(Errno.EIO, "ERROR: " + result.damagedPieces() + " " + text);
        }
    }

    @Override
    public void progress(long doneBytes, long totalBytes) {
        if (System.nanoTime() - shownNanos >= PROGRESS_PERIOD.toNanos()) {
            shownNanos = System.nanoTime();
            err.println(NumberFormats.bytes(doneBytes) + " of " + NumberFormats.bytes(totalBytes));
            if (err.checkError()) { // Inside a gateway, this is how a command learns that its caller has ended.
                throw new StoreException("the caller has ended");
            }
        }
    }

    @Override
    public void damaged(String line) {
        out.println(line);
    }
}
