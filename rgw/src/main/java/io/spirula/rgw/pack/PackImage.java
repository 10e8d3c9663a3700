package io.spirula.rgw.pack;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.StoreException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * The data of a pack: its directory, a frame for each body, and the directory again. So damage in one range costs only
 * the bodies there. The directory is a list of entries, compressed with DEFLATE and followed by a CRC32C.
 *
 * @param entries the entries with their offsets
 * @param directoryBytes the size of one copy of the directory
 */
record PackImage(List<PackEntry> entries, int directoryBytes, Bytes data) {
    private static final int BUFFER_BYTES = 16 << 10;

    /** Lays out a pack. The two lists have the same order. */
    static PackImage of(List<PackEntry> entries, List<Bytes> bodies) {
        Bytes directory = compress(new Encoder()
                .struct(1, 1, out -> out.list(entries, PackEntry::encode))
                .toBytes());
        int frames =
                entries.stream().mapToInt(entry -> entry.slot().frameBytes()).sum();
        Encoder out = new Encoder(2 * directory.size() + frames).raw(directory);
        for (int i = 0; i < entries.size(); i++) {
            entries.get(i).slot().writeFrame(bodies.get(i), out);
        }
        return new PackImage(
                withOffsets(entries, directory.size()),
                directory.size(),
                out.raw(directory).toBytes());
    }

    /**
     * Returns the entries in one copy of a directory.
     *
     * @throws StoreException.Damaged if the copy is damaged
     */
    static List<PackEntry> entriesIn(BlobAddress pack, Bytes directory) {
        Decoder stored = new Decoder(directory);
        Bytes compressed = stored.raw(Math.max(0, directory.size() - Integer.BYTES));
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(compressed.toReadOnlyArray()))) {
            if (stored.i32() != compressed.crc32c(-1)) {
                throw new MalformedInput("its checksum is wrong");
            }
            Bytes plain = Bytes.wrap(in.readNBytes(BlobStore.PIECE_BYTES));
            return withOffsets(
                    new Decoder(plain).struct(1, (list, version) -> list.list(entry -> PackEntry.decode(pack, entry))),
                    directory.size());
        } catch (IOException | MalformedInput e) {
            throw new StoreException.Damaged("the directory of pack " + pack.id() + " is damaged: " + e.getMessage());
        }
    }

    private static List<PackEntry> withOffsets(List<PackEntry> entries, int first) {
        List<PackEntry> placed = new ArrayList<>();
        int offset = first;
        for (PackEntry entry : entries) {
            placed.add(entry.at(offset));
            offset += entry.slot().frameBytes();
        }
        return placed;
    }

    private static Bytes compress(Bytes plain) {
        ByteArrayOutputStream buffer = new ByteArrayOutputStream();
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try (OutputStream out = new DeflaterOutputStream(buffer, deflater, BUFFER_BYTES)) {
            out.write(plain.backingArray(), plain.backingOffset(), plain.size());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            deflater.end();
        }
        Bytes compressed = Bytes.wrap(buffer.toByteArray());
        return new Encoder().raw(compressed).u32(compressed.crc32c(-1)).toBytes();
    }
}
