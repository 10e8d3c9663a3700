package io.spirula.rgw.s3.bucket;

import io.spirula.rgw.gateway.User;
import io.spirula.rgw.message.Response;
import io.spirula.rgw.operation.Call;
import io.spirula.rgw.operation.Documents;
import io.spirula.rgw.operation.Numbers;
import io.spirula.rgw.operation.Operation;
import io.spirula.rgw.xml.XmlWriter;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lists the sender's buckets. Anonymous senders have none. */
public final class ListBuckets implements Operation {
    private static final int MAX = 10_000;

    @Override
    public CompletableFuture<Response> run(Call call) {
        User user = call.user();
        if (user == null) {
            return Documents.answer("ListAllMyBucketsResult", xml -> xml.text("Buckets", ""));
        }
        int max = Numbers.between(call.query().get("max-buckets", Integer.toString(MAX)), "max-buckets", 1, MAX);
        String prefix = call.query().get("prefix", "");
        String after = call.query().get("continuation-token", "");
        return call.buckets().owned(user.id(), prefix, after, max + 1).thenCompose(names -> {
            boolean more = names.size() > max;
            List<String> page = more ? names.subList(0, max) : names;
            return call.buckets().findAll(user.tenant(), page).thenApply(buckets -> {
                XmlWriter xml = XmlWriter.s3("ListAllMyBucketsResult");
                xml.start("Owner")
                        .text("ID", user.id())
                        .text("DisplayName", user.displayName())
                        .end("Owner");
                xml.list("Buckets", "Bucket", buckets, bucket -> {
                    xml.text("Name", bucket.name()).text("CreationDate", bucket.created());
                });
                xml.optional("Prefix", prefix);
                if (more) {
                    xml.text("ContinuationToken", page.getLast());
                }
                return Documents.xml(xml.end("ListAllMyBucketsResult"));
            });
        });
    }
}
