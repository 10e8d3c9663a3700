package io.spirula.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.host.daemon.HostMemory;
import io.spirula.it.support.Tier;
import io.spirula.mgr.plan.Layout;
import io.spirula.rgw.daemon.StartupProvisioning;
import io.spirula.rgw.provision.Declared;
import io.spirula.rgw.provision.DeclaredPolicy;
import io.spirula.rgw.provision.DeclaredUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Renders the Helm chart without a cluster, as Argo CD does. */
@Tag(Tier.CI)
class ChartTest {
    private static final Path GUIDE = Path.of("../../docs/operate/kubernetes.md");

    /**
     * The columns are a value, and a text that only this value puts into the objects. The values of a paragraph are
     * rendered together, because each start of Helm takes a fifth of a second.
     */
    private static final String EFFECTS = """
        replicas=2                              | spirula-1.default.svc
        layout=copies=2                         | "layout":"copies=2"
        disks.count=2                           | /var/lib/ceph/disk1
        disks.size=3Ti                          | "storage":"3Ti"
        disks.storageClass=-                    | "storageClassName":""
        image.repository=a:5000/b               | "image":"a:5000/b:
        image.tag=next                          | :next"
        image.pullPolicy=Never                  | "imagePullPolicy":"Never"
        imagePullSecrets[0].name=a              | "imagePullSecrets":[{"name":"a"}]
        resources.requests.cpu=3                | "cpu":3
        resources.limits.memory=1.5G            | "memory":"1.5G"
        existingSecret=123a                     | "name":"123a","key":"cluster-secret"
        ifEmpty=fail                            | --if-empty=fail
        wrappingKey.existingSecret=b            | "name":"wrapping-key","secret":{"secretName":"b"
        wrappingKey.keys={none,b}               | none,file:/etc/spirula/wrapping-key/b
        config.osd.osd_max_backfills=2          | [osd]\\nosd_max_backfills = 2
        provisioning.buckets.abc={}             | --provision=/etc/spirula/provisioning/s3.yaml
        tls.existingSecret=c                    | ssl_port=7480
        service.type=NodePort                   | "type":"NodePort"
        service.port=80                         | "name":"s3","port":80
        service.consolePort=81                  | "name":"console","port":81
        service.annotations.on=service          | "annotations":{"on":"service"}
        ingress.className=d                     | "ingressClassName":"d"
        ingress.trustedProxies={10.1.0.0/16}    | 127.0.0.0/8,::1/128,10.1.0.0/16
        ingress.s3.host=s3                      | "port":{"name":"s3"}
        ingress.s3.virtualHostedBuckets=true    | rgw_dns_name = s3
        ingress.s3.tlsSecret=e                  | "secretName":"e","hosts":["s3","*.s3"]
        ingress.s3.annotations.on=s3            | "annotations":{"on":"s3"}
        ingress.console.host=console            | "port":{"name":"console"}
        ingress.console.tlsSecret=f             | "secretName":"f","hosts":["console"]
        ingress.console.annotations.on=console  | "annotations":{"on":"console"}
        networkPolicy.enabled=true              | "kind":"NetworkPolicy"
        networkPolicy.s3From=[{"a":1}]          | {"a":1}],"ports":[{"port":7480}]
        networkPolicy.consoleFrom=[{"a":2}]     | {"a":2}],"ports":[{"port":7481}]
        networkPolicy.radosFrom=[{"a":3}]       | {"a":3}],"ports":[{"port":7482,
        networkPolicy.metricsFrom=[{"a":4}]     | {"a":4}],"ports":[{"port":9283}]
        metrics.enabled=true                    | mgr/prometheus/always_on = true
        podDisruptionBudget.enabled=true        | "maxUnavailable":1
        antiAffinity=hard                       | "podAntiAffinity":{"required
        affinity.nodeAffinity.a=b               | "nodeAffinity":{"a":"b"},"podAnti
        nodeSelector.a=b                        | "nodeSelector":{"a":"b"}
        tolerations[0].key=a                    | "tolerations":[{"key":"a"}]
        topologySpreadConstraints[0].maxSkew=1  | "spirula"}},"maxSkew":1
        priorityClassName=a                     | "priorityClassName":"a"
        podAnnotations.annotated=pod            | "annotated":"pod"
        podLabels.labeled=pod                   | "labeled":"pod"
        podSecurityContext.runAsUser=7          | "runAsUser":7
        extraEnv[0].name=VARIABLE               | {"name":"VARIABLE"}
        extraVolumes[0].name=volume             | {"name":"volume"}
        extraVolumeMounts[0].name=mount         | {"name":"mount"}

        image.digest=sha256:DIGEST              | "image":"spirula@sha256:0
        metrics.serviceMonitor.enabled=true     | mgr/prometheus/always_on = true
        metrics.serviceMonitor.labels.a=monitor | "a":"monitor"
        fullnameOverride=store                  | store-0.default.svc
        """.replace("DIGEST", "0".repeat(64));

