package io.spirula.it.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Await;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Executes docs/operate/replication.md with a real MinIO, whose keys have only the rights that the page lists. */
@SystemTest
@Tag(Tier.Nightly.GUIDES)
class ReplicationGuideTest {
    private static final String ENVIRONMENT = """
            export AWS_ACCESS_KEY_ID=copier AWS_SECRET_ACCESS_KEY=copier-secret AWS_DEFAULT_REGION=us-east-1
            export MC_HOST_other=http://root:root-secret@127.0.0.1:9000
            export MC_HOST_here=http://root:root-secret@127.0.0.1:9100
            """;
    private static final String START_MINIO = """
            MINIO_UPDATE=off MINIO_BROWSER=off \\
                minio server /tmp/minio --address 127.0.0.1:9000 --certs-dir /tmp/certs > minio.log 2>&1 &
            echo $! > minio.pid
            curl -fs --retry 120 --retry-delay 1 --retry-all-errors http://127.0.0.1:9000/minio/health/cluster
            mc mb --with-versioning other/photos-copy
            echo '{"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": [RIGHTS],
                "Resource": ["arn:aws:s3:::photos-copy", "arn:aws:s3:::photos-copy/*"]}]}' > policy.json
            mc admin policy create other copier policy.json
            mc admin user add other copier copier-secret
            mc admin policy attach other copier --user copier
            """;
    private static final String START_GATEWAY = """
            radosgw --standalone /tmp/s3 --port 9100 > s3.log 2>&1 &
            echo $! > s3.pid
            curl -fs --retry 120 --retry-delay 1 --retry-all-errors http://127.0.0.1:9100/minio/health/live
            """;

    private final MinioShell programs = new MinioShell();
    private final GuidePage page;

    ReplicationGuideTest(@TempDir Path temp) throws IOException {
        page = new GuidePage("operate/replication.md", temp);
    }

    @AfterEach
    void stop() {
        run("kill -9 $(cat *.pid) || true");
    }

    private String run(String commands) {
        return programs.run(page, ENVIRONMENT + commands);
    }

    private static String text() throws IOException {
        return Files.readString(Path.of("../../docs/operate/replication.md"));
    }

    private String versions(String bucket) {
        return run(
                "mc ls --json --recursive --versions " + bucket + " | jq -c '[.key, .etag, .size, .isDeleteMarker]'");
    }

    private void awaitCurrent() {
        Await.that(
                "current",
                Duration.ofMinutes(3),
                () -> run(page.blocks("Check the copy").getFirst()),
                status -> status.contains("\"current\""));
    }

    @Test
    void aBucketIsCopiedToMinioAndRestoredFromThere() throws IOException {
        Prerequisites.installed("curl jq", "curl", "jq");
        String rights = Pattern.compile("`(s3:[\\w*]+)`")
                .matcher(text())
                .results()
                .map(right -> '"' + right.group(1) + '"')
                .collect(Collectors.joining(","));
        run(START_MINIO.replace("RIGHTS", rights) + START_GATEWAY + """
                echo text > small
                head -c 6000000 /dev/urandom > large
                mc mb --with-versioning here/photos
                mc cp --tags colour=red --attr author=Anna small here/photos/a
                mc put --part-size 5MiB large here/photos/a
                """);
        run(String.join("", page.blocks("Replicate a bucket")));
        awaitCurrent();
        String example = text().replaceFirst("(?s).*```python\n(.*?)```.*", "$1");
        run("AWS_ACCESS_KEY_ID=root AWS_SECRET_ACCESS_KEY=root-secret /usr/bin/python3 <<'END'\n" + example + "END\n"
                + "mc cp small here/photos/b; mc tag set here/photos/a k=v; mc rm here/photos/b");
        awaitCurrent();
        assertThat(run(page.blocks("Check the copy").getLast()))
                .isEqualTo("photos: 4 versions, 0 missing, 0 different, 0 pending, 0 extra\n");
        String versions = versions("here/photos");
        assertThat(versions("other/photos-copy")).isEqualTo(versions).hasLineCount(4);

        run("kill -9 $(cat s3.pid); timeout 60 tail --pid $(cat s3.pid) -f /dev/null; rm -r /tmp/s3\n" + START_GATEWAY);
        run(String.join("", page.blocks("Restore from the copy")));
        assertThat(versions("here/photos")).isEqualTo(versions);
        run("mc cat here/photos/a | cmp - large");
        run(String.join("", page.blocks("Replicate a bucket")));
        awaitCurrent();
        assertThat(versions("other/photos-copy")).isEqualTo(versions);

        run("mc cp small here/photos/a/hidden");
        awaitCurrent();
        assertThat(run(page.blocks("Check the copy").getLast())).contains("unlisted: a/hidden", "1 unlisted");
    }
}
