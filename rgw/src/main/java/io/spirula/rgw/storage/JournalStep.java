package io.spirula.rgw.storage;

import io.spirula.rgw.journal.JournalEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The commit step that protects the index: it marks the version, and hands it to the packer or the journal's backlog. A
 * change that {@linkplain VersionChange#protects protects} a version waits for the journal.
 */
record JournalStep(String bucketId, IdGenerator ids, Duration garbageDelay, JournalBacklog backlog, PackAdmission packs)
        implements CommitStep {
    @Override
    public FollowUp prepare(VersionChange change) {
        VersionName name =
                new VersionName(change.key().compact(), change.version().name());
        name.mark(change.row(), ids);
        Instant start = ids.steadyNow();
        return () -> {
            ObjectVersion before = change.before();
            ObjectVersion after = change.after();
            boolean awaitsPack = after != null && after.isUnpacked();
            if (before != null && before.isUnpacked()) {
                packs.intake().removed(bucketId, before.storageClass());
            }
            if (after != null && awaitsPack) {
                packs.intake().add(bucketId, PackIntake.Unpacked.of(name, after));
            }
            BucketJournal.Update update = new BucketJournal.Update(name, garbageOf(change));
            if (change.protects()) {
                return backlog.flush(bucketId, List.of(update), start);
            }
            if (!awaitsPack || update.garbage() != null) {
                backlog.add(bucketId, update);
            }
            return CompletableFuture.allOf();
        };
    }

    private @Nullable JournalEntry garbageOf(VersionChange change) {
        return change.released().isEmpty() && change.after() != null
                ? null
                : new JournaledGarbage(change.released(), change.after() == null ? change.before() : null)
                        .toEntry(change.key().compact(), ids.steadyNow().plus(garbageDelay));
    }
}
