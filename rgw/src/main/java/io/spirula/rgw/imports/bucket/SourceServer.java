package io.spirula.rgw.imports.bucket;

import io.spirula.common.aws.AwsRequestSigner;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.RetryBackoff;
import io.spirula.common.http.client.ClientTls;
import io.spirula.common.http.client.HttpClient;
import io.spirula.common.http.message.Headers;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.s3.HttpS3Transport;
import io.spirula.common.s3.S3Client;
import io.spirula.common.s3.S3ClientException;
import io.spirula.common.s3.S3Transport;
import io.spirula.common.s3.S3Transport.Call;
import io.spirula.common.s3.S3Transport.Reply;
import io.spirula.common.stream.SlicedSource;
import io.spirula.rgw.client.BucketListing;
import io.spirula.rgw.client.ReplyDocuments;
import io.spirula.rgw.xml.XmlElement;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The S3 server that an import reads, with blocking calls and retries. This class can send only GET and HEAD, so no
 * import changes its source. Any thread may call it.
 */
public final class SourceServer {
    static final String CHECKSUM_MODE = "x-amz-checksum-mode";

    private static final String NAME = "the source";
    private static final RetryBackoff RETRY = RetryBackoff.doubling(Duration.ofMillis(100), Duration.ofSeconds(5));

    /** The owner that every MinIO names in ListBuckets. */
    private static final String MINIO_OWNER = "02d6176db174dc93cb1b899f7c6078f08654445fe8cf1b6ce98d8855f66bdbf4";

    private final S3Client client;
    private final Duration timeout;
    private volatile String product = "";
    private volatile boolean refusesChecksumMode;
    private @Nullable Boolean hasMinioOwner;

    /** A successful response, whose body has not been read. */
    record Answer(Headers headers, SlicedSource body) implements AutoCloseable {
        /** Blocks until some of the next {@code maxBytes} have arrived. Returns no bytes at the end. */
        Bytes read(int maxBytes) {
            try {
                return HttpClient.await(body.next(maxBytes));
            } catch (IOException e) {
                throw failure(e);
            }
        }

        /** Returns a header that is a natural number, or -1 if there is no such header. */
        long number(String header) {
            String text = headers.get(header);
            return text != null && text.matches("[0-9]{1,18}") ? Long.parseLong(text) : -1;
        }

        @Override
        public void close() {
            body.close();
        }
    }

    /**
     * Creates a client.
     *
     * @param endpoint the scheme, the host and the port
     * @param timeout the longest silence of a connection, and the time for which a failing request is repeated
     * @param verifyTls whether the server's certificate must be valid
     */
    public SourceServer(URI endpoint, AwsRequestSigner signer, Duration timeout, boolean verifyTls) {
        this.timeout = timeout;
        client = new S3Client(
                new HttpS3Transport(new HttpClient("import-source")),
                new S3Transport.Server(NAME, endpoint.toString(), verifyTls ? ClientTls.SYSTEM : ClientTls.UNVERIFIED),
                signer,
                NettyReactor.SYSTEM_CLOCK);
    }

    String url() {
        return client.server().url();
    }

    static S3ClientException failure(IOException cause) {
        return new S3ClientException(NAME, cause);
    }

    /** Returns whether the source says that it does not have an operation. */
    static boolean lacksOperation(S3ClientException e) {
        return e.status() == 405 || e.isUnsupported();
    }

    /** Returns whether the server is this product, such as MinIO. */
    boolean is(String name) {
        return product.startsWith(name) || name.equals("MinIO") && hasMinioOwner();
    }

    /** Recognizes MinIO behind a proxy that replaces the header Server. */
    private synchronized boolean hasMinioOwner() {
        if (hasMinioOwner == null) {
            try {
                hasMinioOwner = document("/").utf8().contains("<ID>" + MINIO_OWNER + "</ID>");
            } catch (S3ClientException e) {
                e.throwIfTemporary();
                hasMinioOwner = false; // MinIO lists the buckets for every key that may read one.
            }
        }
        return hasMinioOwner;
    }

    /** Sends one GET for the data of a version. Throws {@link S3ClientException} unless it succeeds. */
    Answer get(String bucket, SourceVersion version, Map<String, String> headers, String... parameters) {
        Call call = new Call("GET", version.target(bucket, parameters), headers, timeout).streamed();
        Reply reply = read(call, version.size());
        return new Answer(reply.headers(), new SlicedSource(reply.data(), Integer.MAX_VALUE, reply.data()::close));
    }

    /** Returns the headers of an object, with retries. */
    Headers head(String target, Map<String, String> headers) {
        Call call = new Call("HEAD", target, headers, timeout);
        return retry(() -> read(call, -1)).headers();
    }

    /** Reads the document at a percent-encoded path and query, with retries. */
    Bytes document(String target) {
        return document(new Call("GET", target, Map.of(), timeout));
    }

    /** Reads the page of a listing at some markers, with retries. */
    Bytes document(BucketListing listing, String markers) {
        return document(listing.request(markers, timeout));
    }

    private Bytes document(Call call) {
        return retry(() -> await(call, client.exchange(call))).body();
    }

    /** Reads a document that the import can do without, with one attempt. */
    Bytes optionalDocument(String target, Map<String, String> headers) {
        Call call = new Call("GET", target, headers, timeout);
        return await(call, client.exchange(call)).body();
    }

    /** Reads an XML document with a certain root element, with retries. */
    XmlElement xml(String target, String root) {
        return ReplyDocuments.parse(client, document(target), root);
    }

    BucketListing listing(String bucket, boolean isVersioned, String prefix, String options) {
        return new BucketListing(client, bucket, isVersioned, prefix, options);
    }

    /**
     * Repeats a step that fails temporarily, with growing pauses, until the timeout has passed since it first failed.
     */
    <T> T retry(Supplier<T> step) {
        RetryBackoff.Retries retries = null;
        while (true) {
            try {
                return step.get();
            } catch (S3ClientException e) {
                if (retries == null) {
                    retries = RETRY.start(NettyReactor.SYSTEM_CLOCK, ThreadLocalRandom.current(), timeout);
                }
                if (!e.isTemporary() || retries.isExpired()) {
                    throw e;
                }
                LockSupport.parkNanos(retries.next().toNanos());
            }
        }
    }

    /** Reads an object, without its checksums if the source refuses the header for them, as Backblaze B2 has done. */
    private Reply read(Call call, long size) {
        Map<String, String> plain = new TreeMap<>(call.headers());
        if (plain.remove(CHECKSUM_MODE) != null && !refusesChecksumMode) {
            try {
                return await(call, client.read(call, size));
            } catch (S3ClientException e) {
                if (e.is(400, CHECKSUM_MODE) || e.is(501, CHECKSUM_MODE)) {
                    refusesChecksumMode = true;
                } else if (!call.method().equals("HEAD") || e.status() != 400 && e.status() != 501) {
                    throw e; // The answer to a HEAD tells no reason.
                }
            }
        }
        return await(call, client.read(call.with(plain), size));
    }

    private Reply await(Call call, CompletableFuture<Reply> sent) {
        Reply reply = client.checked(call.method(), Futures.await(sent));
        product = reply.headers().get("server", "");
        return reply;
    }
}
