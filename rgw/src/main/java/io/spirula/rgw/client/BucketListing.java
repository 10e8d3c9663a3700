package io.spirula.rgw.client;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.s3.S3Client;
import io.spirula.common.s3.S3ClientException;
import io.spirula.common.s3.S3Transport;
import io.spirula.rgw.message.RequestText;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.xml.XmlElement;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The requests and the pages of a listing of a bucket at another server.
 *
 * @param options further query parameters, each of which ends with an ampersand
 */
public record BucketListing(S3Client client, String bucket, boolean isVersioned, String prefix, String options) {
    /** Without this header, Google Cloud Storage lists versions in a format of its own. */
    private static final Map<String, String> S3_FORMAT = Map.of("x-amz-interop-list-objects-format", "enabled");

    /**
     * A version or a delete marker.
     *
     * @param id empty if the server names none
     * @param etag without quotes; empty for a delete marker, and if the server names none
     */
    public record Entry(
            String key, String id, boolean deleteMarker, Instant modified, long size, String etag, XmlElement xml) {}

    /**
     * Entries in the server's order.
     *
     * @param next the markers of the next page; null after the last one
     */
    public record Page(List<Entry> entries, @Nullable String next) {}

    /** Returns the request for the page at some markers, which are empty for the first one. */
    public S3Transport.Call request(String markers, Duration timeout) {
        String target = "/" + UriEncoding.encode(bucket) + (isVersioned ? "?versions&" : "?") + "encoding-type=url&"
                + options + "prefix=" + UriEncoding.encode(prefix) + markers;
        return new S3Transport.Call("GET", target, isVersioned ? S3_FORMAT : Map.of(), timeout);
    }

    /** Returns the markers of the page that follows a key. */
    public static String after(String key, boolean isVersioned) {
        return key.isEmpty() ? "" : (isVersioned ? "&key-marker=" : "&marker=") + UriEncoding.encode(key);
    }

    /** Parses the page at some markers. Throws {@link S3ClientException} if it is malformed. */
    public Page parse(Bytes body, String markers) {
        XmlElement page = ReplyDocuments.parse(client, body, isVersioned ? "ListVersionsResult" : "ListBucketResult");
        String server = client.server().name();
        try {
            List<Entry> entries = page.children().stream()
                    .filter(entry ->
                            List.of("Contents", "Version", "DeleteMarker").contains(entry.name()))
                    .map(entry -> entry(page, entry))
                    .toList();
            String next = "true".equals(page.value("IsTruncated")) ? markers(page, entries) : null;
            if (next != null && (next.isEmpty() || next.equals(markers))) {
                throw new S3ClientException(server + "'s listing does not advance");
            }
            return new Page(entries, next);
        } catch (S3Exception | DateTimeException e) {
            throw new S3ClientException(server + "'s listing is malformed: " + e.getMessage());
        }
    }

    private static Entry entry(XmlElement page, XmlElement entry) {
        boolean isMarker = entry.name().equals("DeleteMarker");
        String size = isMarker ? "0" : entry.required("Size");
        if (!size.matches("[0-9]{1,18}")) {
            throw XmlElement.malformed("A size is not a number.");
        }
        return new Entry(
                decode(page, entry.exact("Key")),
                entry.path("VersionId").text(),
                isMarker,
                Instant.parse(entry.required("LastModified")),
                Long.parseLong(size),
                isMarker ? "" : entry.path("ETag").text().strip().replace("\"", ""),
                entry);
    }

    private static String decode(XmlElement page, String key) {
        return "url".equals(page.value("EncodingType")) ? RequestText.decode(key, true) : key;
    }

    private String markers(XmlElement page, List<Entry> entries) {
        String token = page.path("NextContinuationToken").text();
        // A server without version 2 of ListObjects answers with version 1.
        if (!token.isEmpty() && options.contains("list-type=2")) {
            return "&continuation-token=" + UriEncoding.encode(token);
        }
        String given = page.path(isVersioned ? "NextKeyMarker" : "NextMarker").text();
        String last = entries.isEmpty() ? "" : entries.getLast().key;
        // Some servers encode the keys, but not the marker.
        String key = given.isEmpty() || given.equals(last) ? last : decode(page, given);
        String id = given.isEmpty() && !entries.isEmpty()
                ? entries.getLast().id
                : page.path("NextVersionIdMarker").text();
        return after(key, isVersioned)
                + (key.isEmpty() || id.isEmpty() || !isVersioned ? "" : "&version-id-marker=" + UriEncoding.encode(id));
    }
}
