package io.spirula.it.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Await;
import io.spirula.it.interop.Shell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * A client of librados on the first host and one of S3 outside, which write while a test runs. Both must go on after
 * each event, and every write that was acknowledged must be there in the end.
 */
final class CheckedLoad implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(4);

    private static final int OBJECTS = 8;
    private static final String SECRET = "0fJ3k9sLq2Vb7XcR5tYw8NzA";

    /**
     * Appends the numbers from 0 on to the objects in turn, and notes how many writes were acknowledged. It uses a copy
     * of the program, because the package is replaced on its host, too.
     */
    private static final String WRITER = """
        cp -a /usr/lib/spirula /tmp/client
        export SPIRULA_JAVA_OPTS=-XX:TieredStopAtLevel=1
        n=0
        while ! [ -e /tmp/stop ] && echo $n | /tmp/client/bin/rados -p data append object$((n %% %d)) -; do
          n=$((n + 1)); echo $n > /tmp/count; mv /tmp/count /tmp/written; sleep 3
        done
        [ -e /tmp/stop ]""".formatted(OBJECTS);

    private final HostLab lab;
    private final String environment;
    private final String endpoint;
    private final AtomicInteger stored = new AtomicInteger();
    private final long startNanos = System.nanoTime();
    private CompletableFuture<Void> s3 = new CompletableFuture<>();
    private volatile boolean isStopped;

    /** @param environment the shell commands after which the first host's programs find the cluster */
    CheckedLoad(HostLab lab, String environment, String endpoint) {
        this.lab = lab;
        this.environment = environment;
        this.endpoint = endpoint;
    }

    void start() {
        run("ceph osd pool create data 8 --autoscale-mode off && ceph osd pool application enable data test");
        run("radosgw-admin user create --uid load --display-name Load --access-key load --secret-key " + SECRET);
        Await.that("the bucket exists", () -> request("", "-X", "PUT").out(), "200"::equals);
        lab.startInBackground(1, environment + WRITER, "/tmp/writer");
        s3 = CompletableFuture.runAsync(
                this::useS3, task -> Thread.ofPlatform().daemon().start(task));
    }

    /** Runs a command on the first host, and returns its output. */
    String run(String command) {
        return lab.run(1, environment + command).ok().out();
    }

    /** Runs a command that must fail, and returns its message. */
    String refusal(String command) {
        Shell.Result result = lab.run(1, environment + command);
        assertThat(result.code()).as(result.toString()).isEqualTo(1);
        return result.err();
    }

    /** Runs steps, and waits until the cluster is healthy and both clients have written again. */
    void event(String name, Runnable steps) {
        steps.run();
        awaitHealth("HEALTH_OK\n");
        awaitWrites();
        System.out.printf(
                "%4d s: %s%n", Duration.ofNanos(System.nanoTime() - startNanos).toSeconds(), name);
    }

    String awaitHealth(String text) {
        return Await.that(
                text,
                PATIENCE,
                () -> lab.run(1, environment + "ceph health detail").out(),
                now -> now.contains(text));
    }

    /** Waits for writes that begin from now on. */
    void awaitWrites() {
        int appends = appended() + 2;
        int puts = stored.get() + 2;
        Await.that("the clients write", PATIENCE, () -> run("cat /tmp/writer"), text -> {
            assertThat(text).doesNotContain("code ");
            assertThat(s3).isNotDone();
            return appended() >= appends && stored.get() >= puts;
        });
    }

    private int appended() {
        return Integer.parseInt(run("cat /tmp/written 2> /dev/null || echo 0").strip());
    }

    /** Stores one object after the other, and reads earlier ones. A request may fail while the gateway restarts. */
    private void useS3() {
        Random random = new Random(1);
        while (!isStopped) {
            int next = stored.get();
            if (request("/" + next, "-X", "PUT", "--data-binary", content(next))
                    .out()
                    .equals("200")) {
                int earlier = random.nextInt(stored.incrementAndGet());
                Shell.Result read = request("/" + earlier);
                if (read.code() == 0 && !read.out().endsWith("503")) {
                    assertThat(read.out()).isEqualTo(content(earlier) + "200");
                }
            }
            LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
        }
    }

    private static String content(int number) {
        return (number + ",").repeat(number % 3 == 0 ? 20_000 : 10);
    }

    /** Returns the body of the answer, followed by its status. */
    private Shell.Result request(String key, String... options) {
        List<String> words =
                new ArrayList<>(List.of("client", "curl", "--silent", "--noproxy", "*", "--max-time", "60"));
        words.addAll(List.of("--aws-sigv4", "aws:amz:default:s3", "-u", "load:" + SECRET, "-w", "%{http_code}"));
        words.addAll(List.of("-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "-H", "Content-Type: text/plain"));
        words.add(endpoint + "/load" + key);
        words.addAll(List.of(options));
        return lab.lab(words.toArray(String[]::new));
    }

    /** Stops the clients, and compares what is stored with what was acknowledged. */
    void check() {
        close();
        s3.join();
        run("touch /tmp/stop");
        assertThat(Await.that(
                        "the client ends", PATIENCE, () -> run("cat /tmp/writer"), text -> text.contains("code ")))
                .endsWith("code 0\n");
        int count = appended();
        for (int object = 0; object < OBJECTS; object++) {
            assertThat(run("rados -p data get object" + object + " -").lines().map(Integer::valueOf))
                    .containsExactlyElementsOf(IntStream.iterate(object, n -> n < count, n -> n + OBJECTS)
                            .boxed()
                            .toList());
        }
        for (int number = 0; number < stored.get(); number++) {
            assertThat(request("/" + number).out()).isEqualTo(content(number) + "200");
        }
        System.out.printf("checked %d appends and %d S3 objects%n", count, stored.get());
    }

    @Override
    public void close() {
        isStopped = true;
    }
}
