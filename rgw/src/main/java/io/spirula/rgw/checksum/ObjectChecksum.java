package io.spirula.rgw.checksum;

import io.spirula.common.encoding.Bytes;
import java.math.BigInteger;
import java.util.Base64;
import java.util.List;

/**
 * The checksum of an object.
 *
 * @param parts the number of parts that a composite checksum was made from; 0 for a checksum of the object's bytes
 */
public record ObjectChecksum(ChecksumAlgorithm algorithm, Bytes value, int parts) {
    /** The checksum of an upload's part, and the part's length in bytes. */
    public record PartChecksum(Bytes checksum, long length) {}

    /**
     * Returns the checksum of an object that is joined from parts.
     *
     * @throws IllegalArgumentException if the algorithm does not have checksums of this type
     */
    public static ObjectChecksum join(ChecksumAlgorithm algorithm, ChecksumType type, List<PartChecksum> parts) {
        if (type == ChecksumType.COMPOSITE) {
            RunningChecksum running = algorithm.start();
            parts.forEach(part -> running.update(part.checksum));
            return new ObjectChecksum(algorithm, running.value(), parts.size());
        }
        CrcPolynomial polynomial = algorithm.polynomial();
        if (polynomial == null) {
            throw new IllegalArgumentException(algorithm + " cannot be combined");
        }
        long crc = 0;
        long length = 0; // Most parts have the same length, so its factor is kept.
        long factor = polynomial.factor(0);
        for (PartChecksum part : parts) {
            if (part.length != length) {
                length = part.length;
                factor = polynomial.factor(length);
            }
            crc = polynomial.combine(crc, new BigInteger(1, part.checksum.toArray()).longValue(), factor);
        }
        return new ObjectChecksum(algorithm, RunningChecksum.bigEndian(crc, algorithm.size()), 0);
    }

    public ChecksumType type() {
        return parts == 0 ? ChecksumType.FULL_OBJECT : ChecksumType.COMPOSITE;
    }

    /** Returns the checksum as S3 writes it: in base64, and for a composite one with the number of parts. */
    public String text() {
        String base64 = Base64.getEncoder().encodeToString(value.toReadOnlyArray());
        return parts == 0 ? base64 : base64 + "-" + parts;
    }

    /** Returns whether a client's text is this checksum. The number of parts may be left out. */
    public boolean matches(String text) {
        return text().equals(text) || text().equals(text + "-" + parts);
    }
}
