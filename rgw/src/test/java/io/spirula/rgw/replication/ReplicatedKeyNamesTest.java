package io.spirula.rgw.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.s3.S3Fixture;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the keys that a target treats in another way than Amazon S3 does. */
class ReplicatedKeyNamesTest {
    private final InMemoryReplication link = new InMemoryReplication();
    private final S3Fixture s3 = link.source;

    private void start() {
        link.enable("");
        link.start(s3);
    }

    private void change(String method, String key, String body) {
        assertThat(s3.sendAs("alice", method, "/bkt/" + key, body).status()).isBetween(200, 204);
        link.pass(10);
    }

    private String status(String key) {
        return s3.send("HEAD", "/bkt/" + key).headers().get("x-amz-replication-status", "");
    }

    private List<ReplicationMark> marks(String key) {
        return new ReplicationLog(
                        s3.gateway.metadata(),
                        s3.gateway.store(),
                        s3.gateway.ids(),
                        s3.gateway.buckets().find("", "bkt").join())
                .marksOf(Bytes.of(key), 10)
                .join();
    }

    /** MinIO refuses two slashes within a key (minio/minio#5874), but drops the slashes at its start. */
    @Test
    void aKeyThatTheTargetRenamesNeitherReplacesNorDeletesAnotherCopy() {
        link.rewrite = path -> path.replace("//", "/");
        start();
        change("PUT", "a", "right");

        change("PUT", "/a", "wrong");
        assertThat(link.target.send("GET", "/copy/a").body()).isEqualTo("right");
        assertThat(status("/a")).isEqualTo("FAILED");

        change("DELETE", "/a", "");
        link.pass(60);
        assertThat(link.target.send("GET", "/copy/a").body()).isEqualTo("right");
        assertThat(marks("/a")).isEmpty();
        assertThat(link.target.send("GET", "/copy?uploads").body()).doesNotContain("<Upload>");
    }

    @Test
    void aTargetThatKeepsSuchKeysGetsThem() {
        start();
        for (String key : List.of("/a", "a//b", "a/../b")) {
            change("PUT", key, key);
            assertThat(link.target.send("GET", "/copy/" + key).body()).isEqualTo(key);
        }
        assertThat(link.target.send("GET", "/copy?uploads").body()).doesNotContain("<Upload>");
    }

    /** MinIO has no versions of a folder. Its copy must not be written for ever, as one is in rustfs/rustfs#1742. */
    @Test
    void aFolderWithoutVersionsAtTheTargetFollowsItsCurrentVersion() {
        link.keepVersions();
        link.target.send("PUT", "/plain");
        link.rewrite = path -> path.replace("/copy/dir/", "/plain/dir/");
        start();

        change("PUT", "dir/", "");
        change("PUT", "dir/", "");
        assertThat(status("dir/")).isEqualTo("COMPLETED");

        String marker = s3.send("DELETE", "/bkt/dir/").headers().get("x-amz-version-id", "");
        link.pass(10);
        assertThat(link.target.send("HEAD", "/plain/dir/").status()).isEqualTo(404);
        assertThat(marks("dir/")).isEmpty();

        change("DELETE", "dir/?versionId=" + marker, "");
        assertThat(link.target.send("HEAD", "/plain/dir/").status()).isEqualTo(200);
        assertThat(marks("dir/")).isEmpty();
    }
}
