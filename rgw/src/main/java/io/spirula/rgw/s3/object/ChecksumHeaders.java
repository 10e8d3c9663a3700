package io.spirula.rgw.s3.object;

import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.auth.AuthenticatedRequest;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.checksum.ChecksummedBody;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.xml.XmlWriter;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts object checksums between x-amz-checksum-* headers, stored attributes and XML responses. */
public final class ChecksumHeaders {
    private ChecksumHeaders() {}

    /**
     * Returns the data of an object or a part, which is verified while it is read. The caller must pass its MD5 to
     * {@link ChecksummedBody#checkMd5}.
     *
     * @param wanted an algorithm whose checksum is needed even if the client does not declare it, or null
     */
    public static ChecksummedBody body(AuthenticatedRequest sender, @Nullable ChecksumAlgorithm wanted) {
        Request request = sender.request();
        return ChecksummedBody.ofObject(
                request.body(), request.headers(), sender.trailer(), wanted == null ? List.of() : List.of(wanted));
    }

    /** Returns the algorithm of the checksum that a new object is to have, or null if the request does not name it. */
    public static @Nullable ChecksumAlgorithm requested(Headers headers) {
        String name = headers.get("x-amz-checksum-algorithm");
        ChecksumAlgorithm algorithm = name == null ? null : ChecksumAlgorithm.named(name);
        if (name != null && algorithm == null) {
            throw S3Error.INVALID_REQUEST.exception("The checksum algorithm " + name + " is not supported.");
        }
        return algorithm;
    }

    /** Returns the checksums of a body, which has ended, by the names of their algorithms. */
    public static Map<String, String> values(ChecksummedBody body, @Nullable ChecksumAlgorithm wanted) {
        Map<String, String> values = new TreeMap<>();
        for (ChecksumAlgorithm algorithm : new ChecksumAlgorithm[] {body.declared(), wanted}) {
            if (algorithm != null) {
                values.put(
                        algorithm.name(),
                        Base64.getEncoder().encodeToString(body.value(algorithm).toArray()));
            }
        }
        return values;
    }

    /** Returns the object attributes that store the checksum that the request declares, and that of {@code wanted}. */
    static Map<String, String> attributes(ChecksummedBody body, @Nullable ChecksumAlgorithm wanted) {
        Map<String, String> attributes = new TreeMap<>();
        values(body, wanted).forEach((algorithm, value) -> {
            attributes.put(ObjectAttributeNames.CHECKSUM + algorithm, value);
            attributes.put(ObjectAttributeNames.CHECKSUM_TYPE, "FULL_OBJECT");
        });
        return attributes;
    }

    /** Returns the checksums of a version by the names of their algorithms. */
    public static Map<String, String> of(ObjectVersion version) {
        Map<String, String> checksums = new TreeMap<>();
        version.attributes().forEach((name, value) -> {
            if (name.startsWith(ObjectAttributeNames.CHECKSUM) && !name.equals(ObjectAttributeNames.CHECKSUM_TYPE)) {
                checksums.put(name.substring(ObjectAttributeNames.CHECKSUM.length()), value);
            }
        });
        return checksums;
    }

    /** Writes a version's checksum and its type, if it has one. */
    public static void write(XmlWriter xml, ObjectVersion version) {
        String type = version.attributes().getOrDefault(ObjectAttributeNames.CHECKSUM_TYPE, "FULL_OBJECT");
        of(version).forEach((name, value) -> xml.text("Checksum" + name, value).text("ChecksumType", type));
    }

    /** Adds a version's checksum to a response. */
    public static void write(Response response, ObjectVersion version) {
        write(response, of(version), version.attribute(ObjectAttributeNames.CHECKSUM_TYPE));
    }

    /** Adds checksums, keyed by algorithm name, to a response as x-amz-checksum-* headers. */
    public static void write(Response response, Map<String, String> checksums, @Nullable String type) {
        checksums.forEach((name, value) -> {
            ChecksumAlgorithm algorithm = ChecksumAlgorithm.named(name);
            if (algorithm != null) {
                response.with(algorithm.header(), value);
            }
        });
        if (type != null && !checksums.isEmpty()) {
            response.with("x-amz-checksum-type", type);
        }
    }
}
