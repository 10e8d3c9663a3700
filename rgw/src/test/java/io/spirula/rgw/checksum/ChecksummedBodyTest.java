package io.spirula.rgw.checksum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.http.message.Headers;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.message.S3Exception;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChecksummedBodyTest {
    private static Headers headers(String lines) {
        Headers headers = new Headers();
        for (String line : lines.split(";")) {
            int colon = line.indexOf(':');
            if (colon > 0) {
                headers.add(line.substring(0, colon), line.substring(colon + 1));
            }
        }
        return headers;
    }

    /** Returns the code of the error that reading the text 123456789 ends with, or null if it ends well. */
    private static @Nullable String read(String headers, String trailer) {
        try {
            ChecksummedBody body = new ChecksummedBody(
                    ByteSource.of(Bytes.of("123456789")), headers(headers), headers(trailer), Set.of());
            body.next().join();
            return body.next()
                    .handle((end, error) -> error == null
                            ? ""
                            : ((S3Exception) Futures.cause(error)).error().code())
                    .join();
        } catch (S3Exception e) {
            return "upfront " + e.error().code();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "x-amz-checksum-algorithm:CRC32;x-amz-checksum-type:FULL_OBJECT | '' | ''",
                "content-md5:JfnnlDI7RTiF9RgfG2JNCw== | '' | ''",
                "content-md5:JfnnlDI7RTiF9RgfG2JNCA== | '' | BadDigest",
                "content-md5:JfnnlDI7RTiF9RgfG2JN | '' | upfront InvalidDigest",
                "content-md5:AWS HAHAHA | '' | upfront InvalidDigest",
                "content-md5: | '' | upfront InvalidDigest",
                "x-amz-checksum-crc32:y/Q5Jg== | '' | ''",
                "x-amz-checksum-crc32:y/Q5Jw== | '' | BadDigest",
                "x-amz-checksum-crc64nvme:rosUhgp5mIg= | '' | ''",
                "x-amz-checksum-crc32:y/Q5 | '' | upfront BadDigest",
                "x-amz-checksum-crc99:y/Q5Jg== | '' | upfront InvalidRequest",
                "x-amz-checksum-crc32:y/Q5Jg==;x-amz-checksum-crc32c:4waSgw== | '' | upfront InvalidRequest",
                "x-amz-checksum-crc32:y/Q5Jg==;x-amz-sdk-checksum-algorithm:crc32 | '' | ''",
                "x-amz-checksum-crc32:y/Q5Jg==;x-amz-sdk-checksum-algorithm:SHA1 | '' | upfront InvalidRequest",
                "x-amz-sdk-checksum-algorithm:CRC32 | '' | upfront InvalidRequest",
                "x-amz-sdk-checksum-algorithm:CRC31 | '' | upfront InvalidRequest",
                "x-amz-trailer:x-amz-checksum-crc32c | x-amz-checksum-crc32c:4waSgw== | ''",
                "x-amz-trailer:x-amz-checksum-crc32c | x-amz-checksum-crc32c:4waShw== | BadDigest",
                "x-amz-trailer:x-amz-checksum-crc32c | x-amz-checksum-crc32c:4waS | BadDigest",
                "x-amz-trailer:x-amz-checksum-crc32c | '' | MalformedTrailerError",
                "x-amz-trailer:x-amz-meta-a | '' | upfront InvalidRequest",
            })
    void theBodyIsComparedWithWhatTheRequestDeclares(String headers, String trailer, String error) {
        assertThat(read(headers, trailer)).isEqualTo(error);
    }

    @Test
    void severalChecksumsAreComputedAtOnce() {
        ChecksummedBody body = new ChecksummedBody(
                ByteSource.of(Bytes.of("123456789")),
                headers("x-amz-checksum-crc32:y/Q5Jg=="),
                new Headers(),
                Set.of(ChecksumAlgorithm.MD5, ChecksumAlgorithm.CRC64NVME));
        while (!body.next().join().isEmpty()) {}
        assertThat(body.declared()).isEqualTo(ChecksumAlgorithm.CRC32);
        assertThat(body.value(ChecksumAlgorithm.CRC32).hex()).isEqualTo("cbf43926");
        assertThat(body.value(ChecksumAlgorithm.CRC64NVME).hex()).isEqualTo("ae8b14860a799888");
        assertThat(body.value(ChecksumAlgorithm.MD5).hex()).isEqualTo("25f9e794323b453885f5181f1b624d0b");
    }

    @Test
    void theMd5OfAnObjectIsLeftToItsETag() {
        ChecksummedBody body = ChecksummedBody.ofObject(
                ByteSource.of(Bytes.of("123456789")),
                headers("content-md5:JfnnlDI7RTiF9RgfG2JNCw=="),
                new Headers(),
                Set.of());
        while (!body.next().join().isEmpty()) {}
        assertThatThrownBy(() -> body.value(ChecksumAlgorithm.MD5)).hasMessage("no MD5");
        body.checkMd5("25f9e794323b453885f5181f1b624d0b");
        assertThatThrownBy(() -> body.checkMd5("25f9e794323b453885f5181f1b624d0c"))
                .isInstanceOf(S3Exception.class);
    }
}
