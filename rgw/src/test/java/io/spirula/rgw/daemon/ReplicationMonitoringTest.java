package io.spirula.rgw.daemon;

import static io.spirula.common.mgrlink.GatewayStatusKeys.REPLICATION_BEHIND;
import static io.spirula.common.mgrlink.GatewayStatusKeys.REPLICATION_FAILING;
import static io.spirula.common.mgrlink.GatewayStatusKeys.REPLICATION_STOPPED;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.metrics.text.PrometheusTextWriter;
import io.spirula.rgw.replication.InMemoryReplication;
import io.spirula.rgw.replication.ReplicationState;
import io.spirula.rgw.replication.ReplicationStatus;
import io.spirula.rgw.replication.send.ReplicationAgent;
import io.spirula.rgw.s3.S3Fixture;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the metrics, the warnings and the status document of a bucket's replication to a target. */
class ReplicationMonitoringTest {
    private final InMemoryReplication link = new InMemoryReplication();
    private final S3Fixture s3 = link.source;
    private ReplicationAgent agent = link.start(s3);
    private Duration limit = Duration.ofMinutes(2);

    @BeforeEach
    void replicate() {
        link.enable("");
        link.pass(10);
    }

    private void put(String key) {
        assertThat(s3.sendAs("alice", "PUT", "/bkt/" + key, "data").status()).isEqualTo(200);
    }

    private String metrics(List<ReplicationStatus> statuses) {
        return ReplicationMetrics.add(new PrometheusTextWriter(), statuses, s3.now, "1")
                .toString();
    }

    private void assertMetric(String name, long value) {
        assertThat(metrics(agent.statuses()))
                .contains("ceph_rgw_replication_" + name + "{instance_id=\"1\",bucket=\"bkt\",target=\"offsite\"} "
                        + value + "\n");
    }

    private Map<String, String> warnings(List<ReplicationStatus> statuses) {
        var warnings = new ReplicationWarnings(() -> statuses, () -> limit, s3.gateway.clock());
        warnings.update();
        return warnings.report();
    }

    private Map<String, String> warnings() {
        return warnings(agent.statuses());
    }

    @Test
    void anOutageIsInTheMetricsAtOnceAndAWarningOnlyIfItLasts() {
        assertMetric("comparing", 0);
        link.isCut = true;
        put("a");
        put("b");
        link.pass(60);
        Map.of("stopped", 1, "pending_changes", 2, "pending_bytes", 8, "behind_seconds", 60, "failed_changes", 0)
                .forEach(this::assertMetric);
        assertThat(warnings()).isEmpty();

        link.pass(80);
        assertThat(warnings()).containsOnlyKeys(REPLICATION_STOPPED);
        assertThat(warnings().get(REPLICATION_STOPPED))
                .matches("1\nthe replication of bucket bkt to offsite is stopped since 2026.*Z: connection refused");
        limit = Duration.ZERO;
        assertThat(warnings()).isEmpty();

        limit = Duration.ofSeconds(1);
        link.isCut = false;
        link.pass(20);
        List.of("stopped", "pending_changes", "behind_seconds").forEach(name -> assertMetric(name, 0));
        assertThat(warnings()).isEmpty();
    }

    @Test
    void allGatewaysShowTheSameAndAWarningOutlastsTheSender() {
        link.isCut = true;
        put("a");
        link.pass(5);
        ReplicationAgent other = link.start(new S3Fixture(s3));
        link.pass(130);
        assertThat(metrics(other.statuses())).isEqualTo(metrics(agent.statuses()));
        Map<String, String> before = warnings();
        assertThat(before).containsOnlyKeys(REPLICATION_STOPPED);

        agent.close();
        agent = other;
        put("b");
        for (int second = 1; second <= 40; second++) {
            link.pass(1);
            assertThat(warnings()).isEqualTo(before);
            assertMetric("behind_seconds", 135 + second);
        }
        assertMetric("pending_changes", 2);
    }

