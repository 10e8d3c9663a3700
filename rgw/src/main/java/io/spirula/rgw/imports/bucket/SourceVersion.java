package io.spirula.rgw.imports.bucket;

import io.spirula.common.aws.Hmac;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.storage.ObjectVersion;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A version or a delete marker as the source lists it.
 *
 * @param id the version's id at the source; empty in a bucket without versioning
 * @param etag the entity tag without quotes; empty for a delete marker, and if the listing lacks it. Ceph 16 lists no
 *     ETag for an object whose tags have been removed.
 */
record SourceVersion(
        String key, String id, boolean deleteMarker, boolean isLatest, Instant modified, long size, String etag) {
    private static final String NULL = "null";
    private static final String REPLACED = "sha256-";
    /** The ids that headers and the entries of the sync log can hold. */
    private static final Pattern KEPT_ID = Pattern.compile("[\\w.+=~-]{1,256}");

    boolean isNull() {
        return id.isEmpty() || id.equals(NULL);
    }

    /** Returns this version as a request for the current one of its key addresses it. */
    SourceVersion withoutId() {
        return new SourceVersion(key, "", deleteMarker, isLatest, modified, size, etag);
    }

    /** Returns the id that the version has after its import. */
    String targetId() {
        return isNull()
                ? NULL
                : KEPT_ID.matcher(id).matches() ? id : REPLACED + Hmac.hash(id.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns whether the id is one that {@link #targetId} has made up, which the source does not know. */
    boolean hasReplacedId() {
        return id.startsWith(REPLACED);
    }

    /** Returns whether a stored version is the import of this one, and not of an earlier one with the same id. */
    boolean isCopiedAs(@Nullable ObjectVersion stored) {
        return stored != null
                && stored.isImported()
                && stored.deleteMarker() == deleteMarker
                && stored.modified().equals(modified)
                && stored.size() == size
                && mayHaveEtag(stored.etag());
    }

    /** Compares the data alone, because the times in two kinds of listings may differ in their precision. */
    boolean hasData(long otherSize, String otherEtag) {
        return size == otherSize && mayHaveEtag(otherEtag);
    }

    private boolean mayHaveEtag(String other) {
        return etag.equals(other) || etag.isEmpty() && !deleteMarker;
    }

    SourceVersion withEtag(String other) {
        return new SourceVersion(key, id, deleteMarker, isLatest, modified, size, other);
    }

    /** Returns the headers that make a request fail if the version has been replaced since it was listed. */
    Map<String, String> conditions() {
        // Other versions cannot change, and SeaweedFS would compare with the current one.
        return isNull() && !etag.isEmpty() ? Map.of("if-match", XmlResponses.quoted(etag)) : Map.of();
    }

    /** Returns the path and the query of a request for this version. */
    String target(String bucket, String... parameters) {
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        List.of(parameters).forEach(query::add);
        if (!id.isEmpty()) {
            query.add("versionId=" + UriEncoding.encode(id));
        }
        return "/" + UriEncoding.encode(bucket) + "/" + UriEncoding.encodePath(key) + query;
    }

    @Override
    public String toString() {
        return "'" + key + "'" + (id.isEmpty() ? "" : " (version " + id + ")");
    }
}
