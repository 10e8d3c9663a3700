package io.spirula.rgw.s3.multipart;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.checksum.ObjectChecksum;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.message.VersionReplacedException;
import io.spirula.rgw.operation.NumberParser;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.s3.lock.ObjectLock;
import io.spirula.rgw.s3.object.ChecksumHeaders;
import io.spirula.rgw.s3.object.PutObject;
import io.spirula.rgw.s3.object.WriteConditions;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.storage.MultipartUpload;
import io.spirula.rgw.storage.MultipartUploads;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.xml.XmlElement;
import io.spirula.rgw.xml.XmlWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Implements CompleteMultipartUpload: assembles the object from the parts that the request lists. */
public final class CompleteMultipartUpload implements S3Operation {
    private static final long MIN_PART_BYTES = 5 << 20;

    /** A part that the request names. */
    private record RequestedPart(int number, String etag, XmlElement element) {}

    private final EncryptionKeys keys;

    public CompleteMultipartUpload(EncryptionKeys keys) {
        this.keys = keys;
    }

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        String id = call.query().get("uploadId", "");
        return call.documentAboutObject().thenCompose(body -> {
            List<RequestedPart> named = parse(body);
            MultipartUploads uploads = call.objects().uploads();
            return uploads.find(call.key(), id)
                    .thenCompose(upload -> complete(call, uploads, upload, named))
                    .exceptionallyCompose(error -> alreadyDone(call, id, named, Futures.cause(error)))
                    .thenApply(version -> respond(call, version));
        });
    }

    /**
     * Verifies the SSE-C key of a CompleteMultipartUpload request. As on S3, the request may omit the key unless the
     * upload was created with a checksum algorithm. Checksums that an SDK has added to the parts do not count.
     */
    private void checkKey(RequestContext call, MultipartUpload upload) {
        if (ServerSideEncryption.isRequested(call.headers())
                || MultipartChecksumKind.of(upload).algorithm() != null) {
            ServerSideEncryption.checkCustomerKey(keys, call, upload);
        }
    }

    private static List<RequestedPart> parse(Bytes body) {
        List<RequestedPart> named = new ArrayList<>();
        for (XmlElement part : XmlElement.parse(body, "CompleteMultipartUpload").all("Part")) {
            int number = NumberParser.between(part.required("PartNumber"), "PartNumber", 1, MultipartUploads.MAX_PARTS);
            String etag = part.required("ETag").replace("\"", "");
            if (!named.isEmpty() && number <= named.getLast().number) {
                // A part that was sent again may be listed with both ETags, and the last one counts, as on Ceph. The
                // same one twice may stand for two parts with equal bytes: the object would lack one of them.
                if (number < named.getLast().number || etag.equals(named.getLast().etag)) {
                    throw S3Error.INVALID_PART_ORDER.exception();
                }
                named.removeLast();
            }
            named.add(new RequestedPart(number, etag, part));
        }
        S3Error.MALFORMED_XML.throwIf(named.isEmpty(), "An upload needs at least one part.");
        return named;
    }

    private CompletableFuture<ObjectVersion> complete(
            RequestContext call, MultipartUploads uploads, MultipartUpload upload, List<RequestedPart> named) {
        return uploads.complete(
                call.key(),
                upload,
                stored -> {
                    List<UploadedPart> parts = choose(stored, named);
                    return new MultipartUploads.ObjectToAssemble(
                            parts, UploadedPart.objectEtag(parts), attributes(call, upload, parts));
                },
                WriteConditions.of(call));
    }

    /**
     * Checks the chosen parts against the request, and returns the attributes with the object's checksum and default
     * retention.
     */
    private Map<String, String> attributes(RequestContext call, MultipartUpload upload, List<UploadedPart> parts) {
        checkKey(call, upload);
        checkSize(call.headers(), parts);
        ObjectChecksum joined = MultipartChecksumKind.of(upload).verified(call.headers(), parts);
        Map<String, String> attributes = new TreeMap<>();
        if (!upload.attributes().containsKey(ObjectAttributeNames.RETENTION_MODE)) {
            attributes.putAll(ObjectLock.defaults(call));
        }
        if (joined != null) {
            attributes.put(ObjectAttributeNames.CHECKSUM + joined.algorithm(), joined.text());
            attributes.put(ObjectAttributeNames.CHECKSUM_TYPE, joined.type().name());
        }
        return attributes;
    }

    /** Compares the size of the object with the one that the client expects, if it names one. */
    private static void checkSize(Headers headers, List<UploadedPart> parts) {
        String size = headers.get("x-amz-mp-object-size");
        if (size != null
                && !size.equals(Long.toString(
                        parts.stream().mapToLong(UploadedPart::size).sum()))) {
            throw S3Error.INVALID_REQUEST.exception("The parts do not have the size that x-amz-mp-object-size names.");
        }
    }

    private static List<UploadedPart> choose(Map<Integer, UploadedPart> stored, List<RequestedPart> named) {
        List<UploadedPart> parts = new ArrayList<>();
        for (RequestedPart name : named) {
            UploadedPart part = stored.get(name.number);
            if (part == null || !part.etag().equals(name.etag)) {
                throw S3Error.INVALID_PART
                        .exception()
                        .with("PartNumber", Integer.toString(name.number))
                        .with("ETag", name.etag);
            }
            for (ChecksumAlgorithm algorithm : ChecksumAlgorithm.values()) {
                String given = name.element.value("Checksum" + algorithm);
                if (given != null
                        && !given.isEmpty()
                        && !given.equals(part.checksums().get(algorithm.name()))) {
                    throw S3Error.INVALID_PART.exception().with("PartNumber", Integer.toString(name.number));
                }
            }
            if (name != named.getLast() && part.size() < MIN_PART_BYTES) {
                throw S3Error.ENTITY_TOO_SMALL
                        .exception()
                        .with("PartNumber", Integer.toString(name.number))
                        .with("ProposedSize", Long.toString(part.size()))
                        .with("MinSizeAllowed", Long.toString(MIN_PART_BYTES));
            }
            parts.add(part);
        }
        return parts;
    }

    /**
     * Makes retries idempotent: on NoSuchUpload, returns the object version if a request with the same upload and parts
     * created it.
     */
    private static CompletableFuture<ObjectVersion> alreadyDone(
            RequestContext call, String id, List<RequestedPart> named, Throwable error) {
        if (!(error instanceof S3Exception s3) || s3.error() != S3Error.NO_SUCH_UPLOAD) {
            return CompletableFuture.failedFuture(error);
        }
        return call.objects().findCompleted(call.key(), id).thenCompose(current -> {
            if (current == null) {
                throw s3;
            }
            return call.objects()
                    .parts(call.key(), current)
                    .exceptionallyCompose(
                            FutureFailures.on(VersionReplacedException.class, () -> CompletableFuture.failedFuture(s3)))
                    .thenApply(parts -> {
                        if (!parts.stream()
                                .map(UploadedPart::etag)
                                .toList()
                                .equals(named.stream().map(RequestedPart::etag).toList())) {
                            throw s3;
                        }
                        return current;
                    })
                    .thenCompose(version ->
                            call.objects().journalNow(call.key(), version).thenApply(x -> version));
        });
    }

    private static Response respond(RequestContext call, ObjectVersion version) {
        XmlWriter xml = XmlWriter.s3("CompleteMultipartUploadResult")
                .text("Location", call.request().url())
                .text("Bucket", call.bucket().name())
                .text("Key", call.key().utf8())
                .tag("ETag", version.etag());
        ChecksumHeaders.write(xml, version);
        return PutObject.describe(XmlResponses.xml(xml.end("CompleteMultipartUploadResult")), call, version);
    }
}
