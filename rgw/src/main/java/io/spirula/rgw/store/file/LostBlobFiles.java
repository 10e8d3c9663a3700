package io.spirula.rgw.store.file;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.DirectoryFsync;
import io.spirula.rgw.gateway.BlobRef;
import io.spirula.rgw.gateway.BucketIndexEntry;
import io.spirula.rgw.gateway.GarbageEntry;
import io.spirula.rgw.gateway.ObjectVersion;
import io.spirula.rgw.gateway.ObjectVersion.DataLayout;
import io.spirula.rgw.gateway.UploadedPart;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

/**
 * Finds the files below {@code blobs} that a rebuilt database no longer refers to, and moves them to
 * {@code blobs.lost}. They are not deleted, because they are the only copy of the lost objects' data.
 *
 * <p>The list of these files is stored in the rebuilt database's directory, so it takes effect together with that
 * database. A listed file is never needed again, because each upload uses a new blob id.
 */
final class LostBlobFiles {
    private static final String LIST = "lost-blobs";
    private static final String DESTINATION = "blobs.lost";

    /** The depth of the files below {@code blobs}: storage class, hash, piece. */
    private static final int DEPTH = 3;

    private static final int FILTER_BITS = 1 << 27;

    private final MetadataDatabase db;
    private final BooleanSupplier isCancelled;

    /** A Bloom filter of the blob ids in use. Beside a million blobs, it keeps one in 4,000 lost ones in place. */
    private final BitSet used = new BitSet(FILTER_BITS);

    /** Prepares the search in a complete copy, while the store refuses writes. */
    LostBlobFiles(MetadataDatabase copy, BooleanSupplier isCancelled) {
        db = copy;
        this.isCancelled = isCancelled;
    }

    /** Writes the list durably to {@code database}. */
    void list(Path directory, Path database) throws IOException {
        List<Bytes> next = new ArrayList<>(List.of(Bytes.wrap(new byte[] {1}))); // Lower keys belong to no table.
        while (!next.isEmpty()) {
            db.scan(next.removeFirst(), Bytes.wrap(new byte[] {-1}), (key, unused) -> {
                TableKeys table = TableKeys.of(key);
                next.add(table.end());
                addBlobs(table);
                return false;
            });
        }
        Path blobs = directory.resolve(FileStore.BLOBS);
        try (FileOutputStream file = new FileOutputStream(database.resolve(LIST).toFile());
                Writer list = new OutputStreamWriter(file, StandardCharsets.UTF_8)) {
            Files.walkFileTree(blobs, Set.of(FileVisitOption.FOLLOW_LINKS), DEPTH, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path piece, BasicFileAttributes attributes) throws IOException {
                    requireNotCancelled();
                    Path relative = blobs.relativize(piece);
                    String name = piece.getFileName().toString();
                    int dot = name.lastIndexOf('.');
                    if (relative.getNameCount() == DEPTH
                            && dot > 0
                            && !bits(name.substring(0, dot)).allMatch(used::get)) {
                        list.write(relative + "\n");
                    }
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path path, IOException e) {
                    return FileVisitResult.CONTINUE; // Garbage collection goes on, and lost+found may be unreadable.
                }
            });
            list.flush();
            file.getFD().sync();
        }
        DirectoryFsync.sync(database);
    }

    /** Deletes a list whose last line may be incomplete. */
    static void deleteList(Path database) throws IOException {
        Files.deleteIfExists(database.resolve(LIST));
    }

    private void addBlobs(TableKeys table) {
        for (TableSection section : List.of(TableSection.CURRENT, TableSection.VERSION)) {
            each(table, section, entry -> addBlobs(table, entry.row(), ObjectVersion.CODEC.fromBytes(entry.value())));
        }
        each(
                table,
                TableSection.PART,
                entry -> add(UploadedPart.CODEC.fromBytes(entry.value()).blob()));
        for (TableSection section : List.of(TableSection.GARBAGE, TableSection.DOUBTFUL)) {
            each(
                    table,
                    section,
                    entry -> GarbageEntry.CODEC.fromBytes(entry.value()).blobs().forEach(this::add));
        }
    }

    private void addBlobs(TableKeys table, Bytes row, ObjectVersion version) {
        BlobRef blob = version.content().blob();
        if (blob != null) {
            add(blob);
        } else if (version.content().place() == DataLayout.PARTS) {
            Bytes parts = db.find(table.entry(row, BucketIndexEntry.body(version.id())));
            if (parts != null) {
                UploadedPart.all(parts).forEach(part -> add(part.blob()));
            }
        }
    }

    private void add(BlobRef blob) {
        bits(blob.id()).forEach(used::set);
    }

    private static IntStream bits(String id) {
        CRC32 crc = new CRC32();
        crc.update(id.getBytes(StandardCharsets.UTF_8));
        return IntStream.of(id.hashCode(), (int) crc.getValue()).map(hash -> hash & FILTER_BITS - 1);
    }

    private void each(TableKeys table, TableSection section, Consumer<Table.Entry> visitor) {
        db.scan(table.sectionStart(section), table.sectionEnd(section), (key, value) -> {
            requireNotCancelled();
            visitor.accept(table.decode(key, value));
            return true;
        });
    }

    private void requireNotCancelled() {
        if (isCancelled.getAsBoolean()) {
            throw new StoreException("the rebuild is cancelled");
        }
    }

    /** Moves the files that the store's database lists, if any. After a failure, the next start tries again. */
    static void move(Path directory, DamageLog log) {
        Path list = MetadataDatabase.path(directory).resolve(LIST);
        if (!Files.exists(list)) {
            return;
        }
        Path destination = directory.resolve(DESTINATION);
        long moved = 0;
        try (BufferedReader names = Files.newBufferedReader(list)) {
            for (String name = names.readLine(); name != null; name = names.readLine()) {
                Path piece = directory.resolve(FileStore.BLOBS).resolve(name);
                Files.createDirectories(destination, FileStore.OWNER_ONLY);
                try {
                    Files.move(piece, destination.resolve(piece.getFileName()), StandardCopyOption.REPLACE_EXISTING);
                    moved++;
                } catch (NoSuchFileException e) {
                    // The file was moved before a crash, or its upload has failed.
                }
            }
            Files.delete(list);
        } catch (IOException e) {
            log.warn("cannot move the data files of lost objects to '" + destination + "': " + e);
        }
        if (moved > 0) {
            log.warn("moved " + moved + " data files of lost objects to '" + destination + "'");
        }
    }
}
