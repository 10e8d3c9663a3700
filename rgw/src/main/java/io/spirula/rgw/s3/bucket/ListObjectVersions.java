package io.spirula.rgw.s3.bucket;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.NumberParser;
import io.spirula.rgw.operation.OwnerDisplayNames;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.xml.XmlWriter;
import java.util.concurrent.CompletableFuture;

/** Lists all versions and delete markers of a bucket. */
public final class ListObjectVersions implements S3Operation {
    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        QueryParameters query = call.query();
        ListingKeyEncoding text = new ListingKeyEncoding(query);
        String prefix = query.get("prefix", "");
        String delimiter = query.get("delimiter", "");
        int max = NumberParser.upTo(query.get("max-keys"), "max-keys", ListObjects.MAX_KEYS);
        String keyMarker = query.get("key-marker", "");
        String versionMarker = query.get("version-id-marker", "");
        if (!versionMarker.isEmpty() && keyMarker.isEmpty()) {
            throw S3Exception.ofArgument("version-id-marker", "A version id marker needs a key marker.");
        }
        ObjectListing.Query range = new ObjectListing.Query(
                Bytes.of(prefix),
                Bytes.of(delimiter),
                Bytes.of(keyMarker),
                versionMarker.isEmpty() ? null : versionMarker,
                max);
        return call.objects()
                .listVersions(range)
                .thenCompose(page -> OwnerDisplayNames.find(call.users(), page.owners())
                        .thenApply(owners -> {
                            XmlWriter xml = XmlWriter.s3("ListVersionsResult")
                                    .reserve(ListObjects.expectedBytes(page, true))
                                    .text("Name", call.bucket().name());
                            text.text(xml, "Prefix", prefix);
                            text.text(xml, "KeyMarker", keyMarker);
                            xml.text("VersionIdMarker", versionMarker);
                            if (page.truncated()) {
                                text.text(xml, "NextKeyMarker", page.last().utf8());
                                xml.optional("NextVersionIdMarker", page.lastVersion());
                            }
                            xml.text("MaxKeys", max);
                            text.options(xml, delimiter);
                            xml.text("IsTruncated", page.truncated());
                            page.entries().forEach(entry -> write(xml, text, owners, entry));
                            text.commonPrefixes(xml, page.prefixes());
                            return XmlResponses.xml(xml.end("ListVersionsResult"));
                        }));
    }

    private static void write(
            XmlWriter xml, ListingKeyEncoding text, OwnerDisplayNames owners, ObjectListing.Entry entry) {
        ObjectVersion.ListingSummary version = entry.summary();
        String element = version.deleteMarker() ? "DeleteMarker" : "Version";
        xml.start(element);
        text.key(xml, entry.key());
        xml.text("VersionId", version.id()).text("IsLatest", entry.latest()).text("LastModified", version.modified());
        if (!version.deleteMarker()) {
            ListObjects.describe(xml, version);
        }
        owners.write(xml, "Owner", version.owner().utf8());
        xml.end(element);
    }
}
