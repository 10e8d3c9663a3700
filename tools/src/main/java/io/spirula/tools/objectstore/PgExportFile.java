package io.spirula.tools.objectstore;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;
import io.spirula.common.types.Uuid;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectChangeCodec;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The file of an exported PG: a line with the format's version, then sections from {@link Begin} to {@link End}. A
 * section consists of its length, its body, and the CRC-32C of all bodies so far. The running checksum also reveals
 * missing or reordered sections. The format is not Ceph's, because a PG's log and an erasure-coded shard are stored
 * differently.
 */
final class PgExportFile {
    private static final Bytes MAGIC = Bytes.of("spirula-pg-export 2\n");

    /** The size limit of a section. It exceeds a batch of changes plus the largest value that a client can store. */
    private static final int MAX_SECTION_BYTES = 256 << 20;

    private static final int BEGIN = 1;
    private static final int CHANGES = 2;
    private static final int MISSING = 3;
    private static final int END = 4;

    sealed interface Section {}

    /**
     * The first section.
     *
     * @param cluster the cluster's fsid; zero if the OSD has lost its superblock
     * @param epoch the epoch of the map with which the PG's peering continues
     * @param newestEpoch the newest epoch that the PG's state or log mentions
     * @param map the encoded OSD map of {@code epoch}; empty if the OSD could not read it
     */
    record Begin(Uuid cluster, ShardPgId pg, int epoch, int newestEpoch, Bytes map) implements Section {}

    /** Changes that create the PG's objects, beginning with the pgmeta object. An object may span many sections. */
    record ObjectChanges(List<ObjectChange> changes) implements Section {}

    /** A damaged object that was left out. */
    record SkippedDamagedObject(ObjectId object, EVersion version) implements Section {}

    record End() implements Section {}

    private PgExportFile() {}

    private static Bytes encode(Section section) {
        Encoder out = new Encoder();
        switch (section) {
            case Begin s ->
                out.u8(BEGIN)
                        .put(Uuid.CODEC, s.cluster())
                        .put(ShardPgId.CODEC, s.pg())
                        .u32(s.epoch())
                        .u32(s.newestEpoch())
                        .bytes(s.map());
            case ObjectChanges s -> {
                Encoder changes = new Encoder();
                Bytes data = ObjectChangeCodec.encode(s.changes(), ObjectId.MIN, changes);
                out.u8(CHANGES).bytes(changes.toBytes()).bytes(data);
            }
            case SkippedDamagedObject s ->
                out.u8(MISSING).put(ObjectId.CODEC, s.object()).put(EVersion.CODEC, s.version());
            case End _ -> out.u8(END);
        }
        return out.toBytes();
    }

    private static Section decode(Decoder in) {
        return switch (in.u8()) {
            case BEGIN -> new Begin(in.get(Uuid.CODEC), in.get(ShardPgId.CODEC), in.i32(), in.i32(), in.bytes());
            case CHANGES ->
                new ObjectChanges(ObjectChangeCodec.decode(new Decoder(in.bytes()), ObjectId.MIN, in.bytes()));
            case MISSING -> new SkippedDamagedObject(in.get(ObjectId.CODEC), in.get(EVersion.CODEC));
            case END -> new End();
            default -> throw new MalformedInput("the export has a section of an unknown type");
        };
    }

    static final class Writer {
        private final OutputStream out;
        private final CRC32C crc = new CRC32C();

        Writer(OutputStream out) throws IOException {
            this.out = out;
            out.write(MAGIC.toArray());
        }

        void write(Section section) throws IOException {
            Bytes body = encode(section);
            if (body.size() > MAX_SECTION_BYTES) {
                throw new IOException("a value of " + body.size() + " bytes is too large for an export");
            }
            crc.update(body.backingArray(), body.backingOffset(), body.size());
            out.write(new Encoder(4).u32(body.size()).toBytes().toArray());
            out.write(body.backingArray(), body.backingOffset(), body.size());
            out.write(new Encoder(4).u32((int) crc.getValue()).toBytes().toArray());
        }
    }

    /**
     * Reads the sections of an export file. All methods throw {@link MalformedInput} if the input is no export, is
     * damaged, or is truncated.
     */
    static final class Reader {
        private final InputStream in;
        private final CRC32C crc = new CRC32C();
        private long offset = MAGIC.size();

        Reader(InputStream in) throws IOException {
            this.in = in;
            if (!Bytes.wrap(in.readNBytes(MAGIC.size())).equals(MAGIC)) {
                throw new MalformedInput("the input is no PG that this version of Spirula has exported");
            }
        }

        Section next() throws IOException {
            String damaged = "the export is damaged in the section at byte " + offset;
            int size = new Decoder(read(4)).i32();
            if (size <= 0 || size > MAX_SECTION_BYTES) {
                throw new MalformedInput(damaged);
            }
            Bytes body = read(size);
            crc.update(body.backingArray(), body.backingOffset(), body.size());
            if (new Decoder(read(4)).i32() != (int) crc.getValue()) {
                throw new MalformedInput(damaged);
            }
            return decode(new Decoder(body));
        }

        private Bytes read(int size) throws IOException {
            byte[] bytes = in.readNBytes(size);
            offset += bytes.length;
            if (bytes.length < size) {
                throw new MalformedInput("the export is truncated: it ends at byte " + offset);
            }
            return Bytes.wrap(bytes);
        }
    }
}
