package io.spirula.rgw.s3.multipart;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.checksum.ChecksumType;
import io.spirula.rgw.checksum.ObjectChecksum;
import io.spirula.rgw.message.EnumLookup;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.s3.object.ChecksumHeaders;
import io.spirula.rgw.storage.MultipartUpload;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.xml.XmlWriter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The kind of checksum that a multipart upload's object will have, if it has one. */
record MultipartChecksumKind(
        @Nullable ChecksumAlgorithm algorithm, @Nullable ChecksumType type) {
    /** The name of the attribute that stores the checksum algorithm of an incomplete multipart upload. */
    private static final String ALGORITHM = "upload-checksum";

    static MultipartChecksumKind of(Headers headers) {
        ChecksumAlgorithm algorithm = ChecksumHeaders.requested(headers);
        String type = headers.get("x-amz-checksum-type");
        if (algorithm == null) {
            if (type != null) {
                throw S3Error.INVALID_REQUEST.exception(
                        "The header x-amz-checksum-type needs x-amz-checksum-algorithm.");
            }
            return new MultipartChecksumKind(null, null);
        }
        ChecksumType wanted = algorithm.types().iterator().next();
        if (type != null) {
            ChecksumType named =
                    EnumLookup.find(ChecksumType.values(), ChecksumType::name, type.toUpperCase(Locale.ROOT));
            wanted = S3Error.INVALID_REQUEST.throwIfNull(named, "The checksum type %s is not supported.", type);
            if (!algorithm.types().contains(wanted)) {
                throw S3Error.INVALID_REQUEST.exception(
                        "The checksum type " + type + " cannot be used with " + algorithm + ".");
            }
        }
        return new MultipartChecksumKind(algorithm, wanted);
    }

    static MultipartChecksumKind of(MultipartUpload upload) {
        String name = upload.attributes().get(ALGORITHM);
        String type = upload.attributes().get(ObjectAttributeNames.CHECKSUM_TYPE);
        return name == null || type == null
                ? new MultipartChecksumKind(null, null)
                : new MultipartChecksumKind(ChecksumAlgorithm.valueOf(name), ChecksumType.valueOf(type));
    }

    Map<String, String> addTo(Map<String, String> attributes) {
        Map<String, String> all = new TreeMap<>(attributes);
        if (algorithm != null && type != null) {
            all.put(ALGORITHM, algorithm.name());
            all.put(ObjectAttributeNames.CHECKSUM_TYPE, type.name());
        }
        return all;
    }

    void write(Response response) {
        if (algorithm != null && type != null) {
            response.with("x-amz-checksum-algorithm", algorithm.name()).with("x-amz-checksum-type", type.name());
        }
    }

    void write(XmlWriter xml) {
        if (algorithm != null && type != null) {
            xml.text("ChecksumAlgorithm", algorithm.name()).text("ChecksumType", type.name());
        }
    }

    /**
     * Returns the object's checksum, or null if it has none. Fails if the request that completes the upload names
     * another checksum, or one that the parts' checksums cannot confirm.
     */
    @Nullable
    ObjectChecksum verified(Headers request, List<UploadedPart> parts) {
        String expectedType = request.get("x-amz-checksum-type");
        if (type != null && expectedType != null && !expectedType.equalsIgnoreCase(type.name())) {
            throw S3Error.BAD_DIGEST.exception("The upload has the checksum type " + type + ".");
        }
        ObjectChecksum checksum = join(parts);
        for (ChecksumAlgorithm named : ChecksumAlgorithm.values()) {
            String expected = request.get(named.header());
            if (expected == null) {
                continue;
            }
            if (algorithm == null) {
                boolean composite =
                        expected.contains("-") || ChecksumType.COMPOSITE.name().equalsIgnoreCase(expectedType);
                boolean whole = !composite && named.types().contains(ChecksumType.FULL_OBJECT);
                checksum = new MultipartChecksumKind(named, whole ? ChecksumType.FULL_OBJECT : ChecksumType.COMPOSITE)
                        .join(parts);
            }
            if (checksum == null || checksum.algorithm() != named) {
                throw S3Error.INVALID_REQUEST.exception(
                        "The upload was not created with the checksum algorithm " + named + ".");
            }
            if (!checksum.matches(expected)) {
                throw S3Error.BAD_DIGEST.exception("The parts do not have the checksum that the request names.");
            }
        }
        return checksum;
    }

    /** Returns the object's checksum, or null if the upload has no algorithm or a part lacks its checksum. */
    private @Nullable ObjectChecksum join(List<UploadedPart> parts) {
        if (algorithm == null || type == null) {
            return null;
        }
        List<ObjectChecksum.PartChecksum> sums = new ArrayList<>();
        for (UploadedPart part : parts) {
            String sum = part.checksums().get(algorithm.name());
            if (sum == null) {
                return null;
            }
            sums.add(new ObjectChecksum.PartChecksum(
                    Bytes.wrap(Base64.getDecoder().decode(sum)), part.size()));
        }
        return ObjectChecksum.join(algorithm, type, sums);
    }
}
