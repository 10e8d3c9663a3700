package io.spirula.tools.vstart;

import static io.spirula.common.format.ShellWords.quoted;

import io.spirula.common.daemon.SecretOutput;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.s3.S3ClientException;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.tools.CommandFailed;
import io.spirula.tools.s3.S3User;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The command {@code vstart demo}, which {@code ./quickstart} runs. Starts a cluster, stores a file through RADOS and
 * S3, and prints how to use the cluster.
 */
record Demo(ClusterDirectory clusterDir, Path bin, PrintStream out) {
    /** The name of the pool and of the bucket. */
    private static final String FILES = "files";

    private static final int FILE_MIB_MAX = 16;
    private static final int PROGRESS_SECONDS = 10;

    /**
     * Runs the demonstration. If it fails or the process gets a signal, the daemons that it has started are stopped.
     *
     * @throws CommandFailed if a step fails
     */
    void run(Path file) throws IOException, InterruptedException {
        if (!Files.isRegularFile(file) || Files.size(file) > FILE_MIB_MAX << 20) {
            throw new CommandFailed("vstart: " + file + " is not a file of at most " + FILE_MIB_MAX + " MiB");
        }
        Instant began = Instant.now();
        Runnable progress = () -> out.printf(
                "  %4d s  waiting for the cluster%n",
                Duration.between(began, Instant.now()).toSeconds());
        try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
                DemoCluster cluster = new DemoCluster(clusterDir, bin, out)) {
            // Closing the timer ends this task, which only prints.
            var _ = timer.scheduleAtFixedRate(progress, PROGRESS_SECONDS, PROGRESS_SECONDS, TimeUnit.SECONDS);
            try {
                demonstrate(cluster, file);
            } catch (CommandFailed | RadosException | S3ClientException | UncheckedIOException | IOException e) {
                throw cluster.explain(e);
            }
            cluster.keepRunning();
        }
        printUsage();
    }

    private void demonstrate(DemoCluster cluster, Path file) throws IOException, InterruptedException {
        List<DaemonProcess> server = List.of(cluster.start());
        ClusterStartupWaiter probe = new ClusterStartupWaiter(clusterDir, server);
        probe.await(server);
        try (Rados rados = probe.connect(Duration.ofSeconds(30))) {
            store(rados, file);
        }
        if (!ClusterStartupWaiter.awaitListener(consolePort(), Duration.ofMinutes(1), () -> {})) {
            throw new CommandFailed("vstart: the console does not listen on port " + consolePort());
        }
        clusterDir.writePrivately(clusterDir.environment(), environment());
        List<String> complaints = probe.await(server);
        out.println("Health: " + probe.health() + (complaints.isEmpty() ? "" : " " + complaints));
    }

    private int consolePort() {
        return clusterDir.gatewayPort() + 1;
    }

    private void store(Rados rados, Path file) throws IOException {
        String name = "demo/" + file.getFileName().toString();
        Bytes data = Bytes.wrap(Files.readAllBytes(file));
        ClusterCommand.of("osd pool create", "pool", FILES).send(rados).orThrow();
        ClusterCommand.of("osd pool application enable", "pool", FILES, "app", "demo", "yes_i_really_mean_it", true)
                .send(rados)
                .orThrow();
        rados.waitForLatestOsdMap();
        IoCtx pool = rados.ioCtx(FILES);
        pool.writeFull(name, data.toArray());
        compare("RADOS:  stored " + name + " in the pool", data, Bytes.wrap(pool.read(name)));

        ClusterDirectory.GatewayKeys keys = clusterDir.gatewayKeys();
        S3User s3 = new S3User(URI.create(clusterDir.gatewayUrl()), keys.accessKey(), keys.secretKey());
        s3.createBucket(FILES);
        s3.put(FILES, name, data);
        compare("S3:     stored " + name + " in the bucket", data, s3.get(FILES, name));
    }

    private void compare(String action, Bytes stored, Bytes read) {
        if (!read.equals(stored)) {
            throw new CommandFailed("vstart: " + action + " '" + FILES + "', but read other bytes back");
        }
        out.println(action + " '" + FILES + "' and read the same " + read.size() + " bytes back");
    }

    private String environment() {
        ClusterDirectory.GatewayKeys keys = clusterDir.gatewayKeys();
        return """
            # Source this file to use the cluster with Spirula's programs, those of upstream Ceph, and S3 clients.
            export PATH=%s:"$PATH"
            export CEPH_CONF=%s
            export AWS_ENDPOINT_URL=%s AWS_DEFAULT_REGION=us-east-1 AWS_REGION=us-east-1
            export AWS_ACCESS_KEY_ID=%s AWS_SECRET_ACCESS_KEY=%s
            unset AWS_SESSION_TOKEN CEPH_ARGS CEPH_KEYRING
            export no_proxy="127.0.0.1,${no_proxy:-${NO_PROXY:-localhost}}"
            if [ -n "${BASH_VERSION:-}" ] && [ -n "${PS1:-}" ]; then
              for spirula_completion in %s/*; do . "$spirula_completion"; done
              unset spirula_completion
            fi
            """.formatted(
                quoted(bin.toString()),
                quoted(clusterDir.conf().toString()),
                clusterDir.gatewayUrl(),
                keys.accessKey(),
                keys.secretKey(),
                quoted(bin.resolveSibling("share/bash-completion/completions").toString()));
    }

    private void printUsage() {
        ClusterDirectory.GatewayKeys keys = clusterDir.gatewayKeys();
        out.printf(
                """

            S3 endpoint  %s
            access key   %s
            secret key   %s
            console      http://127.0.0.1:%d/  (log in with these keys)

            The cluster keeps running. Use it from this shell:
              source %s
              ceph -s              # shows its state
              rados -p files ls    # lists the objects
              vstart stop          # stops it; 'vstart destroy' also deletes it
            """,
                clusterDir.gatewayUrl(),
                keys.accessKey(),
                SecretOutput.orCommand(
                        keys.secretKey(),
                        "grep AWS_SECRET " + quoted(clusterDir.environment().toString())),
                consolePort(),
                quoted(clusterDir.environment().toString()));
    }
}