    @Test
    void aFailureCountsOnlyUntilItsRetrySucceeds() {
        link.refuse("bad");
        put("bad");
        put("good");
        link.pass(30);
        Map.of("stopped", 0, "pending_changes", 1, "failed_changes", 1).forEach(this::assertMetric);
        assertThat(warnings()).isEmpty();
        link.pass(100);
        assertThat(warnings()).containsOnlyKeys(REPLICATION_FAILING);
        assertThat(warnings().get(REPLICATION_FAILING)).contains("now of 1 change(s)", "AccessDenied");

        link.refuse("other");
        link.pass(60);
        assertMetric("failed_changes", 0);
        assertThat(warnings()).isEmpty();
    }

    @Test
    void theBacklogOfARemovedTargetIsStillCounted() {
        link.replaceTarget(false);
        link.pass(70);
        put("a");
        link.pass(130);
        Map.of("stopped", 1, "pending_changes", 1).forEach(this::assertMetric);
        assertThat(warnings().get(REPLICATION_STOPPED)).contains("has no replication target offsite");
        link.replaceTarget(true);
        link.pass(80);
        assertThat(metrics(agent.statuses())).contains("state=\"current\"} 1");
    }

    @Test
    void nothingRemainsOfAReplicationThatHasBeenRemoved() {
        link.refuse("bad");
        put("bad");
        link.pass(130);
        assertThat(warnings()).isNotEmpty();
        s3.send("DELETE", "/bkt?replication");
        link.pass(5);
        assertThat(metrics(agent.statuses())).isEmpty();
        assertThat(warnings()).isEmpty();
        assertThat(s3.send("GET", "/bkt?replicationStatus").code()).isEqualTo("ReplicationConfigurationNotFoundError");
    }

    @Test
    void manyBucketsAreCountedButOnlyTheMostUrgentOnesAreNamed() {
        List<ReplicationStatus> all = IntStream.rangeClosed(1, 1500)
                .mapToObj(i -> new ReplicationStatus(
                        "b" + i,
                        "t",
                        "copy",
                        false,
                        new ReplicationState.Backlog(
                                1, 1, s3.now.minusSeconds(i).toEpochMilli(), 0, List.of()),
                        "",
                        ReplicationState.Trouble.NONE))
                .toList();
        assertThat(metrics(all))
                .contains("state=\"behind\"} 1500", "\"b1500\"", "\"b501\"")
                .doesNotContain("\"b500\"");
        assertThat(warnings(all).get(REPLICATION_BEHIND))
                .startsWith("1380\nthe replication of bucket b121 to t has 1 change(s) to send")
                .hasLineCount(1 + ReplicationWarnings.MAX_NAMED);
    }

    @Test
    void theStatusNeedsTheRightToReadTheConfigurationAndItsKeysTheRightToList() {
        link.refuse("secret");
        put("secret");
        link.pass(10);
        assertThat(s3.send("GET", "/bkt?replicationStatus").body())
                .contains("\"state\":\"failing\"", "\"key\":\"secret\"", "AccessDenied")
                .doesNotContain(InMemoryReplication.TARGET.secretKey());
        assertThat(s3.sendAs("bob", "GET", "/bkt?replicationStatus", "").status())
                .isEqualTo(403);

        s3.sendAs("alice", "PUT", "/bkt?policy", """
                {"Version": "2012-10-17", "Statement": [
                  {"Effect": "Allow", "Principal": {"AWS": "arn:aws:iam:::user/bob"},
                   "Action": "s3:GetReplicationConfiguration", "Resource": "arn:aws:s3:::bkt"},
                  {"Effect": "Allow", "Principal": {"AWS": "arn:aws:iam:::user/bob"}, "Action": "s3:ListBucket",
                   "Resource": "arn:aws:s3:::bkt", "Condition": {"StringEquals": {"s3:prefix": "bob/"}}}]}""");
        for (String query : List.of("", "&prefix=bob/")) {
            assertThat(s3.sendAs("bob", "GET", "/bkt?replicationStatus" + query, "")
                            .body())
                    .contains("\"failed_changes\":1")
                    .doesNotContain("secret");
        }
    }
}
