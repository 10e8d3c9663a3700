package io.spirula.common.maps;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.mon.MonMap;
import java.util.TimeZone;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class ClusterMapDumpFormatsTest {
    private static final TimeZone HERE = TimeZone.getDefault();

    @BeforeAll
    static void thereWhereTheCorpusWasPrinted() {
        TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
    }

    @AfterAll
    static void hereAgain() {
        TimeZone.setDefault(HERE);
    }

    @Test
    void osdMapsArePrintedAsCephDid() {
        for (int epoch : new int[] {1, 3, 54, 75, 99}) {
            assertThat(OsdMapCorpus.map(epoch).print())
                    .as("epoch %d", epoch)
                    .isEqualTo(OtherMapsTest.resource("print-" + epoch + ".txt").utf8());
        }
    }

    @Test
    void theMonitorMapIsPrintedAsCephDid() {
        assertThat(MonMap.CODEC.fromBytes(OsdMapCorpus.file("monmap.bin")).print())
                .isEqualTo("""
            epoch 1
            fsid 5ef4e36c-5583-4fb8-a40b-d933d902eb1a
            last_changed 2026-11-22T10:26:11.662113+0000
            created 2026-11-22T10:26:11.662113+0000
            min_mon_release 16 (pacific)
            election_strategy: 1
            0: [v2:127.0.0.1:23300/0,v1:127.0.0.1:26789/0] mon.a
            """);
    }
}
