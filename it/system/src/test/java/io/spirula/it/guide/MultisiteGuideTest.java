package io.spirula.it.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.testing.rados.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ObjectLockLegalHoldStatus;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;

/**
 * Executes the commands of docs/operate/multisite.md on two clusters, one of which is killed while a client writes to
 * it. Only the directories and the ports differ.
 */
@SystemTest
@Tag(Tier.Nightly.SITES)
class MultisiteGuideTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final String BUCKET = "photos";
    private static final int PART = 5 << 20;

    @TempDir
    Path temp;

    private final int ports = FreePorts.row(2);
    private final S3Client east = client(ports);
    private final S3Client west = client(ports + 1);

    private static S3Client client(int port) {
        return S3Client.builder()
                .endpointOverride(URI.create("http://127.0.0.1:" + port))
                .forcePathStyle(true)
                .region(Region.US_EAST_1)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create("anna", "her-secret")))
                .build();
    }

    @AfterEach
    void stop() throws Exception {
        east.close();
        west.close();
        run("vstart destroy --dir /tmp/east || true; vstart destroy --dir /tmp/west");
    }

    /** Runs the blocks of commands below a heading. */
    private String follow(String heading) throws Exception {
        String page = Files.readString(ROOT.resolve("docs/operate/multisite.md"));
        String section = page.substring(page.indexOf("# " + heading + "\n"));
        Matcher blocks = Pattern.compile("^```sh\\n(.*?)^```", Pattern.DOTALL | Pattern.MULTILINE)
                .matcher(section.substring(0, section.indexOf("\n## ")));
        return run(blocks.results().map(block -> block.group(1)).collect(Collectors.joining()));
    }

    private String run(String commands) throws IOException, InterruptedException {
        String here = commands.replace("8001", "EAST_PORT")
                .replace("8002", Integer.toString(ports + 1))
                .replace("EAST_PORT", Integer.toString(ports))
                .replace("/tmp/", temp + "/");
        Path said = temp.resolve("said");
        ProcessBuilder builder = new ProcessBuilder("bash", "-euc", here)
                .redirectErrorStream(true)
                .redirectOutput(said.toFile());
        builder.environment().merge("PATH", ROOT.resolve("tools/target/spirula/bin") + ":", (old, bin) -> bin + old);
        // The limit makes sure that changes are waiting when the site is lost.
        builder.environment().put("CEPH_ARGS", "--rgw_sync_max_bytes_per_sec=3000000");
        Process shell = builder.start();
        try {
            assertThat(shell.waitFor(3, TimeUnit.MINUTES)).as(here).isTrue();
            String text = Files.readString(said);
            assertThat(shell.exitValue()).as(here + "\n" + text).isZero();
            return text;
        } finally {
            shell.destroyForcibly();
        }
    }

    /** Repeats a check until it passes. */
    private static void eventually(Callable<?> check) throws Exception {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
        while (true) {
            try {
                check.call();
                return;
            } catch (AssertionError | SdkException e) {
                if (System.nanoTime() - end > 0) {
                    throw e;
                }
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            }
        }
    }

    private static byte[] data(int size) {
        byte[] data = new byte[size];
        new Random(size).nextBytes(data);
        return data;
    }

    private static byte[] read(S3Client site, String key) {
        return site.getObjectAsBytes(b -> b.bucket(BUCKET).key(key)).asByteArray();
    }

    private static List<String> keys(S3Client site) {
        return site.listObjectsV2(b -> b.bucket(BUCKET)).contents().stream()
                .map(S3Object::key)
                .toList();
    }

    @Test
    void clientsGoOnAtTheOtherSite() throws Exception {
        follow("Two sites");
        run(
                "radosgw-admin -c /tmp/east/ceph.conf user create --uid=anna --display-name=Anna --access-key=anna --secret=her-secret");
        east.createBucket(b -> b.bucket(BUCKET).objectLockEnabledForBucket(true));
        east.putObject(
                b -> b.bucket(BUCKET).key("old").serverSideEncryption(ServerSideEncryption.AES256),
                RequestBody.fromBytes(data(50_000)));
        follow("Create the realm");
        assertThat(follow("Add a zone")).contains("\"name\": \"east\"", "\"name\": \"west\"");
        eventually(() -> assertThat(read(west, "old")).isEqualTo(data(50_000)));

        useBothSites();
        eventually(() -> assertThat(follow("See where it stands"))
                .contains(
                        "metadata is caught up with master zone east",
                        "to east: caught up",
                        "from east: data is caught up with source"));
        assertThat(follow("Compare a bucket")).isEqualTo("zone east: equal, 3 versions\n");
        eventually(() -> assertThat(run("ceph -c /tmp/west/ceph.conf service status"))
                .contains("master_zone", "pending_changes"));

        Map<String, Instant> acknowledged = killEastInMidWrite();
        long lostNanos = System.nanoTime();
        String missing = follow("The master's site is lost");
        west.createBucket(b -> b.bucket("after"));
        west.putObject(b -> b.bucket(BUCKET).key("after"), RequestBody.fromBytes(data(7)));
        // This takes a few seconds. A step that waited for the lost site would take 20 s or more each time.
        Duration failover = Duration.ofNanos(System.nanoTime() - lostNanos);
        System.out.println("clients work at the other site after " + failover.toMillis() + " ms");
        assertThat(failover).isLessThan(Duration.ofMinutes(1));
        List<String> arrived = keys(west);
        acknowledged.forEach((key, time) -> assertThat(arrived.contains(key)
                        || missing.contains("photos/" + key + " ")
                        || !time.isBefore(promised(missing)))
                .as("%s in %s", key, missing)
                .isTrue());

        follow("The site comes back");
        eventually(() -> assertThat(keys(west)).containsAll(acknowledged.keySet()));
        eventually(() -> east.headBucket(b -> b.bucket("after")));
        eventually(() -> assertThat(read(east, "after")).isEqualTo(data(7)));

        follow("Choose what is replicated");
        eventually(
                () -> assertThat(follow("Compare a bucket")).isEqualTo("zone east: equal, 0 versions below 2026/\n"));
        follow("A read-only zone");
        eventually(() -> assertThatThrownBy(
                        () -> east.deleteObject(b -> b.bucket("after").key("none")))
                .hasMessageContaining("read-only"));
        assertThat(read(east, "after")).isEqualTo(data(7));
        follow("The site is gone for good");
        eventually(() -> west.deleteBucket(b -> b.bucket("after")));
    }

    private void useBothSites() throws Exception {
        west.createBucket(b -> b.bucket("forwarded"));
        east.headBucket(b -> b.bucket("forwarded"));
        String upload =
                west.createMultipartUpload(b -> b.bucket(BUCKET).key("parts")).uploadId();
        List<CompletedPart> parts = IntStream.of(1, 2)
                .mapToObj(number -> CompletedPart.builder()
                        .partNumber(number)
                        .eTag(west.uploadPart(
                                        b -> b.bucket(BUCKET)
                                                .key("parts")
                                                .uploadId(upload)
                                                .partNumber(number),
                                        RequestBody.fromBytes(data(PART / number)))
                                .eTag())
                        .build())
                .toList();
        west.completeMultipartUpload(
                b -> b.bucket(BUCKET).key("parts").uploadId(upload).multipartUpload(m -> m.parts(parts)));
        var tag = software.amazon.awssdk.services.s3.model.Tag.builder()
                .key("colour")
                .value("red")
                .build();
        west.putObjectTagging(b -> b.bucket(BUCKET).key("old").tagging(t -> t.tagSet(tag)));
        east.putObjectLegalHold(
                b -> b.bucket(BUCKET).key("old").legalHold(h -> h.status(ObjectLockLegalHoldStatus.ON)));
        east.deleteObject(b -> b.bucket(BUCKET).key("never"));
        eventually(() -> assertThat(
                        east.getObjectTagging(b -> b.bucket(BUCKET).key("old")).tagSet())
                .containsExactly(tag));
        eventually(() -> assertThat(
                        west.getObjectLegalHold(b -> b.bucket(BUCKET).key("old"))
                                .legalHold()
                                .status())
                .isEqualTo(ObjectLockLegalHoldStatus.ON));
        eventually(() -> assertThat(
                        east.getObjectAsBytes(b -> b.bucket(BUCKET).key("parts").partNumber(2))
                                .asByteArray())
                .isEqualTo(data(PART / 2)));
        west.deleteBucket(b -> b.bucket("forwarded"));
    }

    /** Returns the time before which the output of {@code sync missing} accounts for all changes. */
    private static Instant promised(String missing) {
        Matcher time = Pattern.compile("acknowledged before (\\S+) has arrived").matcher(missing);
        assertThat(time.find()).as(missing).isTrue();
        return Instant.parse(time.group(1));
    }

    /** Returns the keys that the site has acknowledged, with the times. */
    private Map<String, Instant> killEastInMidWrite() throws Exception {
        Map<String, Instant> acknowledged = new ConcurrentHashMap<>();
        for (int i = 0; i < 30; i++) {
            String key = "large" + i;
            east.putObject(b -> b.bucket(BUCKET).key(key), RequestBody.fromBytes(data(900_000)));
            acknowledged.put(key, Instant.now());
        }
        Instant written = Instant.now();
        CompletableFuture<Void> writer =
                CompletableFuture.runAsync(() -> IntStream.range(0, 500).forEach(i -> {
                    east.putObject(b -> b.bucket(BUCKET).key("small" + i), RequestBody.fromBytes(data(100)));
                    acknowledged.put("small" + i, Instant.now());
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
                }));
        eventually(() -> assertThat(promised(run("radosgw-admin -c /tmp/west/ceph.conf sync missing")))
                .isAfter(written));
        run("kill -9 $(cat /tmp/east/run/*.pid)");
        writer.exceptionally(error -> null).join();
        return acknowledged;
    }
}
