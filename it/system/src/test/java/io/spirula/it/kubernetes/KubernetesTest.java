package io.spirula.it.kubernetes;

import static io.spirula.it.kubernetes.KubernetesLab.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.it.guide.GuidePage;
import io.spirula.it.interop.Await;
import io.spirula.it.interop.Shell;
import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes one release of the Helm chart through the jobs and faults of docs/operate/kubernetes.md, while an S3 client
 * writes through its Service. After each step, the bucket must have every acknowledged change.
 */
@SystemTest
@Tag(Tier.Nightly.KUBERNETES)
class KubernetesTest {
    /** Whether a step may make requests fail after the SDK's retries. */
    private enum Outage {
        NONE,
        ALLOWED
    }

    private interface Step {
        void run() throws IOException;
    }

    private static final String NAMESPACE = "lifecycle";
    private static final String SERVERS = "app.kubernetes.io/component=server";
    private static final String KEYS = "kubectl get secret spirula -o jsonpath={.data}";

    private final Path work;
    private final GuidePage guide;
    private final KubernetesLab lab;
    private long stepStartNanos = System.nanoTime();

    KubernetesTest(@TempDir Path work) throws IOException {
        Prerequisites.installed("python3-boto3 jq curl", "/usr/lib/python3/dist-packages/boto3", "jq", "curl");
        UpstreamCeph.require();
        this.work = work;
        guide = new GuidePage("operate/kubernetes.md", work);
        lab = KubernetesLab.require(NAMESPACE, work);
    }

    @AfterEach
    void destroy() throws IOException {
        lab.close();
    }

