package io.spirula.rgw.s3.multipart;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.operation.NumberParser;
import io.spirula.rgw.operation.OwnerDisplayNames;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.s3.bucket.ListingKeyEncoding;
import io.spirula.rgw.storage.MultipartUploads;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.xml.XmlWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lists a bucket's multipart uploads in progress. */
public final class ListMultipartUploads implements S3Operation {
    private static final int MAX = 1000;

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        QueryParameters query = call.query();
        int max = NumberParser.upTo(query.get("max-uploads"), "max-uploads", MAX);
        ListingKeyEncoding text = new ListingKeyEncoding(query);
        String prefix = query.get("prefix", "");
        String delimiter = query.get("delimiter", "");
        String keyMarker = query.get("key-marker", "");
        String idMarker = query.get("upload-id-marker", "");
        ObjectListing.Query range = new ObjectListing.Query(
                Bytes.of(prefix), Bytes.of(delimiter), Bytes.of(keyMarker), idMarker.isEmpty() ? null : idMarker, max);
        return call.objects().uploads().list(range).thenCompose(page -> {
            List<String> users = new ArrayList<>();
            page.uploads().forEach(e -> {
                users.add(e.upload().owner());
                users.add(e.upload().initiator());
            });
            return OwnerDisplayNames.find(call.users(), users).thenApply(owners -> {
                XmlWriter xml = XmlWriter.s3("ListMultipartUploadsResult")
                        .text("Bucket", call.bucket().name())
                        .text("UploadIdMarker", idMarker)
                        .text("MaxUploads", max)
                        .text("IsTruncated", page.more());
                text.text(xml, "KeyMarker", keyMarker);
                text.text(xml, "Prefix", prefix);
                text.options(xml, delimiter);
                if (page.more()) {
                    text.text(xml, "NextKeyMarker", page.last().utf8());
                    xml.optional("NextUploadIdMarker", page.lastId());
                }
                for (MultipartUploads.UploadPage.Entry entry : page.uploads()) {
                    xml.start("Upload");
                    text.key(xml, entry.key());
                    ListParts.describe(xml, entry.upload(), owners);
                    xml.text("Initiated", entry.upload().started()).end("Upload");
                }
                text.commonPrefixes(xml, page.prefixes());
                return XmlResponses.xml(xml.end("ListMultipartUploadsResult"));
            });
        });
    }
}
