package io.spirula.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spirula.it.support.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Renders the Helm chart with a cluster in sight, as an installation or an upgrade does. */
@Tag(Tier.CI)
class ChartLookupTest {
    private static final String RESTART = " image.tag=next";

    private final FakeApiServer cluster;
    private final Chart chart;
    private Map<String, ObjectNode> installed = Map.of();

    ChartLookupTest(@TempDir Path temp) throws IOException {
        Path kubeconfig = temp.resolve("kubeconfig");
        chart = new Chart("spirula", "--dry-run=server", "--kubeconfig=" + kubeconfig);
        cluster = new FakeApiServer(kubeconfig);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void theKeysAreRandomAndGeneratedOnceOutsideOfTheRelease() {
        Map<String, ObjectNode> other = chart.render("");
        install(1, "");
        assertThat(other).containsKey("Secret/spirula").doesNotContainValue(object("Secret/spirula"));
        assertThat(object("Secret/spirula").at("/metadata/annotations").has("helm.sh/hook"))
                .as("a rollback or an uninstallation would change a Secret that is part of the release")
                .isTrue();
        assertThat(chart.render("")).doesNotContainKey("Secret/spirula");
    }

    @Test
    void newStorageClassesEncryptAndExistingOnesKeepTheirParameters() {
        String drivers = "csi.rbd.enabled=true csi.rbd.namespace= csi.cephfs.enabled=true csi.cephfs.namespace=";
        install(1, drivers);
        assertThat(object("StorageClass/spirula-cephfs")
                        .at("/parameters/kernelMountOptions")
                        .asText())
                .isEqualTo("ms_mode=secure");
        ObjectNode images = object("StorageClass/spirula-rbd");
        assertThat(images.at("/parameters/mapOptions").asText()).isEqualTo("krbd:ms_mode=secure");
        images.withObject("parameters").put("mapOptions", "krbd:ms_mode=prefer-crc");
        assertThat(chart.render(drivers)).containsEntry("StorageClass/spirula-rbd", images);
    }

    @Test
    void aLostSecretIsNotReplaced() {
        install(1, "");
        cluster.remove("secrets/");
        assertThat(chart.refusal("")).contains("claims exist, but not its Secret spirula");
    }

    @Test
    void anExistingSecretMustBeComplete() {
        assertThat(chart.refusal("existingSecret=own")).contains("has no Secret own");
        String secret = "{apiVersion: v1, kind: Secret, metadata: {name: own}, data: {access-key: YQ==, %s}}";
        cluster.put(Chart.parse(secret.formatted("cluster-secret: YQ==")));
        assertThat(chart.refusal("existingSecret=own")).contains("lacks the key secret-key");
        cluster.put(Chart.parse(secret.formatted("secret-key: YQ==, cluster-secret: YQ==")));
        assertThat(chart.refusal("existingSecret=own")).contains("at least 32 characters");
        cluster.put(Chart.parse(secret.formatted("secret-key: YQ==, cluster-secret: " + "YWFh".repeat(11))));
        assertThat(chart.render("existingSecret=own").keySet()).noneMatch(name -> name.startsWith("Secret/"));
    }

    @Test
    void noPodIsStoppedForATemplateThatCannotRun() {
        install(1, "");
        assertThat(chart.refusal("tls.existingSecret=typo")).contains("tls.existingSecret", "has no Secret typo");
        String key = """
                provisioning.users.a.keys=[{"access_key":"a","secret_key":{"secretKeyRef":{"name":"%s","key":"%s"}}}]""";
        assertThat(chart.refusal(key.formatted("typo", "secret-key"))).contains("no Secret typo");
        assertThat(chart.refusal(key.formatted("spirula", "typo"))).contains("with the key typo");
        chart.template(key.formatted("spirula", "secret-key")).ok();
        assertThat(chart.refusal("resources.requests.memory=2Gi")).contains("must not exceed");
    }

    @Test
    void aPodIsListedForAsLongAsItHasAVolume() {
        install(3, "");
        cluster.remove("persistentvolumeclaims/disk0-spirula-1");
        claim("disk0-spirula-10", "volumeName: a");
        claim("disk0-spirula-3", ""); // No volume was ever bound to this claim.
        claim("disk0-other-spirula-4", "volumeName: a");
        installed = chart.render("replicas=1");
        assertThat(object("ConfigMap/spirula").at("/data/peers").asText().lines())
                .containsExactly("spirula-0.default.svc", "spirula-2.default.svc", "spirula-10.default.svc");
        assertThat(installed).containsKey("Service/spirula-2").doesNotContainKey("Service/spirula-1");
    }

    @Test
    void otherDisksNeedTheProcedureOfTheGuide() {
        install(1, "");
        chart.template("disks.size=10240Mi").ok();
        for (String values : new String[] {"disks.size=20Gi", "disks.count=2", "disks.storageClass=-"}) {
            assertThat(chart.refusal(values)).contains("count=1, size=10Gi", "Changing the disks");
        }
        cluster.remove("statefulsets/");
        chart.template("disks.size=20Gi disks.count=2").ok();
        claim("disk1-spirula-0", "volumeName: a");
        assertThat(chart.refusal("")).contains("leaves out the claim disk1-spirula-0");
    }

    @Test
    void anotherLayoutNeedsTheProcedureOfTheGuide() {
        install(4, "");
        assertThat(chart.refusal("replicas=4 layout=2+2")).contains("is auto", "Changing the layout");
        object("ConfigMap/spirula").withObject("data").put("layout", "2+2");
        chart.template("replicas=4 layout=2+2").ok();
        assertThat(chart.template("replicas=4").ok().out())
                .as("the default keeps a pinned layout")
                .contains("layout: \"2+2\"");
    }

    @Test
    void noUpgradeStopsASecondPod() {
        install(3, "");
        chart.template("replicas=3" + RESTART).ok();
        assertThat(chart.refusal("replicas=2" + RESTART)).contains("restarting spirula-1 without spirula-2");
        pod(0, "old", false);
        assertThat(chart.refusal("replicas=3" + RESTART)).contains("restarting spirula-2 without spirula-0");
        chart.template("replicas=3 allowPause=true" + RESTART).ok();
        chart.template("replicas=4").ok();
        cluster.remove("pods/spirula-0");
        assertThat(chart.refusal("replicas=3" + RESTART)).contains("without spirula-0");
    }

    @Test
    void aCodeWithThreeParityShardsSparesASecondPod() {
        install(7, "layout=4+3");
        pod(0, "old", false);
        chart.template("replicas=7 layout=4+3" + RESTART).ok();
        pod(1, "old", false);
        assertThat(chart.refusal("replicas=7 layout=4+3" + RESTART)).contains("without spirula-0, spirula-1");
    }

    @Test
    void anUpgradeMayRepairAStuckRolloutOrAPausedCluster() {
        install(3, "");
        status().put("updateRevision", "new");
        pod(2, "new", false);
        chart.template("replicas=3" + RESTART).ok();
        pod(2, "new", true);
        pod(1, "new", false);
        chart.template("replicas=3" + RESTART).ok();
        pod(0, "old", false);
        assertThat(chart.refusal("replicas=3" + RESTART)).contains("without spirula-0 would");
        status().remove("readyReplicas");
        chart.template("replicas=3" + RESTART).ok();
    }

    /** Gives the cluster the objects of a release, and those that the StatefulSet's controller adds. */
    private void install(int replicas, String values) {
        installed = chart.render("replicas=" + replicas + " " + values);
        installed.values().forEach(cluster::put);
        status().put("readyReplicas", replicas).put("currentRevision", "old").put("updateRevision", "old");
        for (int ordinal = 0; ordinal < replicas; ordinal++) {
            claim("disk0-spirula-" + ordinal, "volumeName: a");
            pod(ordinal, "old", true);
        }
    }

    private ObjectNode object(String name) {
        return Objects.requireNonNull(installed.get(name), name);
    }

    private ObjectNode status() {
        return object("StatefulSet/spirula").withObject("status");
    }

    private void claim(String name, String spec) {
        cluster.put(Chart.parse("{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: %s}, spec: {%s}}"
                .formatted(name, spec)));
    }

    private void pod(int ordinal, String revision, boolean isReady) {
        cluster.put(Chart.parse("""
            apiVersion: v1
            kind: Pod
            metadata: {name: spirula-%d, labels: {controller-revision-hash: %s}}
            status: {conditions: [{type: Initialized, status: "True"}, {type: Ready, status: "%s"}]}
            """.formatted(ordinal, revision, isReady ? "True" : "False")));
    }
}
