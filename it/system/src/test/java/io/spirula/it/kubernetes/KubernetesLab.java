package io.spirula.it.kubernetes;

import io.spirula.it.interop.Shell;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.tier.InstalledPrograms;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A namespace that enforces Pod Security "restricted", on a Kubernetes that {@code it/system/kubernetes/lab} runs. The
 * node has the image of the current build.
 *
 * <p>With {@code -Dspirula.it.kubernetes=DIR}, a test uses the lab that already runs in that directory, and leaves its
 * namespace there for inspection until its next run.
 */
final class KubernetesLab implements AutoCloseable {
    /** The deadline of one command or state, on a busy machine. */
    static final Duration PATIENCE = Duration.ofMinutes(8);

    private static final String PROGRAM =
            Path.of("kubernetes/lab").toAbsolutePath().toString();
    private static final String RUNNING_LAB = System.getProperty("spirula.it.kubernetes", "");

    private final Shell shell = new Shell(Map.of());
    private final String directory = RUNNING_LAB.isEmpty()
            ? Path.of("target/kubernetes").toAbsolutePath().toString()
            : RUNNING_LAB;
    private final String namespace;
    private final Path work;
    /** Locked while the lab is open, so that a test in another JVM waits for its turn. */
    private final FileChannel turn;

    private KubernetesLab(String namespace, Path work) throws IOException {
        this.namespace = namespace;
        this.work = work;
        turn = FileChannel.open(Path.of("target/kubernetes.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        turn.lock();
    }

    /**
     * Starts the lab. Skips the test if this machine cannot run it, or fails if CI=true.
     *
     * @param namespace also the tag of the image {@code spirula}
     * @param work an empty directory, in which commands run
     */
    static KubernetesLab require(String namespace, Path work) throws IOException {
        Prerequisites.root();
        Prerequisites.installed("e2fsprogs iproute2 nftables openssl", "mkfs.ext4", "ip", "nft", "openssl");
        if (RUNNING_LAB.isEmpty()) {
            InstalledPrograms.kubernetes();
        }
        KubernetesLab lab = new KubernetesLab(namespace, work);
        try {
            lab.start();
            return lab;
        } catch (AssertionError | IOException e) {
            lab.close();
            throw e;
        }
    }

    private void start() throws IOException {
        if (RUNNING_LAB.isEmpty()) {
            destroy(); // A test may have been killed.
            lab("start");
        }
        String image = work.resolve("image.tar").toString();
        String build = "bash ../../tools/packaging/src/main/dist/image.sh ../../tools/target/spirula \"$0\" > \"$1\"";
        shell.run(List.of("sh", "-c", build, "spirula:" + namespace, image), PATIENCE)
                .ok();
        lab("load", image);
        Files.delete(Path.of(image));
        Files.copy(Path.of(directory, "kubeconfig"), work.resolve("kubeconfig"));
        output("""
            kubectl config set-context --current --namespace %1$s
            kubectl delete namespace %1$s --ignore-not-found
            kubectl create namespace %1$s
            kubectl label namespace %1$s pod-security.kubernetes.io/enforce=restricted
            """.formatted(namespace));
        lab("reclaim");
    }

    /** Returns the options with which Helm installs the image of the current build. */
    String imageOptions() {
        return "--set image.repository=spirula,image.tag=" + namespace + ",image.pullPolicy=Never";
    }

    /** Returns the command line that runs a program with the cluster's network and DNS, and in this namespace. */
    List<String> command(String... words) {
        Stream<String> prefix = Stream.of(
                PROGRAM,
                "run",
                directory,
                "env",
                "--chdir=" + work,
                "HOME=" + work,
                "KUBECONFIG=" + work.resolve("kubeconfig"),
                "CHART=" + Path.of("../../tools/packaging/helm/spirula").toAbsolutePath());
        return Stream.concat(prefix, Stream.of(words)).toList();
    }

    /** Runs shell commands until one fails. They have kubectl, helm, and the chart's path in {@code $CHART}. */
    Shell.Result run(String commands) {
        return shell.run(command("bash", "-euo", "pipefail", "-c", commands), PATIENCE);
    }

    /** Runs shell commands that must succeed, and returns their output. */
    String output(String commands) {
        return run(commands).ok().out();
    }

    /** Returns the state of the pods, the latest events and the end of each pod's log, to explain a failure. */
    String describe() {
        Shell.Result result = run("""
            set +e
            kubectl get pods,pvc,pdb -o wide
            kubectl get events --sort-by .lastTimestamp | tail -n 30
            for pod in $(kubectl get pods -o name); do kubectl logs --prefix --tail 60 "$pod"; done
            """);
        return result.out() + result.err();
    }

    private void lab(String verb, String... arguments) {
        shell.run(
                        Stream.concat(Stream.of(PROGRAM, verb, directory), Stream.of(arguments))
                                .toList(),
                        PATIENCE)
                .ok();
    }

    private void destroy() {
        lab("stop");
        shell.run("rm", "-rf", directory).ok();
    }

    @Override
    public void close() throws IOException {
        try (turn) {
            if (RUNNING_LAB.isEmpty()) {
                destroy();
            }
        }
    }
}
