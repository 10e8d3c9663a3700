package org.example.backup;

import io.spirula.rbd.Image;
import io.spirula.rbd.Rbd;
import io.spirula.rbd.SnapshotInfo;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps a copy of an image up to date, in another pool or cluster. Each backup is a snapshot of the copy, and transfers
 * only the changes since the one before. The source keeps the snapshot of the last backup.
 */
public record Backup(Rbd source, Rbd target, String image) {
    private static final String PREFIX = "backup-";
    private static final String SOURCE_ID = "backup.source";

    /** Makes a backup, and returns the number of bytes that it has copied. May be repeated after a failure. */
    public long run() {
        try (Image live = source.open(image);
                Image copy = openCopy(live.info().id())) {
            String previous = backups(copy).isEmpty() ? null : backups(copy).getLast();
            String next = PREFIX + (previous == null ? 1 : Long.parseLong(previous.substring(PREFIX.length())) + 1);
            // An interrupted run has copied a part of its snapshot, so this run must finish the same one.
            if (!backups(live).contains(next)) {
                live.createSnapshot(next);
            }
            long bytes = transfer(previous, next, copy);
            copy.createSnapshot(next);
            backups(live).stream().filter(name -> !name.equals(next)).forEach(live::removeSnapshot);
            return bytes;
        }
    }

    private Image openCopy(String sourceId) {
        if (!target.list().contains(image)) {
            target.create(image, 0, target.defaultOptions(), copy -> copy.setMetadata(SOURCE_ID, sourceId));
        }
        try (Image copy = target.openReadOnly(image)) {
            if (!sourceId.equals(copy.metadata().get(SOURCE_ID))) {
                throw new IllegalStateException("the target has another image with the name " + image);
            }
        }
        return target.open(image);
    }

    private long transfer(String previous, String next, Image copy) {
        AtomicLong bytes = new AtomicLong();
        try (Image snapshot = source.openSnapshot(image, next)) {
            copy.resize(snapshot.size(), true, done -> {});
            snapshot.diff(previous, extent -> {
                if (extent.hasData()) {
                    copy.write(extent.offset(), snapshot.read(extent.offset(), extent.length()));
                    bytes.addAndGet(extent.length());
                } else {
                    copy.discard(extent.offset(), extent.length());
                }
            });
        }
        return bytes.get();
    }

    private static List<String> backups(Image image) {
        return image.snapshots().stream()
                .map(SnapshotInfo::name)
                .filter(name -> name.matches(PREFIX + "[0-9]+"))
                .toList();
    }
}
