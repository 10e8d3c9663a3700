package io.spirula.rgw.imports.bucket;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.s3.S3ClientException;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.storage.MultipartUploads;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.xml.XmlElement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The sizes of a multipart object's parts, with which one request can read all of them.
 *
 * @param bytes the size of each part; empty if there is not even a guess
 * @param isGuess whether only the object's ETag can show that the sizes are right
 * @param hasPartNumbers whether the source may return a part by its number
 */
record PartSizes(List<Long> bytes, boolean isGuess, boolean hasPartNumbers) {
    /** The part sizes that S3 clients use, from the most common on. */
    private static final long[] USUAL_MIB = {8, 5, 16, 10, 15, 32, 50, 64, 100, 128, 256, 512};

    /** Servers have several names for the root element of GetObjectAttributes. */
    private static final Pattern ROOT = Pattern.compile("<([Gg]etObjectAttributes\\w*)");

    private static final long RANGE_BYTES = 1L << 30;

    /** Finds the sizes with one request for the first part, and one for each page of the list of parts. */
    static PartSizes find(SourceServer source, String bucket, SourceVersion version, int count) {
        if (count == 1) {
            return new PartSizes(uniform(version.size(), 1, version.size()), false, true);
        }
        long first = firstPart(source, bucket, version);
        if (first <= 0 || first >= version.size()) {
            List<Long> usual = LongStream.of(USUAL_MIB)
                    .map(mib -> mib << 20)
                    .filter(size -> Math.ceilDiv(version.size(), size) == count)
                    .mapToObj(size -> uniform(version.size(), count, size))
                    .findFirst()
                    .orElse(List.of());
            return new PartSizes(usual, true, first <= 0);
        }
        List<Long> listed = count == 2 ? uniform(version.size(), 2, first) : listed(source, bucket, version, count);
        return Stream.of(listed, listed.stream().map(PartSizes::decrypted).toList())
                .filter(sizes -> fit(sizes, version.size(), count) && sizes.getFirst() == first)
                .findFirst()
                .map(sizes -> new PartSizes(sizes, false, true))
                .orElseGet(() -> new PartSizes(uniform(version.size(), count, first), true, true));
    }

    /** MinIO lists the stored size of a part, and its encryption adds 32 bytes to each 64 KiB. */
    private static long decrypted(long storedBytes) {
        return storedBytes - 32 * Math.ceilDiv(storedBytes, (64 << 10) + 32);
    }

    /** Returns the sizes of about 1 GiB in which an object is stored that is too large for one piece. */
    static List<Long> ranges(long totalBytes) {
        int count = (int) Math.min(Math.ceilDiv(totalBytes, RANGE_BYTES), MultipartUploads.MAX_PARTS);
        return uniform(totalBytes, count, Math.ceilDiv(totalBytes, count));
    }

    /** Returns equal sizes, with the rest in the last part; or nothing if no upload can have had them. */
    private static List<Long> uniform(long totalBytes, int count, long eachBytes) {
        List<Long> sizes = new ArrayList<>(Collections.nCopies(count - 1, eachBytes));
        sizes.add(totalBytes - (count - 1) * eachBytes);
        return fit(sizes, totalBytes, count) ? sizes : List.of();
    }

    private static boolean fit(List<Long> sizes, long totalBytes, int count) {
        return sizes.size() == count
                && !sizes.subList(0, count - 1).contains(0L)
                && sizes.stream().allMatch(size -> size >= 0 && size <= ObjectStorage.MAX_PUT_BYTES)
                && sizes.stream().mapToLong(size -> size).sum() == totalBytes;
    }

    /**
     * Returns the size of the first part, or at most 0. A server without part numbers may answer with the whole size.
     */
    private static long firstPart(SourceServer source, String bucket, SourceVersion version) {
        try {
            return source.retry(
                    () -> { // SeaweedFS ignores the part number of a HEAD.
                        try (SourceServer.Answer answer = source.get(bucket, version, Map.of(), "partNumber=1")) {
                            return answer.number("content-length");
                        }
                    });
        } catch (S3ClientException e) {
            e.throwIfTemporary();
            return 0; // If the error is not about the part number, the read of the data reports it.
        }
    }

    /** Returns the sizes that GetObjectAttributes lists. Most servers list none, or lack the operation. */
    private static List<Long> listed(SourceServer source, String bucket, SourceVersion version, int count) {
        List<Long> sizes = new ArrayList<>();
        String marker = "0";
        try {
            while (sizes.size() < count && marker.matches("[0-9]+")) {
                Map<String, String> headers = Map.of(
                        "x-amz-object-attributes",
                        "ObjectParts",
                        "x-amz-max-parts",
                        "1000",
                        "x-amz-part-number-marker",
                        marker);
                XmlElement page = attributes(source, version.target(bucket, "attributes"), headers)
                        .path("ObjectParts");
                page.all("Part").forEach(part -> sizes.add(Long.parseLong(part.required("Size"))));
                marker = page.all("Part").isEmpty()
                        ? ""
                        : page.path("NextPartNumberMarker").text();
            }
            return sizes;
        } catch (S3ClientException | S3Exception | NumberFormatException e) {
            return List.of(); // The other ways to find the parts do without the list.
        }
    }

    private static XmlElement attributes(SourceServer source, String target, Map<String, String> headers) {
        Bytes text = source.optionalDocument(target, headers);
        Matcher root = ROOT.matcher(text.utf8());
        return XmlElement.parse(text, root.find() ? root.group(1) : "GetObjectAttributesResponse");
    }
}
