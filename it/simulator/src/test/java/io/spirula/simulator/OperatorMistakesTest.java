package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.osd.OsdPgTemp;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that health tells the truth after a wrong command, and after the command is undone. */
class OperatorMistakesTest extends ErasureScenario {
    private static final Bytes DATA = Bytes.of("the data outlives the mistake");

    private void moveHosts(String root) {
        for (SimOsd osd : cluster.osds()) {
            command("{\"prefix\":\"osd crush move\",\"name\":\"" + osd.crushHost() + "\",\"args\":[\"root=" + root
                    + "\"]}");
        }
    }

    @Test
    void aPgThatCrushGivesToNoOsdIsReportedAsUnavailable() {
        startReplicated(3);
        await(io.writeFull(OBJECT, DATA));
        command("{\"prefix\":\"osd crush add-bucket\",\"name\":\"other\",\"type\":\"root\"}");
        moveHosts("other");
        simulation.runFor(Duration.ofSeconds(80));
        assertThat(health()).contains("PG_AVAILABILITY", "finds no OSD that is up and in");
        String explain = "{\"prefix\":\"pg explain\",\"pgid\":\"" + pg + "\"}";
        assertThat(await(client.mgrCommand(explain, Bytes.EMPTY))
                        .orThrow()
                        .output()
                        .utf8())
                .contains("Its data is still on osd.");

        moveHosts("default");
        simulation.runFor(Duration.ofSeconds(30));
        assertThat(health()).doesNotContain("PG_AVAILABILITY");
        assertThat(await(io.read(OBJECT, 0, 100))).isEqualTo(DATA);
    }

    /** The monitors can grant the primary's request and repeat the command in one epoch, which then changes nothing. */
    @Test
    void aPrimaryAsksAgainIfANewMapLacksItsActingSet() {
        startReplicated(3);
        List<Integer> reversed = cluster.osdMap().pgToUpActing(pg).acting().reversed();
        String command = "{\"prefix\":\"osd pg-temp\",\"pgid\":\"" + pg + "\",\"id\":" + reversed + "}";
        boolean[] isAsked = {false};
        cluster.network().observe((from, message) -> {
            isAsked[0] |= message instanceof OsdPgTemp;
            return true;
        });
        command(command);
        await("the primary asks for the up set", () -> isAsked[0]);
        simulation.runFor(Duration.ofMillis(1));
        command(command);
        await(io.writeFull(OBJECT, DATA));
        assertThat(cluster.osdMap().pgTemp()).isEmpty();
    }

    @Test
    void objectsAreNotDamagedOnceTheOsdsThatWereDeclaredLostHaveReturned() {
        start(4, "k=2 m=1", false);
        command("{\"prefix\":\"osd pool set\",\"pool\":\"e\",\"var\":\"min_size\",\"val\":\"2\"}");
        await(io.writeFull(OBJECT, DATA));
        List<SimOsd> absent = List.of(osd(1), osd(2));
        absent.forEach(SimOsd::crash);
        simulation.runFor(Duration.ofSeconds(60));
        for (SimOsd osd : absent) {
            command("{\"prefix\":\"osd out\",\"ids\":[\"" + osd.id() + "\"]}");
            command("{\"prefix\":\"osd lost\",\"id\":" + osd.id() + ",\"yes_i_really_mean_it\":true}");
        }
        simulation.runFor(Duration.ofSeconds(30));
        assertThat(health()).contains("OBJECT_DAMAGED");

        command("{\"prefix\":\"osd set\",\"key\":\"norecover\"}"); // no push clears the mark
        for (SimOsd osd : absent) {
            command("{\"prefix\":\"osd in\",\"ids\":[\"" + osd.id() + "\"]}");
            osd.restart();
        }
        simulation.runFor(Duration.ofSeconds(30));
        assertThat(await(io.read(OBJECT, 0, 0))).isEqualTo(DATA);
        assertThat(health()).doesNotContain("OBJECT_DAMAGED");
    }
}
