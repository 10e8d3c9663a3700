package io.spirula.tools.vstart;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterStartupStatusTest {
    private static JsonNode json(String text) {
        try {
            return new ObjectMapper().readTree(text.replace('\'', '"'));
        } catch (JsonProcessingException e) {
            throw new AssertionError(text, e);
        }
    }

    private static ClusterStartupStatus withCheck(String code, String message) {
        return new ClusterStartupStatus(
                json("{'health':{'checks':{'" + code + "':{'summary':{'message':'" + message + "'}}}}}"), json("{}"));
    }

    private static ClusterStartupStatus withPgs(String state) {
        return new ClusterStartupStatus(
                json("{'pgmap':{'pgs_by_state':[{'state_name':'" + state + "','count':2}]}}"), json("{}"));
    }

    private static ClusterStartupStatus withOsds(String more) {
        return new ClusterStartupStatus(
                json("{}"),
                json("{'osds':[{'osd':0,'up':1,'state':['exists','up']},{'osd':1,'up':0,'state':['exists']}]" + more
                        + "}"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "OSDMAP_FLAGS | noout flag(s) set",
                "OSDMAP_FLAGS | nodown,norebalance flag(s) set",
                "OSD_FLAGS    | 1 OSDs or CRUSH {nodes, device-classes} have {NOUP,NODOWN,NOIN,NOOUT} flags set",
            })
    void whatTheOperatorSetIsSaidButNotWaitedFor(String code, String message) {
        ClusterStartupStatus state = withCheck(code, message);
        assertThat(state.troubles()).isEmpty();
        assertThat(state.isSettling()).isFalse();
        assertThat(state.complaints()).containsExactly(message);
    }

    @Test
    void whatTimeMayHealIsWaitedFor() {
        assertThat(withCheck("OSD_DOWN", "1 osds down").troubles()).containsExactly("1 osds down");
        assertThat(withCheck("MGR_DOWN", "no active mgr").isSettling()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "active+clean,                 false, false",
        "active+clean+scrubbing+deep,  false, false",
        "active+undersized+degraded,   false, true",
        "remapped+peering,             true,  true",
        "unknown,                      true,  true",
    })
    void groupsThatAreOnTheirWayAreToldFromThoseThatStayAsTheyAre(String name, boolean settling, boolean trouble) {
        ClusterStartupStatus state = withPgs(name);
        assertThat(state.isSettling()).isEqualTo(settling);
        assertThat(state.troubles()).isEqualTo(trouble ? List.of("2 placement groups are " + name) : List.of());
    }

    @Test
    void aMonitorIsAwaitedUntilItIsInTheQuorum() {
        ClusterStartupStatus state = new ClusterStartupStatus(json("{'quorum_names':['a','b']}"), json("{}"));
        assertThat(state.awaited(List.of("mon.a", "mon.b"))).isEmpty();
        assertThat(state.awaited(List.of("mon.c"))).containsExactly("mon.c is not in the quorum yet");
    }

    @Test
    void anOsdIsAwaitedUnlessItMayNotComeUp() {
        List<String> all = List.of("osd.0", "osd.1");
        assertThat(withOsds("").awaited(all)).containsExactly("osd.1 is not up yet");
        assertThat(withOsds("").awaited(List.of("osd.0"))).isEmpty();
        assertThat(withOsds(",'flags_set':['noup','sortbitwise']").awaited(all)).isEmpty();
        assertThat(withOsds(",'crush_node_flags':{'host1':['noup']}").awaited(all))
                .isEmpty();
    }
}
