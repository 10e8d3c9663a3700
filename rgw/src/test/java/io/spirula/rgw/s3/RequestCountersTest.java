package io.spirula.rgw.s3;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RequestCountersTest {
    @Test
    void requestsAreCountedByKindAndResult() {
        S3Fixture s3 = new S3Fixture();
        s3.send("PUT", "/bucket");
        s3.sendAs("alice", "PUT", "/bucket/a", "hello");
        s3.send("GET", "/bucket/a");
        s3.send("HEAD", "/bucket/a");
        s3.send("GET", "/bucket/missing");
        s3.sendAs("bob", "PUT", "/bucket/a", "denied");
        assertThat(s3.metrics())
                .contains(
                        "ceph_rgw_req 6\n",
                        "ceph_rgw_failed_req 2\n",
                        "ceph_rgw_get 2\n",
                        "ceph_rgw_get_b 5\n",
                        "ceph_rgw_get_initial_lat_count 2\n",
                        "ceph_rgw_put 1\n",
                        "ceph_rgw_put_b 5\n");
    }

    @Test
    void failuresOfBackgroundTasksAreCounted() {
        S3Fixture s3 = new S3Fixture();
        assertThat(s3.metrics()).contains("ceph_rgw_background_failures 0\n");
        s3.gateway.background().failed("collect garbage", "no reply");
        assertThat(s3.metrics()).contains("ceph_rgw_background_failures 1\n");
    }
}
