package io.spirula.rgw.operation;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.xml.RequestXmlSchema;
import io.spirula.rgw.xml.XmlElement;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A configuration of buckets that is one XML document, with the operations that read, replace and remove it.
 *
 * @param name the subresource, which is also the name of the stored document
 * @param root the name of the document's root element
 * @param missing the error if a bucket does not have the configuration
 * @param check throws an {@link S3Exception} if a new document is not valid
 */
public record BucketXmlConfiguration(String name, String root, S3Error missing, Consumer<XmlElement> check) {
    private static final int MAX_CHARS = 64 << 10;

    /** The maximum length of a lifecycle configuration: enough for 1,000 rules. */
    private static final int MAX_LIFECYCLE_CHARS = 1_000_000;

    /** Returns a bucket's document, or null if it has none. */
    public @Nullable XmlElement of(Bucket bucket) {
        String stored = bucket.document(name);
        return stored == null ? null : XmlElement.ofStored(stored, root);
    }

    public CompletableFuture<Response> get(RequestContext call) {
        String stored = call.bucketDocument(name, missing);
        return CompletableFuture.completedFuture(Response.of(200, "application/xml", Bytes.of(stored)));
    }

    public CompletableFuture<Response> put(RequestContext call) {
        return call.xml(root).thenCompose(document -> store(call, document));
    }

    /** Checks a new document and replaces the bucket's one. */
    public CompletableFuture<Response> store(RequestContext call, XmlElement document) {
        check.accept(document);
        String text = text(document);
        return call.updateBucket(200, bucket -> bucket.withDocument(name, text));
    }

    /** Returns a document that comes without a request, after the checks that the body of a request gets. */
    public XmlElement validated(XmlElement document) {
        XmlElement parsed = RequestXmlSchema.parse(Bytes.of(text(document)), root);
        check.accept(parsed);
        return parsed;
    }

    public CompletableFuture<Response> delete(RequestContext call) {
        return call.updateBucket(204, bucket -> bucket.withDocument(name, null));
    }

    /**
     * Serializes a bucket configuration for storage. Fails if the text is too long, because gateways keep it in memory
     * with the bucket.
     */
    public String text(XmlElement document) {
        return checked(document.toDocument(), root, name.equals("lifecycle") ? MAX_LIFECYCLE_CHARS : MAX_CHARS);
    }

    /** Validates the length and XML of a generated configuration document like {@link #text}, and returns it. */
    public static String checked(String text, String root) {
        return checked(text, root, MAX_CHARS);
    }

    private static String checked(String text, String root, int maxChars) {
        S3Error.MAX_MESSAGE_LENGTH_EXCEEDED.throwIf(text.length() > maxChars);
        XmlElement.ofStored(text, root); // XML 1.1 has characters that could not be read again.
        return text;
    }
}
