package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/** The checksum and the compression of the gateway's own structures in blobs: journals, and directories of packs. */
public final class CheckedBytes {
    private static final int BUFFER_BYTES = 16 << 10;

    private CheckedBytes() {}

    /** Appends a CRC32C. */
    public static Bytes withChecksum(Bytes data) {
        return new Encoder(data.size() + Integer.BYTES)
                .raw(data)
                .u32(data.crc32c(-1))
                .toBytes();
    }

    /**
     * Undoes {@link #withChecksum}.
     *
     * @throws MalformedInput if the checksum is wrong
     */
    public static Bytes verified(Bytes stored) {
        Decoder in = new Decoder(stored);
        Bytes data = in.raw(Math.max(0, stored.size() - Integer.BYTES));
        if (in.i32() != data.crc32c(-1)) {
            throw new MalformedInput("its checksum is wrong");
        }
        return data;
    }

    public static Bytes deflate(Bytes plain) {
        ByteArrayOutputStream buffer = new ByteArrayOutputStream();
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try (OutputStream out = new DeflaterOutputStream(buffer, deflater, BUFFER_BYTES)) {
            out.write(plain.backingArray(), plain.backingOffset(), plain.size());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            deflater.end();
        }
        return Bytes.wrap(buffer.toByteArray());
    }

    /**
     * Undoes {@link #deflate}, up to a number of bytes.
     *
     * @throws MalformedInput if the data is damaged
     */
    public static Bytes inflate(Bytes compressed, int maxBytes) {
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(compressed.toReadOnlyArray()))) {
            return Bytes.wrap(in.readNBytes(maxBytes));
        } catch (IOException e) {
            throw new MalformedInput(String.valueOf(e.getMessage()));
        }
    }
}
