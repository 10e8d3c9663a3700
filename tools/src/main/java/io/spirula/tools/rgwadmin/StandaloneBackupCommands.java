package io.spirula.tools.rgwadmin;

import io.spirula.common.env.Futures;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.store.BackupRetention;
import io.spirula.common.types.Errno;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.daemon.SyncPause;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.file.FileStore;
import io.spirula.rgw.store.file.StoreBackups;
import io.spirula.tools.CommandFailed;
import io.spirula.tools.rgwadmin.AdminAction.OnBackup;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The {@code radosgw-admin} commands for the backups of a standalone gateway. */
final class StandaloneBackupCommands implements StoreBackups.Observer {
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

    static void addTo(AdminCommands commands) {
        commands.add(
                        "backup create --standalone=/srv/s3 --backup-dir=/mnt/s3",
                        "Add the present state to a backup, also while the gateway serves.")
                .takes("--keep-days --yes-i-really-mean-it")
                .runs(session -> of(session).create(session));
        commands.add(
                        "sync resume --standalone=/srv/s3",
                        "Let a restored gateway talk to its zones and replication targets.")
                .runs(StandaloneBackupCommands::resume);
        commands.add("backup list --backup-dir=/mnt/s3", "Show the times of the states in a backup.")
                .printsText()
                .runs(new OnBackup(StandaloneBackupCommands::list));
        commands.add("backup verify --backup-dir=/mnt/s3", "Read a whole backup, and check its checksums.")
                .takes("--fix")
                .printsText()
                .runs(new OnBackup(StandaloneBackupCommands::verify));
        commands.add(
                        "backup restore --standalone=/srv/s3 --backup-dir=/mnt/s3",
                        "Create a gateway's directory from a backup.")
                .takes("--state")
                .runs(new OnBackup(StandaloneBackupCommands::restore));
    }

    private static StandaloneBackupCommands of(AdminInvocation session) {
        return new StandaloneBackupCommands(session.parameters(), session.out(), session.err());
    }

    private Path directory(String option) {
        if (parameters.text(option).isEmpty()) {
            throw CommandFailed.invalid("ERROR: --" + option + " was not specified");
        }
        return Path.of(parameters.text(option));
    }

    private void create(AdminInvocation session) {
        if (!(session.storage().store() instanceof FileStore store)) {
            throw CommandFailed.invalid("ERROR: 'backup create' needs --standalone; ceph-monstore-tool backs up"
                    + " the users and buckets of a cluster");
        }
        long days = parameters.duration("keep-days", Duration.ofDays(1), 0);
        if (days > 9999) {
            throw CommandFailed.invalid("ERROR: --keep-days is a number from 0 to 9999");
        }
        BackupRetention retention = parameters.has("keep-days") ? new BackupRetention((int) days) : null;
        StoreBackups.Result result =
                store.backups().create(directory("backup-dir"), session.isForced(), retention, this);
        out.println("backed up " + result.describe() + "; copied " + NumberFormats.bytes(result.copiedBytes()));
        failIfDamaged(result, "files of the store are missing or damaged, and the backup has all others");
    }

    private static void resume(AdminInvocation session) {
        if (session.storage().store() instanceof FileStore store
                && store.backups().isSyncPaused()) {
            boolean wasMaster = Futures.await(session.store().markRestored());
            store.backups().resumeSync();
            if (wasMaster) {
                session.err().println(BackupCommands.RESTORED_MASTER);
            }
            session.out().println("the sync with other zones and the replication to targets are resumed");
        } else {
            session.out().println("nothing is paused");
        }
    }

    private void list() {
        StoreBackups.list(directory("backup-dir")).forEach(out::println);
    }

    private void verify() {
        StoreBackups.Result result = StoreBackups.verify(directory("backup-dir"), parameters.isOn("fix"), this);
        failIfDamaged(result, "files of the backup are missing or damaged; after --fix, the next backup copies them");
        out.println("intact backup with " + result.describe());
    }

    private void restore() {
        Path backup = directory("backup-dir");
        if (parameters.has("state") && parameters.text("state").isEmpty()) {
            throw CommandFailed.invalid("ERROR: --state needs a time that 'backup list' shows");
        }
        StoreBackups.Result result =
                StoreBackups.restore(backup, parameters.text("state"), directory("standalone"), this);
        out.println("restored " + result.describe());
        List<String> states = StoreBackups.list(backup);
        if (states.size() > 1) {
            out.println("the backup has " + states.size() + " states, back to " + states.getLast()
                    + ": 'backup list' shows them, and --state chooses one");
        }
        out.println(SyncPause.notice(directory("standalone")));
        failIfDamaged(result, "files of the backup are missing or damaged, and the store has all others");
    }

    private static void failIfDamaged(StoreBackups.Result result, String text) {
        if (result.damagedPieces() > 0) {
            throw new CommandFailed(Errno.EIO, "ERROR: " + result.damagedPieces() + " " + text);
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
