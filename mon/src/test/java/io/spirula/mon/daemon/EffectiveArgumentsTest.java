package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.mon.PoolOp;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EffectiveArgumentsTest {
    private final TestMonitor mon = new TestMonitor();

    private String run(String members) {
        return mon.command("{\"prefix\":" + members.replace('\'', '"') + "}").text();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "compression_max_blob_size | 'osd pool set','pool':'p','var':'compression_max_blob_size','val':'4096'",
                "color | 'osd pool create','pool':'q','color':'red'",
                "size | 'osd pool create','pool':'q','pool_type':'erasure','size':9",
                "notieragent | 'osd set','key':'notieragent'",
                "crush-domain | 'osd erasure-code-profile set','name':'e','profile':['k=2','crush-domain=rack']"
            })
    void theAnswerNamesWhatHasNoEffect(String name, String command) {
        assertThat(run("'osd pool create','pool':'p','format':'json'")).isEqualTo("pool 'p' created");
        assertThat(run(command)).startsWith("no effect in Spirula: " + name + "\n");
    }

    @Test
    void theAnswerNamesTheSubstituteOfACompressionAlgorithm() {
        run("'osd pool create','pool':'p'");
        assertThat(run("'osd pool set','pool':'p','var':'compression_algorithm','val':'snappy'"))
                .startsWith("Spirula compresses with lz4 instead of snappy\n");
    }

    @Test
    void anOsdIsMarkedDead() {
        mon.bootOsd(0);
        run("'osd down','ids':['0'],'definitely_dead':true");
        OsdMap map = mon.daemon.osdmap().map();
        assertThat(map.osd(0).xinfo().deadEpoch()).isEqualTo(map.epoch());
    }

    @Test
    void aPoolFromLibradosGetsTheRequestedRule() {
        run("'osd crush rule create-replicated','name':'r','root':'default','type':'host'");
        mon.monitor.dispatch(mon.admin, new PoolOp(1, 0, TestMonitor.FSID, 0, PoolOp.CREATE, 0, 0, "p", 1));
        mon.reactor.settle();
        assertThat(mon.daemon.osdmap().map().pools().values())
                .extracting(PgPool::crushRule)
                .containsExactly(1);
    }
}
