package io.spirula.rgw.s3.bucket;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.NumberParser;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.s3.bucket.ListingPage.PageKey;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.xml.XmlWriter;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Implements ListObjects and ListObjectsV2. */
public final class ListObjects implements S3Operation {
    static final int MAX_KEYS = 1000;
    /** The typical XML size of a listing entry without its key, checksum and owner. */
    private static final int ENTRY_BYTES = 210;
    /** The typical XML size of a listing entry's checksum, and also of its owner. */
    private static final int DETAIL_BYTES = 100;
    /** The listing cache may use the maximum heap size divided by this number. */
    private static final int HEAP_PER_CACHE = 32;

    private static final Bytes FULL_OBJECT = Bytes.of("FULL_OBJECT");

    private static final Bytes BEFORE_ETAG = Bytes.of("<ETag>&quot;");
    private static final Bytes BEFORE_SIZE = Bytes.of("&quot;</ETag><Size>");
    private static final Bytes BEFORE_CLASS = Bytes.of("</Size><StorageClass>");
    private static final Bytes AFTER_CLASS = Bytes.of("</StorageClass>");

    private final ListingCache cache;

    /**
     * Creates the ListObjects operation with an empty cache of listing pages.
     *
     * @param reactor the reactor on which the gateway's store completes its futures
     * @param heapBytes that reactor's share of the heap
     */
    public ListObjects(Executor reactor, long heapBytes) {
        cache = new ListingCache(reactor, heapBytes / HEAP_PER_CACHE);
    }

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        QueryParameters query = call.query();
        boolean second = "2".equals(query.get("list-type"));
        ListingKeyEncoding text = new ListingKeyEncoding(query);
        String prefix = query.get("prefix", "");
        String delimiter = query.get("delimiter", "");
        int max = NumberParser.upTo(query.get("max-keys"), "max-keys", MAX_KEYS);
        if (!delimiter.isEmpty() && "true".equals(query.get("allow-unordered"))) { // an extension of Ceph
            throw S3Exception.ofArgument("allow-unordered", "An unordered list cannot have a delimiter.");
        }
        String token = query.get("continuation-token");
        String after = second
                ? token == null || token.isEmpty() ? query.get("start-after", "") : decode(token)
                : query.get("marker", "");
        ObjectListing.Query range =
                new ObjectListing.Query(Bytes.of(prefix), Bytes.of(delimiter), Bytes.of(after), null, max);
        boolean withOwner = !second || "true".equalsIgnoreCase(query.get("fetch-owner"));
        PageKey selection = new PageKey(call.bucket().id(), range, text, withOwner);
        return cache.find(selection, call.objects(), call.users()).thenApply(page -> {
            XmlWriter xml =
                    XmlWriter.s3("ListBucketResult").text("Name", call.bucket().name());
            if (second) {
                text.text(xml, "Prefix", prefix);
                if (token != null) {
                    xml.text("ContinuationToken", token);
                }
                if (query.has("start-after")) {
                    text.text(xml, "StartAfter", query.get("start-after", ""));
                }
                xml.text("KeyCount", page.count());
                if (page.truncated()) {
                    xml.text("NextContinuationToken", encode(page.last()));
                }
            } else {
                xml.text("Prefix", prefix); // Clients do not decode it in this version.
                text.text(xml, "Marker", query.get("marker", ""));
                if (page.truncated() && !delimiter.isEmpty()) {
                    text.text(xml, "NextMarker", page.last().utf8());
                }
            }
            xml.text("MaxKeys", max);
            text.options(xml, delimiter);
            return XmlResponses.xml(xml.text("IsTruncated", page.truncated()), page.xml());
        });
    }

    /** Estimates the size in bytes of the XML for the entries of a listing page. */
    static int expectedBytes(ObjectListing page, boolean withOwner) {
        boolean withChecksum = !page.entries().isEmpty()
                && !page.entries().getFirst().summary().checksumAlgorithms().isEmpty();
        int details = (withOwner ? DETAIL_BYTES : 0) + (withChecksum ? DETAIL_BYTES : 0);
        return page.entries().size() * (ENTRY_BYTES + details + page.last().size());
    }

    /** Writes the ETag, size, storage class and checksum elements of a listing entry. */
    static void describe(XmlWriter xml, ObjectVersion.ListingSummary version) {
        xml.raw(BEFORE_ETAG).value(version.etag()).raw(BEFORE_SIZE).value(version.size());
        xml.raw(BEFORE_CLASS).value(version.storageClass()).raw(AFTER_CLASS);
        for (Bytes algorithm : version.checksumAlgorithms()) {
            xml.text("ChecksumAlgorithm", algorithm);
            xml.text("ChecksumType", version.checksumType().isEmpty() ? FULL_OBJECT : version.checksumType());
        }
    }

    /** Returns the opaque continuation token for the page that follows a key. */
    private static String encode(Bytes last) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(last.toArray());
    }

    private static String decode(String token) {
        try {
            return new String(Base64.getUrlDecoder().decode(token), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw S3Exception.ofArgument("continuation-token", "The continuation token is not valid.");
        }
    }
}
