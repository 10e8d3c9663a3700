package io.spirula.rgw.s3.encryption;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import io.spirula.common.json.Jackson;
import io.spirula.rgw.message.S3Exception;
import java.io.IOException;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The encryption context of SSE-KMS: a JSON object of strings, in base64. */
final class EncryptionContext {
    static final String HEADER = "x-amz-server-side-encryption-context";

    /** The longest header. It is stored in the bucket's index. */
    private static final int MAX_CHARS = 2048;

    private static final ObjectReader JSON = Jackson.strictReader();

    private EncryptionContext() {}

    /** Returns the pairs of a context. Fails with InvalidArgument if it is malformed. */
    static Map<String, String> parse(String base64) {
        JsonNode document;
        try {
            document = base64.length() > MAX_CHARS
                    ? null
                    : JSON.readTree(Base64.getDecoder().decode(base64));
        } catch (IOException | IllegalArgumentException e) {
            throw malformed();
        }
        if (document == null || !document.isObject()) {
            throw malformed();
        }
        Map<String, String> pairs = new TreeMap<>();
        for (Map.Entry<String, JsonNode> pair : document.properties()) {
            if (!pair.getValue().isTextual()
                    || pair.getKey().toLowerCase(Locale.ROOT).startsWith("aws:")) {
                throw malformed();
            }
            pairs.put(pair.getKey(), pair.getValue().asText());
        }
        return pairs;
    }

    private static S3Exception malformed() {
        return S3Exception.ofArgument(
                HEADER,
                "The encryption context must be a JSON object of strings, in at most " + MAX_CHARS
                        + " characters of base64. No name may begin with aws:.");
    }
}
