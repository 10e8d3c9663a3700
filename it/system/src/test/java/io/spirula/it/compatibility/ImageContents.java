package io.spirula.it.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.RadosException;
import io.spirula.rbd.Image;
import io.spirula.rbd.ImageOptions;
import io.spirula.rbd.Rbd;
import io.spirula.rbd.TrashedImage;
import java.time.Duration;
import java.util.List;

/** An rbd image with metadata and a snapshot, and a clone of that snapshot in the trash. */
record ImageContents(DiskCluster cluster) implements Contents {
    private static final int SIZE = 20_000;

    /** The data crosses the end of the first object. */
    private static final long OFFSET = (4 << 20) - 10_000;

    @Override
    public void prepare() {
        cluster.rados().createPool("rbd");
    }

    @Override
    public void write(Round round) {
        Rbd rbd = Rbd.of(cluster.rados().ioCtx("rbd"));
        rbd.create(round.toString(), 16 << 20);
        try (Image image = rbd.open(round.toString())) {
            image.write(OFFSET, round.data("snapshot", SIZE));
            image.createSnapshot("base");
            image.protectSnapshot("base");
            image.write(OFFSET, round.data("head", SIZE));
            image.setMetadata("owner", "anna");
        }
        try (Image base = rbd.openSnapshot(round.toString(), "base")) {
            rbd.clone(base, round + "-clone", ImageOptions.DEFAULT);
        }
        rbd.moveToTrash(round + "-clone", Duration.ZERO);
    }

    @Override
    public void checkAndChange(Round round) {
        Rbd rbd = Rbd.of(cluster.rados().ioCtx("rbd"));
        try (Image image = rbd.open(round.toString())) {
            assertThat(image.size()).isEqualTo(16 << 20);
            assertThat(image.read(OFFSET, SIZE)).isEqualTo(round.data("head", SIZE));
            assertThat(image.metadata()).containsEntry("owner", "anna");
            assertThatThrownBy(() -> image.removeSnapshot("base")).isInstanceOf(RadosException.class);
        }
        TrashedImage trashed = rbd.listTrash().stream()
                .filter(image -> image.name().equals(round + "-clone"))
                .findFirst()
                .orElseThrow();
        rbd.restore(trashed.id(), trashed.name());
        try (Image clone = rbd.open(trashed.name())) {
            clone.write(OFFSET + SIZE, round.data("clone", SIZE));
            assertThat(clone.read(OFFSET, 2 * SIZE))
                    .isEqualTo(Bytes.concat(List.of(round.data("snapshot", SIZE), round.data("clone", SIZE))));
        }
    }
}
