package io.spirula.rgw.s3.object;

import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.s3.lock.ObjectLock;
import io.spirula.rgw.storage.ObjectVersion;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The headers that are stored with an object and returned with it. */
public final class ObjectHeaders {
    /** The prefix of user-defined metadata headers. */
    static final String METADATA = "x-amz-meta-";
    /**
     * The maximum size of an object's metadata, which bounds its bucket index entry. Ceph's rgw_max_attrs_size has no
     * limit.
     */
    private static final int MAX_METADATA_BYTES = 8 << 10;

    static final String REDIRECT = "x-amz-website-redirect-location";
    private static final List<String> STORED = List.of(
            "content-type",
            "cache-control",
            "content-disposition",
            "content-encoding",
            "content-language",
            "expires",
            REDIRECT);

    /** The headers whose values may arrive in several lines. */
    private static final Set<String> LISTS = Set.of("cache-control", "content-encoding", "content-language");

    /** Matches valid HTTP header names. POST forms and presigned URLs can carry invalid ones. */
    private static final Pattern NAME = Pattern.compile("[-!#$%&'*+.^_`|~0-9a-z]+");

    private ObjectHeaders() {}

    /**
     * Returns the stored headers of a copy that keeps its source's metadata. A redirect comes only from the request.
     */
    static Map<String, String> ofCopy(Map<String, String> source, Headers request) {
        Map<String, String> stored = new TreeMap<>(source);
        stored.compute(REDIRECT, (name, old) -> request.has(name) ? of(request).get(name) : null);
        return stored;
    }

    /** Returns the headers of an upload that are stored with the object. */
    public static Map<String, String> of(Headers request) {
        Map<String, String> stored = new TreeMap<>();
        for (String name : STORED) {
            String value = request.get(name);
            if (value != null) {
                if (LISTS.contains(name)) {
                    value = String.join(",", request.all(name));
                }
                String kept = name.equals("content-encoding") ? Headers.withoutAwsChunked(value) : value;
                if (!kept.isEmpty()) {
                    stored.put(name, kept);
                }
            }
        }
        S3Error.METADATA_TOO_LARGE.throwIf(
                stored.values().stream().mapToInt(String::length).sum() > MAX_METADATA_BYTES);
        int size = 0;
        for (String name : request.names()) {
            if (name.startsWith(METADATA)) {
                if (!NAME.matcher(name).matches()) {
                    throw S3Exception.ofArgument(name, "The name of metadata must be valid for a header.");
                }
                for (String value : request.all(name)) {
                    size += name.length() - METADATA.length() + value.length();
                    stored.merge(name, value, (a, b) -> a + "," + b);
                }
            }
        }
        S3Error.METADATA_TOO_LARGE.throwIf(size > MAX_METADATA_BYTES);
        return stored;
    }

    /** Adds an object's headers to a response to GET or HEAD. Parameters like response-content-type replace them. */
    static void write(Response response, RequestContext call, ObjectVersion version) {
        Headers headers = response.headers();
        headers.set("content-type", "binary/octet-stream");
        version.headers().forEach(headers::set);
        headers.set("last-modified", HttpTime.format(version.modified()))
                .set("etag", XmlResponses.quoted(version.etag()))
                .set("accept-ranges", "bytes")
                .set("x-rgw-object-type", "Normal");
        if (!version.storageClass().equals("STANDARD")) {
            headers.set("x-amz-storage-class", version.storageClass());
        }
        if (StorageClasses.isArchive(version.storageClass())) {
            headers.set("x-amz-restore", "ongoing-request=\"false\"");
        }
        call.withVersionId(response, version);
        int tags = version.tags().size();
        if (tags > 0) {
            headers.set("x-amz-tagging-count", Integer.toString(tags));
        }
        ObjectLock.write(response, call, version);
        for (String name : STORED) {
            if (call.query().has("response-" + name)) {
                headers.set(name, Headers.encode(call.query().get("response-" + name, "")));
            }
        }
    }

    /**
     * Rejects response-* header overrides in anonymous requests: a link could turn any public object into a web page.
     */
    static void checkReplacements(RequestContext call) {
        if (call.user() == null && STORED.stream().anyMatch(name -> call.query().has("response-" + name))) {
            throw S3Error.INVALID_REQUEST.exception("Only signed requests can replace headers of the response.");
        }
    }

    /** Returns the response with status 304, which has the headers that caches renew (RFC 9110, section 15.4.5). */
    static Response notModified(RequestContext call, ObjectVersion version) {
        Response whole = Response.of(200);
        write(whole, call, version);
        Response response = Response.of(304);
        for (String name : List.of("etag", "last-modified", "cache-control", "expires", "x-amz-version-id")) {
            response.withOptional(name, whole.headers().get(name));
        }
        return response;
    }
}