    @Test
    void noStepLosesAnAcknowledgedWrite() throws IOException {
        try {
            follow("Installing", 0);
            runSteps();
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + lab.describe(), e);
        }
    }

    private void runSteps() throws IOException {
        String identity = identity();
        try (CheckedWriter writer = new CheckedWriter(lab, "spirula." + NAMESPACE + ".svc", work.resolve("errors"))) {
            step(writer, "installation", Outage.NONE, () -> awaitHealth(1));
            step(writer, "growth to three pods", Outage.NONE, this::grow);
            step(writer, "rolling upgrade", Outage.NONE, this::rollingUpgrade);
            step(writer, "eviction", Outage.NONE, this::evict);
            step(writer, "deletion of all pods", Outage.ALLOWED, this::deleteAllPods);
            step(writer, "reinstallation", Outage.ALLOWED, this::reinstall);
            step(writer, "loss of the first pod's volumes", Outage.NONE, this::loseFirstVolumes);
            step(writer, "fewer replicas without draining", Outage.ALLOWED, this::lowerReplicas);
            step(writer, "growth to four pods", Outage.NONE, () -> scale(4));
            step(writer, "removal of a pod", Outage.NONE, this::removePod);
            step(writer, "volumes for other pods", Outage.NONE, new CsiVolumes(lab)::enableAndUse);
        }
        assertThat(identity()).isEqualTo(identity);
    }

    private void step(CheckedWriter writer, String name, Outage outage, Step step) throws IOException {
        step.run();
        CheckedWriter.Report report = writer.verify();
        long now = System.nanoTime();
        System.out.printf(
                "%4d s: %s (%d changes, %d failed requests, slowest %d s, %d keys verified)%n",
                Duration.ofNanos(now - stepStartNanos).toSeconds(),
                name,
                report.acknowledged(),
                report.failed().size(),
                report.slowestSeconds(),
                report.keys());
        stepStartNanos = now;
        if (outage == Outage.NONE) {
            assertThat(report.failed()).as("failed requests in the %s", name).isEmpty();
        }
    }

    /** Runs a block of the guide. */
    private void follow(String heading, int block) {
        run(guide.blocks(heading).get(block));
    }

    /** Runs commands, in which an installation takes the current image. Its JVMs spare the optimizing compiler. */
    private void run(String commands) {
        String java = "extraEnv[0].name=SPIRULA_JAVA_OPTS,extraEnv[0].value=-XX:TieredStopAtLevel=1";
        String install = "helm install %s --set '%s'".formatted(lab.imageOptions(), java);
        lab.output(commands.replace("helm install", install).replaceAll("helm \\w+", "$0 --timeout 8m"));
    }

    private void grow() {
        follow("Growing", 0);
        awaitHealth(3);
        List<JsonNode> rules = json("osd crush rule dump").findParents("rule_id");
        for (JsonNode pool : json("osd pool ls detail")) {
            assertThat(pool.get("size").asInt()).as("copies of %s", pool).isEqualTo(3);
            JsonNode rule = rules.stream()
                    .filter(candidate -> candidate.get("rule_id").equals(pool.get("crush_rule")))
                    .findFirst()
                    .orElseThrow();
            assertThat(rule.get("steps").findValuesAsText("type")).containsExactly("host");
        }
        assertThat(ceph("health detail")).contains("NODE_REDUNDANCY");
    }

    private void rollingUpgrade() throws IOException {
        try (ReadinessWatch watch = new ReadinessWatch(lab, SERVERS, work.resolve("readiness"))) {
            run(guide.blocks("Upgrading").getFirst().replace("helm upgrade", "helm upgrade --set podLabels.new=yes"));
            assertThat(watch.unreadyPods())
                    .containsExactly(Set.of("spirula-2"), Set.of("spirula-1"), Set.of("spirula-0"));
        }
        awaitHealth(3);
    }

    /** The cordon keeps the evicted pod away, as in the drain of its node. */
    private void evict() {
        lab.output("kubectl cordon node");
        try {
            await("kubectl get pdb -o jsonpath={..disruptionsAllowed}", "1"::equals);
            eviction("spirula-2").ok();
            awaitCheck("SERVER_DOWN", "spirula-2");
            awaitCheck("PG_DEGRADED", "undersized");
            assertThat(eviction("spirula-1").err()).contains("disruption budget");
            assertThat(lab.output("""
                kubectl get endpointslices -l kubernetes.io/service-name=spirula \\
                  -o 'jsonpath={.items[*].endpoints[?(@.conditions.ready==true)].targetRef.name}'
                """).split(" ", -1)).containsExactlyInAnyOrder("spirula-0", "spirula-1");
        } finally {
            lab.output("kubectl uncordon node");
        }
        awaitHealth(3);
    }

    private Shell.Result eviction(String pod) {
        return lab.run("""
            echo '{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "%2$s"}}' |
              kubectl create --raw /api/v1/namespaces/%1$s/pods/%2$s/eviction -f -
            """.formatted(NAMESPACE, pod));
    }

    private void deleteAllPods() {
        lab.output("kubectl delete pods -l " + SERVERS);
        awaitHealth(3);
    }

    private void reinstall() {
        List<String> before = serviceAddresses();
        follow("Uninstalling", 0);
        follow("Uninstalling", 1);
        assertThat(serviceAddresses()).hasSameSizeAs(before).doesNotContainAnyElementsOf(before);
        awaitHealth(3);
    }

    private List<String> serviceAddresses() {
        return Stream.of(lab.output("kubectl get services -o jsonpath={..clusterIP}")
                        .split(" ", -1))
                .filter(address -> !address.equals("None"))
                .toList();
    }

    private void loseFirstVolumes() {
        String volume = "kubectl get pvc disk0-spirula-0 -o jsonpath={.spec.volumeName}";
        String before = lab.output(volume);
        follow("Replacing a lost volume", 0);
        awaitHealth(3);
        assertThat(lab.output(volume)).isNotEqualTo(before);
    }

    private void lowerReplicas() {
        upgrade("--set replicas=2");
        awaitCheck("SERVER_DOWN", "spirula-2");
        upgrade("--set replicas=1");
        await(
                "curl -s -m 20 http://spirula-0." + NAMESPACE + ".svc:7490/readyz",
                text -> text.contains("spirula-1") && text.contains("spirula-2"));
        scale(3);
    }

    private void removePod() {
        follow("Removing a pod", 0);
        awaitHealth(3);
        assertThat(lab.output("kubectl get pods,pvc,services,configmaps -o yaml"))
                .doesNotContain("spirula-3");
    }

    private void scale(int replicas) {
        upgrade("--set replicas=" + replicas);
        awaitHealth(replicas);
    }

    private void upgrade(String options) {
        lab.output("helm upgrade spirula $CHART --reset-then-reuse-values " + options);
    }

    /** Waits until the pods are ready, each is a host with one OSD, and the only warning is about the single node. */
    private void awaitHealth(int pods) {
        await(
                "kubectl get pods -l " + SERVERS
                        + " -o \"jsonpath={..conditions[?(@.type=='Ready')].status}{..deletionTimestamp}\"",
                "True ".repeat(pods).strip()::equals);
        await("kubectl exec spirula-0 -- ceph status --format json", status -> isSettled(status, pods));
        assertThat(json("osd tree").get("nodes"))
                .filteredOn(node -> node.get("type").asText().equals("host"))
                .allMatch(host -> host.get("children").size() == 1)
                .map(host -> host.get("name").asText())
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, pods).mapToObj(i -> "spirula-" + i).toList());
    }

    private static boolean isSettled(String text, int pods) {
        if (!text.strip().startsWith("{")) {
            return false;
        }
        JsonNode status = parse(text);
        // A busy machine delays heartbeats, and the warning about them lasts for 15 minutes.
        Set<String> expected = Set.of(
                pods == 1 ? "POOL_NO_REDUNDANCY" : "NODE_REDUNDANCY",
                "OSD_SLOW_PING_TIME_BACK",
                "OSD_SLOW_PING_TIME_FRONT");
        return status.at("/health/checks").properties().stream().allMatch(check -> expected.contains(check.getKey()))
                && status.at("/osdmap/num_osds").asInt() == pods
                && status.at("/osdmap/num_up_osds").asInt() == pods
                && status.at("/quorum").size() == pods
                && status.at("/pgmap/pgs_by_state")
                        .findValuesAsText("state_name")
                        .equals(List.of("active+clean"));
    }

    private void awaitCheck(String code, String detail) {
        await(
                "kubectl exec spirula-0 -- ceph health detail --format json",
                text -> text.strip().startsWith("{")
                        && parse(text).at("/checks/" + code).toString().contains(detail));
    }

    private void await(String command, Predicate<String> wanted) {
        Await.that(
                "as expected: " + command,
                PATIENCE,
                () -> {
                    Shell.Result result = lab.run(command);
                    return result.code() == 0 ? result.out() : result.toString();
                },
                wanted);
    }

    /** Returns the cluster's id and the keys in its Secret. */
    private String identity() {
        return ceph("fsid") + lab.output(KEYS);
    }

    private String ceph(String arguments) {
        return lab.output("kubectl exec spirula-0 -- ceph " + arguments);
    }

    private JsonNode json(String arguments) {
        return parse(ceph(arguments + " --format json"));
    }

    private static JsonNode parse(String text) {
        try {
            return new ObjectMapper().readTree(text);
        } catch (IOException e) {
            throw new AssertionError(text, e);
        }
    }
}
