package io.spirula.it.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.librados.RadosBuilder;
import io.spirula.testing.InProcessCluster;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the client's tests on Spirula. */
@Tag(Tier.CI)
class ClientOnSpirulaTest extends AdminContract {
    private final InProcessCluster cluster = InProcessCluster.builder().osds(3).start();

    @Override
    RadosBuilder startCluster() {
        return cluster.client();
    }

    @Override
    void stopCluster() {
        cluster.close();
    }

    @Test
    void anUploadSurvivesTheLossOfAnOsd() throws IOException {
        byte[] data = random(20 * MIB);
        film().uploadFrom(out -> {
            out.write(data, 0, 13 * MIB);
            cluster.stopOsd(0);
            out.write(data, 13 * MIB, 7 * MIB);
        });
        assertThat(contents(film())).isEqualTo(Bytes.wrap(data));
        film().remove();
        cluster.startOsd(0);
    }
}
