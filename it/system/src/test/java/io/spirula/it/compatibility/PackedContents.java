package io.spirula.it.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Await;
import io.spirula.librados.IoCtx;
import io.spirula.rgw.journal.PoolJournal;
import io.spirula.rgw.store.rados.GatewayPools;
import java.util.List;
import java.util.stream.IntStream;

/** A bucket on a cluster with packs and overflow segments, which release 0.1 does not have. */
record PackedContents(DiskCluster cluster, DiskGateway s3) implements Contents {
    private static final int OBJECTS = 10;
    private static final int VERSIONS = 60;

    @Override
    public void write(Round round) {
        String bucket = bucket(round);
        s3.ok("PUT", bucket, "");
        for (int i = 0; i < OBJECTS; i++) {
            s3.ok("PUT", bucket + "/" + i, small(round, i));
        }
        s3.ok("PUT", bucket + "/sse-s3", small(round, OBJECTS), "x-amz-server-side-encryption: AES256");
        s3.ok(
                "PUT",
                bucket + "?versioning",
                "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        for (int i = 0; i < VERSIONS; i++) {
            s3.ok("PUT", bucket + "/history", "version " + i);
        }
        if (round == Round.SETTLED) { // The other rounds have objects that still wait for their pack.
            Await.that("packed", () -> String.valueOf(isInDataPool(small(round, 0))), "true"::equals);
            assertThat(cluster.rados().ioCtx(GatewayPools.INDEX).objects())
                    .as("the overflow segments")
                    .anyMatch(object -> object.name().utf8().contains("+"));
        }
        s3.ok("DELETE", bucket + "/0?versionId=null", ""); // This leaves garbage in a pack.
    }

    private boolean isInDataPool(String text) {
        IoCtx pool = cluster.rados().ioCtx(GatewayPools.DATA);
        return pool.objects()
                .filter(object -> !PoolJournal.isPart(object.name().utf8()))
                .anyMatch(object -> pool.read(object.name(), 0, 1 << 20).utf8().contains(text));
    }

    @Override
    public void checkAndChange(Round round) {
        String bucket = bucket(round);
        assertThat(s3.send("anna", "GET", bucket + "/0", "").statusCode()).isEqualTo(404);
        for (int i = 1; i < OBJECTS; i++) {
            assertThat(s3.get(bucket + "/" + i)).isEqualTo(small(round, i));
        }
        assertThat(s3.get(bucket + "/sse-s3")).isEqualTo(small(round, OBJECTS));
        List<String> versions = history(bucket);
        assertThat(versions.reversed().stream().map(id -> s3.get(bucket + "/history?versionId=" + id)))
                .containsExactlyElementsOf(IntStream.range(0, VERSIONS)
                        .mapToObj(i -> "version " + i)
                        .toList());

        s3.ok("DELETE", bucket + "/history?versionId=" + versions.getLast(), "");
        assertThat(history(bucket)).isEqualTo(versions.subList(0, VERSIONS - 1));
        s3.ok("DELETE", bucket + "/1?versionId=null", "");
        assertThat(s3.send("anna", "GET", bucket + "/1", "").statusCode()).isEqualTo(404);
        assertThat(s3.get(bucket + "/2")).isEqualTo(small(round, 2));
    }

    private List<String> history(String bucket) {
        return S3Contents.elements(s3.get(bucket + "?versions&prefix=history"), "VersionId");
    }

    private static String bucket(Round round) {
        return "/packed-" + round;
    }

    private static String small(Round round, int number) {
        return round.data("small " + number, 200).utf8();
    }
}
