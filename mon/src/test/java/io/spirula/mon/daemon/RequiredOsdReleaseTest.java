package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.crush.CrushEditor;
import io.spirula.crush.CrushMap;
import io.spirula.crush.Rule;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RequiredOsdReleaseTest {
    private final TestMonitor mon = new TestMonitor();

    @BeforeEach
    void oneOsd() {
        mon.bootOsd(0);
    }

    private MonCommandAck require(String release) {
        return mon.command("{\"prefix\":\"osd require-osd-release\",\"release\":\"" + release + "\"}");
    }

    /** Adds a rule whose ruleset is not its number, as the maps of releases before luminous could have. */
    private MonCommandAck addRuleWithAnotherRuleset() {
        CrushMap map = mon.daemon.osdmap().map().crushMap();
        Rule first = Objects.requireNonNull(map.rule(0));
        CrushEditor editor = new CrushEditor(map);
        editor.addRule(1, "legacy", new Rule(7, first.type(), 1, 10, first.steps()));
        return mon.command(
                mon.admin,
                "{\"prefix\":\"osd setcrushmap\"}",
                Bytes.wrap(editor.build().encode()));
    }

    @Test
    void theReleaseCannotBeLoweredOrExceedTentacle() {
        assertThat(require("reef").result()).isZero();
        assertThat(require("quincy").text()).contains("cannot be lowered");
        assertThat(require("newer").text()).contains("belongs to none of");
        assertThat(mon.daemon.osdmap().map().requireOsdRelease()).hasToString("reef");
    }

    @Test
    void quincyIsRefusedWhileOlderClientsWouldChooseOtherRules() {
        assertThat(addRuleWithAnotherRuleset().result()).isZero();
        assertThat(require("quincy").text()).startsWith("CRUSH rule 1 has the ruleset 7");
    }

    @Test
    void afterQuincyARulesetMustBeItsRulesNumber() {
        assertThat(require("quincy").result()).isZero();
        assertThat(addRuleWithAnotherRuleset().text()).startsWith("CRUSH rule 1 has the ruleset 7");
    }
}
