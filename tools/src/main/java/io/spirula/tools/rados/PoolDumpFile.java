package io.spirula.tools.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.Consumer;

/**
 * The file format of {@code rados export} and of {@code ceph-objectstore-tool --op export}: a header, and then
 * sections. A section has a header with its type and size, a body and a footer. If its size is 0, it has the header
 * only. Source: Ceph's tools/RadosDump.h.
 */
final class PoolDumpFile {
    static final int PG_BEGIN = 1;
    static final int PG_END = 2;
    static final int OBJECT_BEGIN = 3;
    static final int OBJECT_END = 4;
    static final int DATA = 5;
    static final int XATTRS = 6;
    static final int OMAP_HEADER = 7;
    static final int OMAP = 8;
    static final int PG_METADATA = 9;
    static final int POOL_BEGIN = 10;
    static final int POOL_END = 11;

    private static final int MAGIC = 0xffceffce;
    private static final int VERSION = 2;
    private static final int SECTION_MAGIC = 0xffce;
    private static final int FOOTER_MAGIC = 0xecffffce;
    /** The sizes in bytes of a section's header and footer. */
    private static final int HEADER = 18;

    private static final int FOOTER = 10;
    /** The size limit of a section that is read. Upstream Ceph's tools write sections of a few megabytes. */
    private static final long MAX_SECTION = 512L << 20;

    private PoolDumpFile() {}

    /** Writes the sections of a dump. */
    record Writer(OutputStream out) {
        /** Writes the header of the file. */
        void begin() throws IOException {
            write(new Encoder().u32(MAGIC).u32(VERSION).u32(HEADER).u32(FOOTER));
        }

        /** Writes a section without a body. */
        void mark(int type) throws IOException {
            write(header(type, 0));
        }

        /** Writes a section whose body is a versioned structure. */
        void section(int type, int version, Consumer<Encoder> body) throws IOException {
            Encoder encoded = new Encoder().struct(version, 1, body);
            write(header(type, encoded.size()));
            write(encoded);
            write(new Encoder().struct(1, 1, out -> out.u32(FOOTER_MAGIC)));
        }

        private static Encoder header(int type, int size) {
            int magic = type << 24 | type << 16 | SECTION_MAGIC;
            return new Encoder().struct(1, 1, out -> out.u32(magic).u64(size));
        }

        private void write(Encoder encoded) throws IOException {
            Bytes bytes = encoded.toBytes();
            out.write(bytes.backingArray(), bytes.backingOffset(), bytes.size());
        }
    }

    /** A section that was read from a dump. Its type is a constant of {@link PoolDumpFile}, or an unknown one. */
    record Section(int type, Bytes body) {}

    /** Reads the sections of a dump. All methods throw MalformedInput if the input is no dump, or ends too early. */
    static final class Reader {
        private final InputStream in;
        private final int headerSize;
        private final int footerSize;

        Reader(InputStream in) throws IOException {
            this.in = in;
            Decoder start = new Decoder(read(16));
            int magic = start.i32();
            if (magic != MAGIC) {
                throw new MalformedInput("Invalid magic number: 0x" + Integer.toHexString(magic) + " vs. 0x"
                        + Integer.toHexString(MAGIC));
            }
            int version = start.i32();
            if (version < 0 || version > VERSION) {
                throw new MalformedInput("Can't handle export format version=" + version);
            }
            headerSize = start.i32();
            footerSize = start.i32();
            if (headerSize < HEADER || headerSize > 1 << 16 || footerSize < FOOTER || footerSize > 1 << 16) {
                throw new MalformedInput("sections with headers of " + headerSize + " bytes");
            }
        }

        Section next() throws IOException {
            Decoder header = new Decoder(read(headerSize)).skip(6); // a structure's versions and length
            int type = header.i32() >>> 24;
            long size = header.u64();
            if (size < 0 || size > MAX_SECTION) {
                throw new MalformedInput("a section of " + Long.toUnsignedString(size) + " bytes");
            }
            if (size == 0) {
                return new Section(type, Bytes.EMPTY);
            }
            Bytes body = read((int) size);
            if (new Decoder(read(footerSize)).skip(6).i32() != FOOTER_MAGIC) {
                throw new MalformedInput("Bad footer magic");
            }
            return new Section(type, body);
        }

        private Bytes read(int size) throws IOException {
            byte[] data = in.readNBytes(size);
            if (data.length < size) {
                throw new MalformedInput("Unexpected EOF");
            }
            return Bytes.wrap(data);
        }
    }
}