    private final Chart chart = new Chart("spirula");

    @Test
    void theChartPassesHelmsLinter() {
        chart.lint().ok();
    }

    @Test
    void aRenderingWithoutAClusterHasNoKeysAndNeverChanges() {
        assertThat(chart.render("")).isEqualTo(chart.render("")).doesNotContainKey("Secret/spirula");
        assertThat(chart.template("").out()).contains("set existingSecret");
    }

    @Test
    void everyValueHasItsEffect() throws IOException {
        String without = chart.render("podDisruptionBudget.enabled=false").toString();
        for (String paragraph : EFFECTS.split("\n\n", -1)) {
            String with = chart.render(paragraph.replaceAll(" +\\|.*", "")).toString();
            for (String text : paragraph.replaceAll(".*\\| ", "").lines().toList()) {
                assertThat(without).doesNotContain(text);
                assertThat(with).contains(text);
            }
        }
        ObjectNode defaults = defaults();
        defaults.remove(List.of("allowPause", "csi")); // Other classes test these.
        defaults.putObject("podSecurityContext");
        assertThat(leaves("", defaults))
                .allMatch(name -> EFFECTS.lines().anyMatch(row -> row.matches(Pattern.quote(name) + "[=.\\[].*")));
    }

    /** Helm drops a value that is null, as is a key without content in a file. */
    @Test
    void aSectionWithoutContentIsEmptyOrRefused() throws IOException {
        StringBuilder empty = new StringBuilder();
        for (Map.Entry<String, JsonNode> value : defaults().properties()) {
            String values = value.getKey() + "=null";
            if (value.getValue().isEmpty() && value.getValue().isContainerNode()) {
                empty.append(values).append(' ');
            } else if (value.getValue().isObject() && !value.getKey().equals("podSecurityContext")) {
                assertThat(chart.refusal(values)).contains(value.getKey());
            }
        }
        assertThat(chart.render(empty.toString())).isEqualTo(chart.render(""));
    }

    private static ObjectNode defaults() throws IOException {
        return (ObjectNode) Chart.parse(Files.readString(Chart.DIRECTORY.resolve("values.yaml")));
    }

