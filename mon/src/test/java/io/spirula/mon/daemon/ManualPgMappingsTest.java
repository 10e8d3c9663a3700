package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.UpActing;
import io.spirula.common.types.PgId;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an upmap is removed in the same epoch that makes it invalid. */
class ManualPgMappingsTest {
    private static final int OSDS = 4;
    private static final int PG_NUM = 64;
    private static final String[] HOSTS = {"a", "a", "b", "c"};

    private final TestMonitor mon = new TestMonitor();
    private PgId pg = new PgId(1, 0);

    private OsdMap map() {
        return mon.daemon.osdmap().map();
    }

    private void command(String json) {
        assertThat(mon.command("{" + json.replace('\'', '"') + "}"))
                .satisfies(ack ->
                        assertThat(ack.result()).as("%s: %s", json, ack.text()).isZero());
    }

    private void createRule(String name, String arguments) {
        command("'prefix':'osd crush rule create-replicated','name':'" + name + "','root':'default'," + arguments);
    }

    private void place(int osd, String host) {
        command("'prefix':'osd crush set','id':" + osd + ",'weight':1.0,'args':['host=" + host + "','root=default']");
    }

    private List<Integer> up() {
        return map().pgToUpActing(pg).up();
    }

    private boolean isMapped() {
        return map().pgUpmapItems().containsKey(pg) || map().pgUpmap().containsKey(pg);
    }

    /** Creates a pool with a placement group on osd.1 and osd.3. No OSD of host b stores it. */
    @BeforeEach
    void aPoolWithItsCopiesOnDifferentHosts() {
        for (int osd = 0; osd < OSDS; osd++) {
            mon.bootOsd(osd);
            place(osd, HOSTS[osd]);
        }
        createRule("hosts", "'type':'host'");
        command("'prefix':'osd pool create','pool':'p','pg_num':" + PG_NUM + ",'rule':'hosts','size':2");
        pg = groupOn(1, 3);
    }

    private PgId groupOn(Integer... osds) {
        return IntStream.range(0, PG_NUM)
                .mapToObj(seed -> new PgId(1, seed))
                .filter(pgId -> map().pgToUpActing(pgId).up().equals(List.of(osds)))
                .findFirst()
                .orElseThrow();
    }

    private void mapToHostB() {
        command("'prefix':'osd pg-upmap-items','pgid':'" + pg + "','id':[1,2]");
        assertThat(up()).containsExactly(2, 3);
    }

    /** Returns the up sets with several OSDs on the same host. */
    private List<List<Integer>> shared() {
        return map().poolToUpActing(1).stream()
                .map(UpActing::up)
                .filter(up -> up.stream().map(this::host).distinct().count() < up.size())
                .toList();
    }

    private int host(int osd) {
        return Objects.requireNonNull(map().crushMap().parent(osd)).id();
    }

    @Test
    void noPgHasBothReplicasOnAHostToWhichAnOsdMoves() {
        for (PgId pgId :
                IntStream.range(0, PG_NUM).mapToObj(seed -> new PgId(1, seed)).toList()) {
            if (map().pgToUpActing(pgId).up().contains(1)) {
                command("'prefix':'osd pg-upmap-items','pgid':'" + pgId + "','id':[1,2]");
            }
        }
        assertThat(map().pgUpmapItems()).hasSizeGreaterThan(5);
        int epoch = map().epoch();
        place(2, "c");
        assertThat(map().epoch()).isEqualTo(epoch + 1);
        assertThat(shared()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'prefix':'osd crush reweight','name':'osd.2','weight':0.0",
                "'prefix':'osd crush rm','name':'osd.2'",
                "'prefix':'osd out','ids':['2']",
                "'prefix':'osd pool set','pool':'p','var':'crush_rule','val':'fast'",
                "'prefix':'osd pool rm','pool':'p','pool2':'p','yes_i_really_really_mean_it':true",
            })
    void aMappingGoesWithTheMapThatMakesItInvalid(String change) {
        command("'prefix':'osd crush set-device-class','class':'ssd','ids':['0','1','3']");
        createRule("fast", "'type':'host','class':'ssd'");
        mapToHostB();
        int epoch = map().epoch();
        command(change);
        assertThat(map().epoch()).isEqualTo(epoch + 1);
        assertThat(isMapped()).isFalse();
    }

    @Test
    void aMappingGoesWhenItsOsdChangesItsClass() {
        command("'prefix':'osd crush set-device-class','class':'hdd','ids':['0','1','2','3']");
        createRule("disks", "'type':'host','class':'hdd'");
        command("'prefix':'osd pool set','pool':'p','var':'crush_rule','val':'disks'");
        pg = groupOn(1, 3);
        mapToHostB();
        command("'prefix':'osd crush rm-device-class','ids':['2']");
        assertThat(isMapped()).isFalse();
    }

    /**
     * Upstream Ceph keeps such an upmap while the OSD is in the CRUSH hierarchy, so the placement group lacks a
     * replica.
     */
    @Test
    void aMappingToAnOsdThatIsRemovedGoesAlsoWhereCrushStillHasTheOsd() {
        mapToHostB();
        command("'prefix':'osd down','ids':['2']");
        assertThat(up()).containsExactly(3);
        command("'prefix':'osd rm','ids':['2']");
        assertThat(isMapped()).isFalse();
        assertThat(up()).containsExactly(1, 3);
    }

    @Test
    void aMappingThatWasNeverValidIsNotInAnyMap() {
        command("'prefix':'osd pg-upmap-items','pgid':'" + pg + "','id':[3,0]");
        assertThat(isMapped()).isFalse();
        command("'prefix':'osd pg-upmap','pgid':'" + pg + "','id':[1,0]");
        assertThat(isMapped()).isFalse();
        command("'prefix':'osd pg-upmap','pgid':'" + pg + "','id':[2,0]");
        assertThat(up()).containsExactly(2, 0);
    }

    @Test
    void aWholeMappingGoesWhenThePoolGetsAnotherSize() {
        command("'prefix':'osd pg-upmap','pgid':'" + pg + "','id':[2,3]");
        assertThat(up()).containsExactly(2, 3);
        command("'prefix':'osd pool set','pool':'p','var':'size','val':'3'");
        assertThat(isMapped()).isFalse();
    }

    /**
     * After simplification, the upmaps from osd.3 to osd.0 and from osd.0 to osd.2 would end at osd.0, which is on the
     * same host as osd.1.
     */
    @Test
    void whatIsLeftOfAMappingIsCheckedToo() {
        command("'prefix':'osd pg-upmap-items','pgid':'" + pg + "','id':[3,0,0,2]");
        assertThat(isMapped()).isFalse();
        assertThat(up()).containsExactly(1, 3);
    }
}
