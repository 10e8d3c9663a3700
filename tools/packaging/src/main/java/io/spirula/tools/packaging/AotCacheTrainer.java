package io.spirula.tools.packaging;

import io.spirula.common.admin.http.ServerCertificate;
import io.spirula.common.store.DirectoryTreeDeleter;
import io.spirula.tools.ToolSupport;
import io.spirula.tools.vstart.FreePorts;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.Writer;
import java.math.BigInteger;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Creates the JVM's AOT caches, which make commands start faster. Starts a small cluster, uses it with every command,
 * and records the classes that are loaded and compiled. The first step that fails ends the build.
 */
final class AotCacheTrainer {
    private static final long STEP_SECONDS = 600;

    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final String ENDPOINT = "S3 endpoint";
    private static final String CERTIFICATE = "gateway.pem";
    private static final String LOG = "training.log";
    /** The caches of the programs that a signal ends, so that their exit codes say nothing. */
    private static final List<String> DAEMONS =
            List.of("ceph-mon", "ceph-osd", "ceph-mds", "radosgw", "radosgw-standalone", "spirula-server");

    /** The number of objects that train a gateway on a cluster: enough to make its common code paths hot. */
    private static final int CLUSTER_OBJECTS = TrainingLength.of(3000);
    /** The number of objects that train a standalone gateway, for which a fast start matters most. */
    private static final int STANDALONE_OBJECTS = TrainingLength.of(400);

    private final Path home;
    private final Path caches;
    private final Consumer<String> progress;

    AotCacheTrainer(Path home, Consumer<String> progress) {
        this.progress = progress;
        this.home = home;
        this.caches = home.resolve("lib/aot");
    }

    /**
     * Trains all caches.
     *
     * @throws IOException if a step fails or a daemon writes no cache. The distribution has no caches then
     */
    void make() throws IOException, InterruptedException {
        Files.createDirectories(caches);
        if (TrainingLength.IS_BRIEF) {
            Files.createFile(caches.resolve("brief")); // The benchmarks refuse such caches.
        }
        Path work = Files.createTempDirectory("spirula-training");
        String cluster = work.resolve("cluster").toString();
        try (Closeable _ = () -> run(List.of("vstart", "destroy", "--dir", cluster), work, "")) {
            train(cluster, work);
        } catch (IOException e) {
            DirectoryTreeDeleter.delete(caches);
            throw new IOException("cannot train the AOT caches: " + e.getMessage() + "; see " + work.resolve(LOG), e);
        }
        DirectoryTreeDeleter.delete(work);
    }

