package io.spirula.it.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Seeds;
import io.spirula.it.support.Tier;
import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import io.spirula.testing.InProcessCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sends malformed commands to the monitors, the manager and an OSD. Each must fail with EINVAL and a short message,
 * nothing may change, and every daemon must continue to run. Repeat a run with {@code -Dspirula.seed=N}, which each run
 * prints.
 */
@Tag(Tier.CI)
class MalformedCommandTest {
    private static final int LONGEST_ANSWER = 1 << 10;
    private static final int DAMAGED_TEXTS = 400;
    private static final int DAMAGED_ARGUMENTS = 1500;
    private static final List<String> MALFORMED = List.of(
            "",
            " ",
            "osd dump",
            "{\"prefix\":\"osd dump\"",
            "{\"prefix\":\"osd du",
            "{prefix:\"osd dump\"}",
            "{'prefix':'osd dump'}",
            "{\"prefix\":\"fsid\",\"format\":\"\udcff\",\"format\":\"json\"}",
            "{}",
            "{\"format\":\"json\"}",
            "{\"prefix\":\"\"}",
            "{\"prefix\":\"bogus\"}");

    private static final long SEED = Seeds.ofCommit();
    private static InProcessCluster cluster;
    private static Rados rados;

    @BeforeAll
    static void start() {
        cluster = InProcessCluster.builder().osds(1).start();
        rados = cluster.client().option("rados_mon_op_timeout", "10s").connect();
        System.out.println("damaging commands with -Dspirula.seed=" + SEED);
    }

    @AfterAll
    static void stop() {
        rados.close();
        cluster.close();
    }

    @Test
    void aMalformedCommandIsRefusedInAShortLineAndChangesNothing() {
        String before = state(rados);
        List<String> wrong = new ArrayList<>();
        MALFORMED.forEach(text -> everywhere(text, wrong, result -> result.code() == -Errno.EINVAL));
        assertThat(String.join("\n", wrong)).isEmpty();
        assertThat(state(rados)).isEqualTo(before);
    }

    @Test
    void aDamagedCommandIsRefusedUnlessItIsStillOneAndChangesNothing() {
        String before = state(rados);
        CommandMutator damaged = new CommandMutator(new Random(SEED));
        List<String> wrong = new ArrayList<>();
        for (int i = 0; i < DAMAGED_TEXTS; i++) {
            String text = damaged.next();
            boolean isCommand = CommandMutator.isCommand(text);
            everywhere(text, wrong, result -> isCommand || result.code() == -Errno.EINVAL);
        }
        assertThat(String.join("\n", wrong)).isEmpty();
        assertThat(state(rados)).isEqualTo(before);
    }

    @Test
    void aCommandWithADamagedArgumentIsAnsweredAndOneThatLacksAnArgumentChangesNothing() {
        List<String> wrong = new ArrayList<>();
        // Use a separate cluster, because commands that are still valid are executed.
        try (InProcessCluster victim = InProcessCluster.builder().osds(1).start();
                Rados client =
                        victim.client().option("rados_mon_op_timeout", "10s").connect()) {
            String descriptions = client.monCommand("{\"prefix\":\"get_command_descriptions\"}")
                    .orThrow()
                    .output()
                    .utf8();
            List<BadArguments.InvalidCommand> damaged =
                    BadArguments.damaged(descriptions, new Random(SEED), DAMAGED_ARGUMENTS);
            String before = state(client);
            damaged.stream()
                    .filter(BadArguments.InvalidCommand::lacksAnArgument)
                    .forEach(d -> answer(client, d.command(), wrong));
            assertThat(state(client)).isEqualTo(before);
            damaged.stream().filter(d -> !d.lacksAnArgument()).forEach(d -> answer(client, d.command(), wrong));
            assertThat(String.join("\n", wrong)).isEmpty();
            assertThat(client.monCommand("{\"prefix\":\"fsid\"}").code()).isZero();
        }
    }

    private static void answer(Rados client, BadArguments.Case command, List<String> wrong) {
        CommandResult result = command.target().equals("mgr")
                ? client.mgrCommand(command.json(), Bytes.EMPTY)
                : client.monCommand(command.json());
        if (result.code() < 0
                && (result.status().length() > LONGEST_ANSWER
                        || result.status().strip().lines().count() > 2)) {
            wrong.add(command + ": " + result.code() + " " + result.status());
        }
    }

    @Test
    void ofWhatIsSaidTwiceTheLastIsMeant() {
        assertThat(rados.monCommand("{\"prefix\":\"bogus\",\"prefix\":\"fsid\"}")
                        .code())
                .isZero();
    }

    private static void everywhere(String text, List<String> wrong, Predicate<CommandResult> right) {
        String shown = text.length() > 200 ? text.substring(0, 200) + "… of " + text.length() : text;
        check("mon, " + shown, rados.monCommand(text), wrong, right);
        check("mon.a, " + shown, rados.tellMonitor("0", text, Bytes.EMPTY), wrong, right);
        check("mgr, " + shown, rados.mgrCommand(text, Bytes.EMPTY), wrong, right);
        check("osd.0, " + shown, rados.osdCommand(0, text, Bytes.EMPTY), wrong, right);
    }

    private static void check(String what, CommandResult result, List<String> wrong, Predicate<CommandResult> right) {
        String status = result.status().strip();
        boolean isLine = status.length() <= LONGEST_ANSWER && status.lines().count() <= 1;
        if (!right.test(result) || result.code() == -Errno.EINVAL && (!isLine || status.isEmpty())) {
            wrong.add(what + ": " + result.code() + " of " + status.length() + " '"
                    + status.substring(0, Math.min(100, status.length())) + "'");
        }
    }

    private static String state(Rados rados) {
        return rados.monCommand("{\"prefix\":\"osd dump\",\"format\":\"json\"}")
                        .orThrow()
                        .output()
                        .utf8()
                + rados.monCommand("{\"prefix\":\"config-key ls\"}")
                        .orThrow()
                        .output()
                        .utf8();
    }
}
