package io.spirula.rgw.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.rgw.replication.InMemoryReplication;
import io.spirula.rgw.s3.S3Fixture;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that lifecycle rules wait for the copies at a bucket's replication target. */
class ReplicatedLifecycleTest {
    private final InMemoryReplication link = new InMemoryReplication();
    private final S3Fixture s3 = link.source;

    private void configure(String actions) {
        String rules = "<LifecycleConfiguration><Rule><ID>r</ID><Status>Enabled</Status><Filter/>" + actions
                + "</Rule></LifecycleConfiguration>";
        assertThat(s3.sendAs("alice", "PUT", "/bkt?lifecycle", rules).body()).isEmpty();
    }

    private void put(String... keys) {
        List.of(keys).forEach(key -> s3.sendAs("alice", "PUT", "/bkt/" + key, "data"));
    }

    private void applyRulesDaysLater() {
        link.skip(Duration.ofDays(3));
        new LifecycleWorker(
                        s3.gateway.metadata(),
                        s3.gateway.storage(),
                        s3.gateway.ids(),
                        s3.gateway.background(),
                        Duration.ofDays(1))
                .run()
                .join();
    }

    private static List<String> keys(S3Fixture gateway, String bucket, String element) {
        return gateway.send("GET", bucket + "?versions").xml("ListVersionsResult").all(element).stream()
                .map(version -> version.required("Key"))
                .toList();
    }

    @Test
    void pendingAndFailedObjectsExpireOnlyAfterTheirCopies() {
        configure("<Expiration><Days>1</Days></Expiration>");
        put("in/existing");
        link.enable("in/");
        put("in/new", "in/refused", "out");
        applyRulesDaysLater();
        assertThat(keys(s3, "/bkt", "Version")).containsExactly("in/existing", "in/new", "in/refused");

        link.refuse("in/refused");
        link.start(s3);
        link.pass(10);
        assertThat(keys(link.target, "/copy", "Version")).containsExactly("in/existing", "in/new");
        applyRulesDaysLater();
        assertThat(keys(s3, "/bkt", "Version")).containsExactly("in/refused");

        s3.send("DELETE", "/bkt?replication");
        applyRulesDaysLater();
        assertThat(keys(s3, "/bkt", "Version")).isEmpty();
    }

    @Test
    void olderVersionsAndDeleteMarkersStayUntilTheTargetHasThem() {
        link.keepVersions();
        configure("<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>"
                + "<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>");
        link.enable("");
        link.start(s3);
        put("deleted");
        link.pass(10);
        link.isCut = true;
        put("replaced", "replaced");
        s3.send("DELETE", "/bkt/deleted");
        applyRulesDaysLater();
        applyRulesDaysLater();
        assertThat(keys(s3, "/bkt", "Version")).containsExactly("replaced", "replaced");
        assertThat(keys(s3, "/bkt", "DeleteMarker")).containsExactly("deleted");

        link.isCut = false;
        link.pass(30);
        applyRulesDaysLater();
        assertThat(keys(s3, "/bkt", "Version")).containsExactly("replaced");
        assertThat(keys(s3, "/bkt", "DeleteMarker")).isEmpty();
        assertThat(keys(link.target, "/copy", "Version")).containsExactly("deleted", "replaced", "replaced");
        assertThat(keys(link.target, "/copy", "DeleteMarker")).containsExactly("deleted");
    }
}
