package io.spirula.rgw.checksum;

import com.dynatrace.hash4j.hashing.Hashing;
import io.spirula.common.encoding.Bytes;
import java.util.Base64;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The checksum algorithms of S3. The constants have S3's names. */
public enum ChecksumAlgorithm {
    CRC32(4, CrcPolynomial.CRC32, () -> RunningChecksum.crc32(new CRC32())),
    CRC32C(4, CrcPolynomial.CRC32C, () -> RunningChecksum.crc32(new CRC32C())),
    CRC64NVME(8, CrcPolynomial.CRC64NVME, () -> RunningChecksum.crc64(new Crc64Nvme())),
    SHA1(20, null, () -> RunningChecksum.digest("SHA-1")),
    SHA256(32, null, () -> RunningChecksum.digest("SHA-256")),
    SHA512(64, null, () -> RunningChecksum.digest("SHA-512")),
    MD5(16, null, () -> RunningChecksum.digest("MD5")),
    XXHASH64(8, null, () -> RunningChecksum.xx64(Hashing.xxh64().hashStream())),
    XXHASH3(8, null, () -> RunningChecksum.xx64(Hashing.xxh3_64().hashStream())),
    XXHASH128(16, null, () -> RunningChecksum.xx128(Hashing.xxh3_128().hashStream()));

    private final int size;
    private final @Nullable CrcPolynomial polynomial;
    private final Supplier<RunningChecksum> start;
    private final String header = "x-amz-checksum-" + name().toLowerCase(Locale.ROOT);

    ChecksumAlgorithm(int size, @Nullable CrcPolynomial polynomial, Supplier<RunningChecksum> start) {
        this.size = size;
        this.polynomial = polynomial;
        this.start = start;
    }

    /** Returns the length of a checksum in bytes. */
    public int size() {
        return size;
    }

    /** Returns the name of the header, or trailer, that contains a checksum of this algorithm. */
    public String header() {
        return header;
    }

    public RunningChecksum start() {
        return start.get();
    }

    /** Returns the checksum of some bytes. */
    public Bytes of(Bytes data) {
        RunningChecksum running = start();
        running.update(data);
        return running.value();
    }

    /** Returns the checksum of some bytes in base64, as in x-amz-checksum-* headers. */
    public String base64(Bytes data) {
        return Base64.getEncoder().encodeToString(of(data).toArray());
    }

    /** Returns the types that S3 allows for a multipart upload, its default first. */
    public Set<ChecksumType> types() {
        if (polynomial == null) {
            return EnumSet.of(ChecksumType.COMPOSITE);
        }
        return this == CRC64NVME ? EnumSet.of(ChecksumType.FULL_OBJECT) : EnumSet.allOf(ChecksumType.class);
    }

    /** Returns the CRC's polynomial; null if the algorithm is no CRC. */
    @Nullable
    CrcPolynomial polynomial() {
        return polynomial;
    }

    /** Returns the algorithm with a name, in any case, or null if S3 has none of that name. */
    public static @Nullable ChecksumAlgorithm named(String name) {
        for (ChecksumAlgorithm a : values()) {
            if (a.name().equalsIgnoreCase(name)) {
                return a;
            }
        }
        return null;
    }
}
