package io.spirula.rgw.s3.multipart;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.gateway.Listing;
import io.spirula.rgw.gateway.Uploads;
import io.spirula.rgw.message.Query;
import io.spirula.rgw.message.Response;
import io.spirula.rgw.operation.Call;
import io.spirula.rgw.operation.Documents;
import io.spirula.rgw.operation.Numbers;
import io.spirula.rgw.operation.Operation;
import io.spirula.rgw.operation.Owners;
import io.spirula.rgw.s3.bucket.ListingText;
import io.spirula.rgw.xml.XmlWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lists a bucket's multipart uploads in progress. */
public final class ListMultipartUploads implements Operation {
    private static final int MAX = 1000;

    @Override
    public CompletableFuture<Response> run(Call call) {
        Query query = call.query();
        int max = Numbers.upTo(query.get("max-uploads"), "max-uploads", MAX);
        ListingText text = new ListingText(query);
        String prefix = query.get("prefix", "");
        String delimiter = query.get("delimiter", "");
        String keyMarker = query.get("key-marker", "");
        String idMarker = query.get("upload-id-marker", "");
        Listing.Range range = new Listing.Range(
                Bytes.of(prefix), Bytes.of(delimiter), Bytes.of(keyMarker), idMarker.isEmpty() ? null : idMarker, max);
        return call.objects().uploads().list(range).thenCompose(page -> {
            List<String> users = new ArrayList<>();
            page.uploads().forEach(e -> {
                users.add(e.upload().owner());
                users.add(e.upload().initiator());
            });
            return Owners.find(call.users(), users).thenApply(owners -> {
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
                for (Uploads.UploadPage.Entry entry : page.uploads()) {
                    xml.start("Upload");
                    text.key(xml, entry.key());
                    ListParts.describe(xml, entry.upload(), owners);
                    xml.text("Initiated", entry.upload().started()).end("Upload");
                }
                text.commonPrefixes(xml, page.prefixes());
                return Documents.xml(xml.end("ListMultipartUploadsResult"));
            });
        });
    }
}
