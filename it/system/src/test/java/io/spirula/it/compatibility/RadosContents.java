package io.spirula.it.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.EventPosition;
import io.spirula.librados.IoCtx;
import io.spirula.librados.LockRequest;
import io.spirula.librados.RadosException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Objects in replicated, compressed and erasure-coded pools, with snapshots, omaps, locks and events. */
record RadosContents(DiskCluster cluster) implements Contents {
    private static final List<String> POOLS = List.of("replicated", "compressed", "erasure");
    private static final List<String> ALGORITHMS = List.of("lz4", "zstd");
    static final int SIZE = 150_001;
    private static final Bytes PATCH = Bytes.of("patch");

    @Override
    public void prepare() {
        cluster.ceph("osd pool create replicated 2");
        cluster.ceph("osd pool application enable replicated spirula");
        cluster.ceph("osd pool application set replicated spirula events 1000");
        cluster.ceph("osd pool create compressed 1");
        cluster.ceph("osd pool set compressed compression_mode force");
        cluster.ceph("osd erasure-code-profile set small k=2 m=1 crush-failure-domain=osd");
        cluster.ceph("osd pool create erasure 1 1 erasure small");
        cluster.ceph("osd pool set erasure allow_ec_overwrites true");
    }

    @Override
    public void write(Round round) {
        for (String algorithm : ALGORITHMS) {
            cluster.ceph("osd pool set compressed compression_algorithm " + algorithm);
            cluster.rados().waitForLatestOsdMap();
            io("compressed", round).writeFull(Bytes.of(algorithm), round.data(algorithm, SIZE));
        }
        for (String pool : POOLS) {
            IoCtx io = io(pool, round);
            io.writeFull(Bytes.of("cloned"), round.data(pool, SIZE));
            io.setXattr(Bytes.of("cloned"), "color", round.data("xattr", 300));
            io.writeFull(Bytes.of("removed"), round.data("removed", 100));
            io.write(Bytes.of("sparse"), 100_000, PATCH);
            io.createSnapshot(round.toString());
            io.write(Bytes.of("cloned"), 5000, PATCH);
            io.remove("removed");
        }
        IoCtx io = io("replicated", round);
        io.setOmap(Bytes.of("cloned"), omap(round, 3));
        io.setOmap(Bytes.of("sparse"), omap(round, 300));
        io.lockExclusive(Bytes.of("sparse"), LockRequest.of("lock").withCookie("cookie"));
    }

    @Override
    public void checkAndChange(Round round) {
        for (String algorithm : ALGORITHMS) {
            assertThat(read(io("compressed", round), algorithm)).isEqualTo(round.data(algorithm, SIZE));
        }
        IoCtx replicated = io("replicated", round);
        assertThat(replicated.omap(Bytes.of("cloned"))).isEqualTo(omap(round, 3));
        assertThat(replicated.omap(Bytes.of("sparse"))).isEqualTo(omap(round, 300));
        assertThat(replicated.lockInfo(Bytes.of("sparse"), "lock").lockers()).hasSize(1);
        assertThat(replicated
                        .withAllNamespaces()
                        .events(EventPosition.START, 1000)
                        .events())
                .anyMatch(event -> event.namespace().equals(replicated.namespace())
                        && event.object().utf8().equals("removed"));
        replicated.setOmap(Bytes.of("sparse"), omap(round, 320));
        assertThat(replicated.omap(Bytes.of("sparse"))).isEqualTo(omap(round, 320));
        for (String pool : POOLS) {
            IoCtx io = io(pool, round);
            byte[] patched = round.data(pool, SIZE).toArray();
            PATCH.copyTo(patched, 5000);
            assertThat(io.objects().map(object -> object.name().utf8())).contains("cloned", "sparse");
            assertThatThrownBy(() -> io.stat("removed")).isInstanceOf(RadosException.NotFound.class);
            assertThat(read(io, "cloned")).isEqualTo(Bytes.wrap(patched));
            assertThat(read(io, "sparse")).isEqualTo(Bytes.concat(List.of(Bytes.zeros(100_000), PATCH)));
            assertThat(io.xattr(Bytes.of("cloned"), "color")).isEqualTo(round.data("xattr", 300));
            assertThat(read(io.atSnapshot(round.toString()), "removed")).isEqualTo(round.data("removed", 100));

            io.rollback(Bytes.of("cloned"), round.toString());
            io.append(Bytes.of("cloned"), PATCH);
            io.removeSnapshot(round.toString());
            assertThat(read(io, "cloned")).isEqualTo(Bytes.concat(List.of(round.data(pool, SIZE), PATCH)));
        }
    }

    private IoCtx io(String pool, Round round) {
        return cluster.rados().ioCtx(pool).withNamespace(round.toString());
    }

    private static Bytes read(IoCtx io, String object) {
        return Bytes.wrap(io.read(object));
    }

    static Map<Bytes, Bytes> omap(Round round, int keys) {
        return IntStream.range(0, keys)
                .boxed()
                .collect(Collectors.toMap(i -> Bytes.of("key" + i), i -> round.data("value" + i, 60)));
    }
}
