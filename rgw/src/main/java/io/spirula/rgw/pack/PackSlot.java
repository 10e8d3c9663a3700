package io.spirula.rgw.pack;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.backtrace.BlobOwner;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The place of one version in a pack.
 *
 * @param number identifies the slot for as long as the pack exists
 * @param offset the position of the slot's frame. It is stale if the pack has been shrunk since.
 * @param length the size of the stored body in bytes
 */
public record PackSlot(BlobAddress pack, int number, int offset, int length) {
    public static final Codec<PackSlot> CODEC = Codec.of(
            (slot, out) -> out.put(BlobAddress.CODEC, slot.pack)
                    .u16(slot.number)
                    .u32(slot.offset)
                    .u16(slot.length),
            in -> new PackSlot(in.get(BlobAddress.CODEC), in.u16(), in.i32(), in.u16()));

    /** The bytes that a frame adds to a body: a tag before it, and a CRC32C after it. */
    static final int FRAME_BYTES = Long.BYTES + Integer.BYTES;

    private static final int RANDOM_DIGITS = 16;
    private static final Pattern PACK_ID = Pattern.compile("[^_]*_p\\p{XDigit}{16}");
    private static final Pattern SLOT_ID = Pattern.compile(PACK_ID.pattern() + "-\\d{1,5}");

    /** The size in bytes of the longest body. */
    public static final int MAX_LENGTH = 0xffff;

    public PackSlot {
        if (length > MAX_LENGTH) {
            throw new IllegalArgumentException("no slot holds " + length + " bytes");
        }
    }

    /** Returns the id of a new pack of a bucket, given at least 16 random hexadecimal digits. */
    public static String newPackId(String bucketId, String random) {
        return BlobOwner.idPrefix(bucketId) + "p" + random.substring(0, RANDOM_DIGITS);
    }

    public static boolean isPack(String blobId) {
        return PACK_ID.matcher(blobId).matches();
    }

    /** Returns whether an address is the {@link #address} of a slot. */
    public static boolean isSlot(BlobAddress address) {
        return SLOT_ID.matcher(address.id()).matches();
    }

    /** Returns the pack of the slot with this address. */
    public static BlobAddress packOf(BlobAddress slot) {
        return new BlobAddress(slot.place(), slot.id().substring(0, slot.id().lastIndexOf('-')));
    }

    /** Returns the number of the slot with this address. */
    public static int numberOf(BlobAddress slot) {
        return Integer.parseInt(slot.id().substring(slot.id().lastIndexOf('-') + 1));
    }

    /** Returns an address that stands for the slot, as if it were a blob. */
    public BlobAddress address() {
        return new BlobAddress(pack.place(), pack.id() + "-" + number);
    }

    /** Returns whether both are the same slot, whatever their offsets and their names of the pool. */
    public boolean isSameAs(@Nullable PackSlot other) {
        return other != null && number == other.number && pack.id().equals(other.pack.id());
    }

    int frameBytes() {
        return length + FRAME_BYTES;
    }

    void writeFrame(Bytes body, Encoder out) {
        out.u64(tag()).raw(body).u32(body.crc32c(-1));
    }

    /** Returns the body in a frame, unless the frame is damaged or is not that of this slot. */
    Optional<Bytes> bodyIn(Bytes frame) {
        if (frame.size() != frameBytes()) {
            return Optional.empty();
        }
        Decoder in = new Decoder(frame);
        long tag = in.u64();
        Bytes body = in.raw(length);
        return tag == tag() && in.i32() == body.crc32c(-1) ? Optional.of(body) : Optional.empty();
    }

    /** No body can imitate a tag, because the id of a pack is random, and clients do not learn it. */
    private long tag() {
        return HexFormat.fromHexDigitsToLong(pack.id().substring(pack.id().length() - RANDOM_DIGITS)) + number;
    }
}
