package io.spirula.rgw.pack;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.CheckedBytes;
import io.spirula.rgw.store.StoreException;
import java.util.ArrayList;
import java.util.List;

/**
 * The data of a pack: its directory, a frame for each body, and the directory again. So damage in one range costs only
 * the bodies there. The directory is a list of entries, compressed with DEFLATE and followed by a CRC32C.
 *
 * @param entries the entries with their offsets
 * @param directoryBytes the size of one copy of the directory
 */
record PackImage(List<PackEntry> entries, int directoryBytes, Bytes data) {

    /** Lays out a pack. The two lists have the same order. */
    static PackImage of(List<PackEntry> entries, List<Bytes> bodies) {
        Bytes directory = CheckedBytes.withChecksum(CheckedBytes.deflate(new Encoder()
                .struct(1, 1, out -> out.list(entries, PackEntry::encode))
                .toBytes()));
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
        try {
            Bytes plain = CheckedBytes.inflate(CheckedBytes.verified(directory), BlobStore.PIECE_BYTES);
            return withOffsets(
                    new Decoder(plain).struct(1, (list, version) -> list.list(entry -> PackEntry.decode(pack, entry))),
                    directory.size());
        } catch (MalformedInput e) {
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
}