    private void train(String cluster, Path work) throws IOException, InterruptedException {
        // The monitor records from its first start until the cluster stops.
        run(List.of("vstart", "start", "--dir", cluster, "--osds", "3", "--mds", "1"), work, "vstart ceph-mon");
        record(steps(cluster, work), work);
        serveS3(gateway(work, "-c", cluster + "/ceph.conf", "-n", "client.admin"), CLUSTER_OBJECTS, List.of(), work);
        record(
                List.of(
                        List.of("vstart", "stop", "--dir", cluster, "mds.a"),
                        List.of("vstart", "stop", "--dir", cluster, "osd.1", "osd.2"),
                        List.of("vstart", "stop", "--dir", cluster)),
                work);
        serveS3(gateway(work, "--standalone", work.resolve("s3").toString()), STANDALONE_OBJECTS, List.of(), work);
        trainServer(work);
        for (String program : DAEMONS) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(caches, program + "-[0-9]*.aot")) {
                if (!files.iterator().hasNext()) {
                    throw new IOException(program + " has written no cache");
                }
            }
        }
        // A JVM that was killed while it wrote its cache leaves its AOT configuration file.
        try (DirectoryStream<Path> leftovers = Files.newDirectoryStream(caches, "*.config")) {
            if (leftovers.iterator().hasNext()) {
                throw new IOException("a program was killed before its cache was complete");
            }
        }
    }

    private List<List<String>> steps(String cluster, Path work) throws IOException {
        Path map = Files.writeString(work.resolve("map.txt"), """
                device 0 osd.0
                type 0 osd
                type 1 root
                root default {
                    id -1
                    alg straw2
                    item osd.0 weight 1.0
                }
                """);
        String conf = cluster + "/ceph.conf";
        return List.of(
                List.of("crushtool", "-c", map.toString(), "-o", work + "/map.bin", "--dump"),
                List.of("osdmaptool", "--createsimple", "3", work + "/osdmap", "--dump", "json"),
                client("ceph", conf, "osd pool create training 16"),
                // An OSD in use trims its logs all the time.
                client("ceph", conf, "config set osd osd_max_pg_log_entries 1000"),
                List.of("rados", "-c", conf, "-p", "training", "put", "map", map.toString()),
                client("rados", conf, writes(1000)),
                // Only one of the OSDs records, because all would write the same file; it is a primary and a
                // replica. It is restarted after it has missed writes, because clients wait for this recovery.
                List.of("vstart", "stop", "--dir", cluster, "osd.0"),
                client("rados", conf, writes(8000)),
                List.of("vstart", "restart", "--dir", cluster, "osd.0"),
                // PGs are split under load, because a split blocks clients, too.
                client("ceph", conf, "osd pool set training pg_num 32"),
                client("rados", conf, writes(15_000)),
                client("rados", conf, "-p training bench " + STEP_SECONDS + " seq"),
                client("ceph", conf, "osd erasure-code-profile set coded k=2 m=1 crush-failure-domain=osd"),
                client("ceph", conf, "osd pool create coded 16 16 erasure coded"),
                client("ceph", conf, "osd pool set coded allow_ec_overwrites true"),
                workload(RadosTrainingLoad.class, conf, "training", "coded"),
                List.of("vstart", "restart", "--dir", cluster, "mds.a"),
                client("ceph", conf, "fs volume create files"),
                workload(CephFsTrainingLoad.class, conf),
                client("ceph", conf, "-s"),
                client("radosgw-admin", conf, "user create --uid=training --display-name=Training"));
    }

    /** Returns the arguments with which {@code rados} writes a number of small objects. */
    private static String writes(int objects) {
        return "-p training bench " + STEP_SECONDS + " write -b 4096 --no-cleanup --max-objects "
                + TrainingLength.of(objects);
    }

    private static List<String> client(String program, String conf, String words) {
        return Stream.concat(Stream.of(program, "-c", conf), Stream.of(words.split(" ")))
                .toList();
    }

    /**
     * Returns the command line that runs a training workload with this JVM's class path. The workload is only a client
     * and records no AOT cache itself. The programs in {@code bin/} record the caches, because these must match the
     * production class path.
     */
    private static List<String> workload(Class<?> main, String... arguments) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String length = "-D" + TrainingLength.PROPERTY + "=" + TrainingLength.IS_BRIEF;
        List<String> command =
                new ArrayList<>(List.of(java, length, "-XX:TieredStopAtLevel=1", "--enable-native-access=ALL-UNNAMED"));
        command.addAll(List.of("-cp", CLASS_PATH, main.getName()));
        command.addAll(List.of(arguments));
        return command;
    }

    /**
     * Runs the training steps that record the AOT caches. Writing a cache takes seconds and replaces the previous one,
     * so each program records only in its last step. The OSD and the MDS record when a step restarts them.
     */
    private void record(List<List<String>> steps, Path work) throws IOException {
        List<String> programs = steps.stream().map(List::getFirst).toList();
        for (int i = 0; i < steps.size(); i++) {
            List<String> step = steps.get(i);
            String program = step.getFirst();
            boolean isLast = i == programs.lastIndexOf(program) && !program.equals("vstart");
            String recording = step.contains("restart") ? "ceph-osd ceph-mds" : isLast ? program : "";
            run(step, work, recording);
        }
    }

    private void trainServer(Path work) throws IOException, InterruptedException {
        try (FreePorts ports = new FreePorts()) {
            List<String> command = new ArrayList<>(List.of("spirula", "server", "--public-addr", "127.0.0.1"));
            command.addAll(List.of("--rgw-frontends", "endpoint=127.0.0.1:" + ports.reserve(10)));
            IntStream.rangeClosed(1, 4).forEach(disk -> command.add(work + "/disk" + disk));
            List<String> image = workload(RadosTrainingLoad.class, work + "/disk1/ceph.conf", "rbd");
            serveS3(command, CLUSTER_OBJECTS, List.of(image), work);
        }
    }

    private static List<String> gateway(Path work, String... store) throws IOException {
        var pem = ServerCertificate.selfSigned("localhost", List.of("127.0.0.1"), Instant.now(), BigInteger.ONE);
        Path file = Files.writeString(work.resolve(CERTIFICATE), pem.chain());
        Path key = Files.writeString(work.resolve("gateway.key"), pem.key());
        String frontends =
                "endpoint=127.0.0.1:0 ssl_endpoint=127.0.0.1:0 ssl_certificate=" + file + " ssl_private_key=" + key;
        return Stream.concat(Stream.of("radosgw", "--rgw-frontends", frontends), Stream.of(store))
                .toList();
    }

    /** Starts a program that serves S3, runs the S3 workload with that many objects and further steps, and stops it. */
    private void serveS3(List<String> program, int objects, List<List<String>> further, Path work)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of("--access-key", S3TrainingLoad.ACCESS_KEY, "--secret-key", S3TrainingLoad.SECRET_KEY));
        Process process =
                prepare(command, "radosgw radosgw-standalone spirula-server").start();
        // The end of the process also ends the reads of its output.
        CompletableFuture.delayedExecutor(2 * STEP_SECONDS, TimeUnit.SECONDS).execute(process::destroyForcibly);
        try (BufferedReader output = process.inputReader();
                Writer log = Files.newBufferedWriter(work.resolve(LOG), StandardOpenOption.APPEND)) {
            String line = output.readLine();
            while (line != null && !line.startsWith(ENDPOINT)) {
                log.write(line + "\n");
                line = output.readLine();
            }
            if (line == null) {
                throw new IOException(program.getFirst() + " has not started");
            }
            String endpoints = line.substring(ENDPOINT.length()).strip();
            run(
                    workload(S3TrainingLoad.class, endpoints, Integer.toString(objects), work + "/" + CERTIFICATE),
                    work,
                    "");
            for (List<String> step : further) {
                run(step, work, "");
            }
            process.toHandle().destroy(); // Process.destroy would also close the output.
            output.transferTo(log);
            process.waitFor();
        } finally {
            process.destroyForcibly();
        }
    }

    /**
     * Returns the process for a step, which is a command of {@code bin/} or an absolute path, with its arguments.
     *
     * @param recording the names of the AOT caches that the step and its children write, separated by spaces
     */
    private ProcessBuilder prepare(List<String> step, String recording) {
        List<String> command = new ArrayList<>(step);
        command.set(0, home.resolve("bin").resolve(step.get(0)).toString());
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("SPIRULA_AOT_CACHES", recording.isEmpty() ? "none" : recording);
        builder.environment().put("SPIRULA_AOT_OUTPUT", caches.toString());
        if (TrainingLength.IS_BRIEF) { // It ends before the optimizing compiler pays.
            builder.environment().putIfAbsent("SPIRULA_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        }
        return builder.redirectErrorStream(true);
    }

    private void run(List<String> step, Path work, String recording) throws IOException {
        String name = describe(step);
        progress.accept("training the AOT caches: " + name);
        var log = ProcessBuilder.Redirect.appendTo(work.resolve(LOG).toFile());
        Process process = prepare(step, recording).redirectOutput(log).start();
        process.getOutputStream().close();
        if (!ToolSupport.completesWithin(process.onExit(), Duration.ofSeconds(STEP_SECONDS))) {
            process.destroyForcibly();
            throw new IOException("'" + name + "' has not ended within " + STEP_SECONDS + " s");
        }
        if (process.exitValue() != 0) {
            throw new IOException("'" + name + "' has ended with code " + process.exitValue());
        }
    }

    /** Returns the words of a step without its options and paths. */
    private static String describe(List<String> step) {
        return step.stream()
                .filter(word -> !word.startsWith("-") && !word.contains("/"))
                .collect(Collectors.joining(" "));
    }
}
