package io.spirula.tools.s3;

import io.spirula.common.aws.AwsCredentials;
import io.spirula.common.aws.AwsRequestSigner;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.http.client.ClientTls;
import io.spirula.common.http.client.HttpClient;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.s3.HttpS3Transport;
import io.spirula.common.s3.S3Client;
import io.spirula.common.s3.S3ClientException;
import io.spirula.common.s3.S3Transport;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;

/** The blocking calls of one user at a gateway. They throw {@link S3ClientException}, and keep bodies in memory. */
public record S3User(URI endpoint, String accessKey, String secretKey, ClientTls tls) {
    /** The value of {@link #PAYLOAD} for a body that the signature does not cover. */
    public static final String UNSIGNED = AwsRequestSigner.UNSIGNED_PAYLOAD;
    /** The header with the body's SHA-256. */
    public static final String PAYLOAD = AwsRequestSigner.PAYLOAD_HEADER;

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final S3Transport TRANSPORT = new HttpS3Transport(new HttpClient("s3-client"));

    /** Creates a user that trusts the certificates that Java trusts. */
    public S3User(URI endpoint, String accessKey, String secretKey) {
        this(endpoint, accessKey, secretKey, ClientTls.SYSTEM);
    }

    /** Creates a bucket unless this user has it already. */
    public void createBucket(String bucket) {
        sendSigned("PUT", "/" + bucket, Bytes.EMPTY);
    }

    public void put(String bucket, String key, Bytes data) {
        sendSigned("PUT", "/" + bucket + "/" + UriEncoding.encodePath(key), data);
    }

    public Bytes get(String bucket, String key) {
        return sendSigned("GET", "/" + bucket + "/" + UriEncoding.encodePath(key), Bytes.EMPTY);
    }

    private Bytes sendSigned(String method, String path, Bytes body) {
        return send(
                method,
                path,
                Map.of(),
                Map.of(PAYLOAD, ChecksumAlgorithm.SHA256.of(body).hex()),
                body);
    }

    /**
     * Sends a request, with a presigned URL if it has no headers. Returns the answer's body.
     *
     * @param path the path in URI encoding
     */
    public Bytes send(String method, String path, Map<String, String> query, Map<String, String> given, Bytes body) {
        String parameters = query.entrySet().stream()
                .map(e -> e.getKey() + "=" + UriEncoding.encode(e.getValue()))
                .collect(Collectors.joining("&"));
        S3Client client = new S3Client(
                TRANSPORT,
                new S3Transport.Server("the gateway", endpoint.getScheme() + "://" + endpoint.getRawAuthority(), tls),
                new AwsRequestSigner(new AwsCredentials(accessKey, secretKey), "us-east-1", "s3"),
                NettyReactor.SYSTEM_CLOCK);
        String target = parameters.isEmpty() ? path : path + "?" + parameters;
        var call = new S3Transport.Call(method, target, given, ByteSource.of(body), body.size(), TIMEOUT, true);
        return Futures.await((given.isEmpty() ? client.exchangePresigned(call) : client.exchange(call))
                .thenCompose(reply ->
                        ByteAccumulator.all(client.checked(method, reply).data(), _ -> {}))
                .exceptionallyCompose(client::explain));
    }
}
