package io.spirula.it.upstream;

import io.spirula.it.client.ClientOnUpstream;
import io.spirula.it.gateway.RadosStoreOnUpstream;
import io.spirula.it.image.ImagesOnUpstream;
import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.interop.UpstreamCluster;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/**
 * Runs the tests of Spirula's clients on one upstream cluster. The classes are nested, so that they run in the same
 * JVM, one after the other. Each must use its own pools, and must stop no daemon.
 */
@SystemTest
@Tag(Tier.CI)
class OnUpstreamCephTest {
    private static UpstreamCluster shared;

    @BeforeAll
    static void start() throws IOException {
        UpstreamCeph.require();
        shared = UpstreamCluster.start(3, """
            paxos propose interval = 0.01
            paxos min wait = 0.005
            osd pool default pg num = 8
            mon max pg per osd = 1000
            """);
    }

    @AfterAll
    static void stop() {
        if (shared != null) {
            shared.close();
        }
    }

    @Nested
    class Client extends ClientOnUpstream {
        Client() {
            super(shared);
        }
    }

    @Nested
    class Images extends ImagesOnUpstream {
        Images() {
            super(shared);
        }
    }

    @Nested
    class GatewayStore extends RadosStoreOnUpstream {
        GatewayStore() {
            super(shared);
        }
    }

    @Nested
    class Snapshots extends SnapshotsOnUpstream {
        Snapshots() {
            super(shared);
        }
    }

    @Nested
    class Programs extends OurProgramsOnUpstream {
        Programs() {
            super(shared);
        }
    }
}
