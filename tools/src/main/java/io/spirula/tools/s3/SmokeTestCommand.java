package io.spirula.tools.s3;

import io.spirula.common.config.ConfigException;
import io.spirula.common.config.ConfigValueParser;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.RetryBackoff;
import io.spirula.common.http.client.ClientTls;
import io.spirula.common.http.client.HttpCall;
import io.spirula.common.http.client.HttpClient;
import io.spirula.common.http.client.HttpReply;
import io.spirula.common.http.client.UrlAuthority;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.s3.S3ClientException;
import io.spirula.rgw.daemon.RootKey;
import io.spirula.rgw.storage.User;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code spirula smoke-test}, which {@code helm test} runs. The image has no other HTTP client. */
@Command(
        name = "smoke-test",
        description = "Write, read and delete an S3 object, with RGW_ACCESS_KEY and RGW_SECRET_KEY.",
        footer = "spirula smoke-test http://10.0.0.1:7480")
public final class SmokeTestCommand implements Callable<Integer> {
    /** Larger than the objects that the gateway keeps in the index, so that the data pool is used. */
    private static final int OBJECT_BYTES = 1 << 20;

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);
    private static final RetryBackoff RETRY = RetryBackoff.constant(Duration.ofSeconds(1));

    @Parameters(paramLabel = "URL", description = "The S3 endpoint.")
    String endpoint = "";

    @Option(names = "--ready", paramLabel = "URL", description = "First wait for /readyz at this probe port.")
    List<String> probePorts = new ArrayList<>();

    @Option(names = "--wait", paramLabel = "TIME", description = "How long to wait for each server (default: 2m).")
    String wait = "2m";

    @Option(names = "--no-verify-ssl", description = "Accept any certificate.")
    boolean acceptsAnyCertificate;

    @Override
    public Integer call() {
        User.AccessKey key = RootKey.in(System.getenv());
        if (key == null) {
            throw new ConfigException("set RGW_ACCESS_KEY and RGW_SECRET_KEY");
        }
        Duration patience = ConfigValueParser.span("--wait", wait);
        ClientTls tls = acceptsAnyCertificate ? ClientTls.UNVERIFIED : ClientTls.SYSTEM;
        S3User s3 = new S3User(url(endpoint), key.accessKey(), key.secretKey(), tls);
        try {
            for (URI server : probePorts.stream().map(SmokeTestCommand::url).toList()) {
                await(tls, server.resolve("/readyz"), patience);
            }
            await(tls, s3.endpoint().resolve("/minio/health/ready"), patience);
            writeAndRead(s3);
            System.out.println("S3 has stored, returned and deleted an object");
            return 0;
        } catch (IOException | S3ClientException e) {
            System.err.println("spirula: " + e.getMessage());
            return 1;
        }
    }

    private static URI url(String text) {
        return UrlAuthority.endpoint(text)
                .filter(url -> url.getHost() != null)
                .orElseThrow(() -> new ConfigException("'" + text + "' is not " + UrlAuthority.ENDPOINT_FORM));
    }

    private static void await(ClientTls tls, URI page, Duration patience) throws IOException {
        RetryBackoff.Retries retries = RETRY.start(NettyReactor.SYSTEM_CLOCK, ThreadLocalRandom.current(), patience);
        while (true) {
            try {
                HttpReply<Bytes> answer = new HttpClient("probe")
                        .await(new HttpCall("GET", page).tls(tls).deadline(PROBE_TIMEOUT), 64 << 10);
                if (answer.status() != 200) {
                    throw new IOException((answer.status() + " " + answer.body().utf8()).strip());
                }
                System.out.println(page.getAuthority() + " is ready");
                return;
            } catch (IOException e) {
                if (retries.isExpired()) {
                    throw new IOException(page.getAuthority() + " is not ready: " + e.getMessage(), e);
                }
                LockSupport.parkNanos(retries.next().toNanos());
            }
        }
    }

    private static void writeAndRead(S3User s3) throws IOException {
        byte[] random = new byte[OBJECT_BYTES];
        ThreadLocalRandom.current().nextBytes(random);
        String bucket = "smoke-test-" + UUID.randomUUID();
        s3.createBucket(bucket);
        s3.put(bucket, "object", Bytes.wrap(random));
        if (!s3.get(bucket, "object").equals(Bytes.wrap(random))) {
            throw new IOException("the object in the bucket " + bucket + " differs from what was written");
        }
        s3.send("DELETE", "/" + bucket + "/object", Map.of(), Map.of(), Bytes.EMPTY);
        s3.send("DELETE", "/" + bucket, Map.of(), Map.of(), Bytes.EMPTY);
    }
}
