package io.spirula.it.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.json.Jackson;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides from two encodings of one value whether the decoder of the released one reads the current one. Two changes
 * are allowed, at any depth: a versioned structure has a higher version and further fields at its end, with a compat
 * version that the release has; and a JSON object has further properties.
 */
final class EncodingEvolution {
    private static final int VERSION_BYTES = 2;
    private static final Bytes JSON = Bytes.of("{\"");
    private static final Bytes ZLIB = Bytes.ofHex("7801");

    private EncodingEvolution() {}

    static boolean isReadable(Bytes released, Bytes current) {
        return isReadable(released, current, false);
    }

    private static boolean isReadable(Bytes released, Bytes current, boolean mayGrow) {
        int difference = Arrays.mismatch(released.toArray(), current.toArray());
        if (difference < 0 || difference == Math.min(released.size(), current.size())) {
            return difference < 0 || mayGrow && difference == released.size();
        }
        if (isNewerStructure(from(released, difference), from(current, difference), mayGrow)) {
            return true;
        }
        // The difference may be in a part that begins earlier with its length.
        for (int start = difference; start >= 0; start--) {
            Part old = Part.at(released, start);
            Part now = Part.at(current, start);
            if (old != null
                    && now != null
                    && released.size() - old.rest.size() > difference
                    && isReadableContent(old.body, now.body)
                    && isReadable(old.rest, now.rest, mayGrow)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isNewerStructure(Bytes released, Bytes current, boolean mayGrow) {
        Part old = Part.at(released, VERSION_BYTES);
        Part now = Part.at(current, VERSION_BYTES);
        return old != null
                && now != null
                && current.get(0) > released.get(0)
                && current.get(1) <= released.get(0)
                && now.body.size() > old.body.size()
                && isReadable(old.body, now.body, true)
                && isReadable(old.rest, now.rest, mayGrow);
    }

    private static boolean isReadableContent(Bytes released, Bytes current) {
        try {
            if (released.startsWith(JSON)) {
                return contains(
                        Jackson.mapper().readTree(current.utf8()),
                        Jackson.mapper().readTree(released.utf8()));
            }
            // The output of zlib differs between its implementations.
            return released.startsWith(ZLIB)
                    ? isReadable(inflate(released), inflate(current))
                    : isReadable(released, current);
        } catch (IOException e) {
            return false; // The release could not parse this part either.
        }
    }

    private static boolean contains(JsonNode current, JsonNode released) {
        if (released.isArray()) {
            return current.size() == released.size()
                    && IntStream.range(0, released.size()).allMatch(i -> contains(current.path(i), released.get(i)));
        }
        return released.isObject()
                ? released.propertyStream().allMatch(each -> contains(current.path(each.getKey()), each.getValue()))
                : released.equals(current);
    }

    private static Bytes inflate(Bytes compressed) throws IOException {
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(compressed.toArray()))) {
            return Bytes.wrap(in.readAllBytes());
        }
    }

    private static Bytes from(Bytes all, int start) {
        return all.slice(start, all.size() - start);
    }

    /** Bytes that follow their length of 32 bits, and the bytes after them. */
    private record Part(Bytes body, Bytes rest) {
        /** Returns null if no length can be at this position. */
        static @Nullable Part at(Bytes all, int start) {
            try {
                Decoder in = new Decoder(all).skip(start);
                return new Part(in.bytes(), in.rest());
            } catch (MalformedInput e) {
                return null;
            }
        }
    }
}