    private static Stream<String> leaves(String prefix, JsonNode values) {
        return values.propertyStream()
                .flatMap(value ->
                        value.getValue().isObject() && !value.getValue().isEmpty()
                                ? leaves(prefix + value.getKey() + ".", value.getValue())
                                : Stream.of(prefix + value.getKey()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        replica=3                                          | replica
        replicas=-1                                        | replicas
        disks.sizes=1Gi                                    | sizes
        disks.size=10GB                                    | size
        disks.size=10Mi                                    | at least 500M
        fullnameOverride=no                                | does not read as text
        disks.count=0                                      | count
        image.repository=spirula:1                         | repository
        resources.limits.memory=1024m                      | memory
        resources.limits.memory=null                       | memory
        antiAffinity=yes                                   | antiAffinity
        config.globl.a=b                                   | globl
        layout=4+2 replicas=2 disks.count=4                | needs at least 3 replicas
        layout=2+2 disks.count=3                           | a disks.count of 4
        layout=2+2 replicas=3                              | needs at least 4 replicas
        ingress.s3.tlsSecret=a                             | need ingress.s3.host
        ingress.className=a                                | needs ingress.s3.host
        ingress.s3.host=a ingress.console.host=a           | must differ
        service.port=7481                                  | must differ
        networkPolicy.radosFrom=[{}]                       | need networkPolicy.enabled
        metrics.serviceMonitor.labels.a=b                  | needs metrics.serviceMonitor.enabled
        wrappingKey.keys={a}                               | needs wrappingKey.existingSecret
        podLabels={"app.kubernetes.io/name":"a"}           | selects the pods
        provisioning.buckets.abc.versionning=enabled       | versionning
        provisioning.users.a.keys=[{"access_key":"a","secret_key":"inline"}] | secret_key
        provisioning.buckets.abc={} config.global.rgw-provision-file=a | is also set by
        metrics.enabled=true config.osd.exporter-addr=a    | is also set by
        """)
    void aWrongValueIsRefusedWithOneLine(String values, String reason) {
        assertThat(chart.refusal(values)).contains(reason);
    }

    @ParameterizedTest
    @ValueSource(strings = {"copies=1", "copies=4", "1+2", "2+1", "2+2", "3+3", "4+3", "16+3", "17+2", "4+4", "x"})
    void theChartAcceptsTheLayoutsThatTheServerDoes(String layout) {
        String values = "replicas=20 layout=" + layout;
        if (catchThrowable(() -> Layout.parse(layout)) == null) {
            chart.template(values).ok();
        } else {
            assertThat(chart.refusal(values)).contains("is no layout");
        }
    }

    @Test
    void aPodMayHaveSeveralShardsOnItsOwnDisks() {
        chart.template("layout=4+2 replicas=3 disks.count=2").ok();
        chart.template("layout=2+2 disks.count=4").ok();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7})
    void theChartAsksForTheMemoryThatTheServerDoes(int disks) {
        Throwable refusal = catchThrowable(() -> new HostMemory(0, disks).requireEnough());
        long neededMiB = Long.parseLong(String.valueOf(refusal.getMessage()).replaceAll(".*needs (\\d+) MiB.*", "$1"));
        String values = "disks.count=" + disks + " resources.limits.memory=";
        chart.template(values + (neededMiB << 20)).ok();
        assertThat(chart.refusal(values + ((neededMiB << 10) - 1) + "Ki")).contains(neededMiB + "Mi");
    }

    @Test
    void neitherGrowingNorAnotherLayoutRestartsAPod() {
        assertThat(statefulSet("replicas=4 layout=2+2").at("/spec/template"))
                .isEqualTo(statefulSet("").at("/spec/template"));
    }

    @Test
    void changedOptionsRestartThePods() {
        assertThat(statefulSet("config.osd.osd_max_backfills=2").at("/spec/template"))
                .isNotEqualTo(statefulSet("").at("/spec/template"));
    }

    @Test
    void noImmutableFieldHasTheVersion() {
        ObjectNode set = statefulSet("podLabels.a=b");
        String version =
                set.at("/metadata/labels").get("app.kubernetes.io/version").asText();
        assertThat(set.at("/spec/selector").toString() + set.at("/spec/volumeClaimTemplates"))
                .contains("disk0")
                .doesNotContain(version, "\"a\"");
    }

    private ObjectNode statefulSet(String values) {
        return Objects.requireNonNull(chart.render(values).get("StatefulSet/spirula"));
    }

    @Test
    void onlyTheServersAreBehindTheServicesAndInTheBudget() {
        Map<String, ObjectNode> objects = chart.render("");
        assertThat(objects)
                .hasEntrySatisfying(
                        "Pod/spirula-test",
                        test -> assertThat(test.at("/metadata/labels"))
                                .noneMatch(label -> label.asText().equals("server")));
        assertThat(objects.values().stream()
                        .filter(object -> object.path("spec").has("selector")))
                .hasSize(5)
                .allMatch(object -> object.at("/spec/selector").toString().contains("component\":\"server"));
    }

    @Test
    void optionsReachTheDaemonsAsTheyWereGiven(@TempDir Path temp) throws IOException {
        Map<String, ObjectNode> objects =
                chart.render("config={\"client.rgw\":{\"a\":10000000,\"b\":\"x#y;z\\\\w\",\"c\":false,\"d\":0.5}}");
        String text = Objects.requireNonNull(objects.get("ConfigMap/spirula"))
                .at("/data/ceph.conf")
                .asText();
        assertThat(CephConf.load(Files.writeString(temp.resolve("conf"), text)).section("client.rgw"))
                .isEqualTo(Map.of("a", "10000000", "b", "x#y;z\\w", "c", "false", "d", "0.5"));
    }

    /** Fills the volume as the kubelet does, and reads it as the server does. */
    @Test
    void theProvisioningFileFindsItsSecrets(@TempDir Path temp) throws IOException {
        Path values = Files.writeString(temp.resolve("values.yaml"), """
                provisioning:
                  policies:
                    p:
                      Version: 2012-10-17
                      Statement: {Effect: Allow, Action: "s3:*", Resource: "arn:aws:s3:::a/${aws:username}/{{ <b> }}"}
                  users:
                    "007":
                      quota: {max_size: 1000000000000, max_objects: 10000000}
                      keys:
                        - access_key: {secretKeyRef: {name: "123", key: id}}
                          secret_key: &secret {secretKeyRef: {name: "123", key: "true"}}
                        - {access_key: "0123", secret_key: *secret}
                    nobody: {}
                  buckets: {abc: {}}
                """);
        JsonNode pod = Objects.requireNonNull(
                        new Chart("spirula", "--values=" + values).render("").get("StatefulSet/spirula"))
                .at("/spec/template");
        JsonNode sources = pod.at("/spec/volumes").findValue("projected").get("sources");
        for (JsonNode item : sources.at("/1/secret/items")) {
            Path file = temp.resolve(item.get("path").textValue());
            Files.createDirectories(file.getParent());
            String content = sources.at("/1/secret/name").textValue() + "-has-"
                    + item.get("key").textValue();
            Files.writeString(file, content, StandardOpenOption.CREATE_NEW);
        }
        JsonNode item = sources.at("/0/downwardAPI/items/0");
        String annotation = item.at("/fieldRef/fieldPath").asText().replaceAll(".*\\['|']", "");
        Path file = Files.writeString(
                temp.resolve(item.get("path").asText()),
                pod.at("/metadata/annotations").get(annotation).asText());

        List<Declared> declared = StartupProvisioning.read(
                Config.defaults().with(Map.of("rgw_provision_file", file.toString())), Map.of(), true);

        assertThat(declared)
                .map(Declared::subject)
                .containsExactly("policy p", "user 007", "user nobody", "bucket abc");
        assertThat(((DeclaredPolicy) declared.getFirst()).document()).contains("${aws:username}/{{ <b> }}");
        DeclaredUser user = (DeclaredUser) declared.get(1);
        assertThat(user.keys())
                .map(each -> each.key().accessKey() + " " + each.key().secretKey())
                .containsExactly("123-has-id 123-has-true", "0123 123-has-true");
        assertThat(user.settings().getFirst().description()).endsWith("1000000000000 bytes and 10000000 objects");
    }

    @Test
    void theNamesOfAllReleasesAreValidAndDistinct() {
        String longest = "a".repeat(52);
        List<String> names = Stream.of(
                        "spirula", "spirula-0", "spirula-headless", "1.x", "1-x", longest + 1, longest + 2)
                .flatMap(release -> new Chart(release).render("replicas=11").keySet().stream())
                .toList();
        assertThat(names)
                .doesNotHaveDuplicates()
                .allMatch(name -> name.matches("\\w+/[a-z]([-a-z0-9]{0,61}[a-z0-9])?"))
                .filteredOn(name -> name.startsWith("StatefulSet/"))
                .as("the label of a revision has 11 more characters")
                .allMatch(name -> name.matches("\\w+/.{1,52}"));
    }

    @Test
    void theGuideNamesEveryValueAndTheExamplesRender(@TempDir Path temp) throws IOException {
        String guide = Files.readString(GUIDE);
        String table = guide.substring(guide.indexOf("## Values"), guide.indexOf("## Troubleshooting"));
        assertThat(defaults().propertyStream().map(Map.Entry::getKey)).allMatch(name -> table.contains("`" + name));
        List<String> examples = Pattern.compile("(?s)```yaml\n(.*?)```")
                .matcher(guide)
                .results()
                .map(block -> block.group(1))
                .toList();
        Path values = Files.writeString(temp.resolve("values.yaml"), String.join("", examples));
        assertThat(new Chart("spirula", "--values=" + values).render(""))
                .containsKeys("Ingress/spirula-s3", "ServiceMonitor/spirula", "NetworkPolicy/spirula");
    }

    /** {@link KubernetesTest} runs the commands of the guide. */
    @Test
    void theTutorialChangesTheClusterAsTheGuideDoesAndNamesWhatTheChartHas() throws IOException {
        String tutorial = Files.readString(Path.of("../../docs/tutorials/kubernetes.md"));
        assertThat(Files.readAllLines(GUIDE))
                .containsAll(tutorial.lines()
                        .filter(line -> line.matches("(helm|kubectl delete) .*|export .*kubectl.*"))
                        .toList());
        String version = Chart.parse(Files.readString(Chart.DIRECTORY.resolve("Chart.yaml")))
                .get("version")
                .asText();
        assertThat(tutorial).contains("spirula-" + version + ".tgz");

        List<String> changes = tutorial.lines()
                .filter(line -> line.matches("helm (install|upgrade) .*"))
                .map(line -> line.replaceAll(".*?--set (\\S+)|.*", "$1 "))
                .toList();
        assertThat(changes.stream().map(chart::render))
                .map(objects -> Objects.requireNonNull(objects.get("StatefulSet/spirula")))
                .allSatisfy(pods -> assertThat(pods.toString())
                        .contains("\"name\":\"disk0\"", "\"storage\":\"10Gi\"", "\"containerPort\":7480"))
                .map(pods -> pods.at("/spec/replicas").asInt())
                .containsExactly(1, 3);
    }
}
