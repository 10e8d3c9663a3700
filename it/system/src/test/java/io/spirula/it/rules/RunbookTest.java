package io.spirula.it.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.health.Runbook;
import io.spirula.common.pg.stats.OsdStat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares docs/operate/health-checks.md with the health checks and the commands that the daemons have. */
class RunbookTest {
    private static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();
    private static final Pattern RAISES_CHECKS = Pattern.compile(
            "new HealthCheck\\(|HealthCheck\\.warningFor\\(|HealthWarningFactory\\.|new CertificateExpiry\\(");
    /** A string that is a code, or begins with one. Codes that are composed of parts end with an underscore. */
    private static final Pattern CODE = Pattern.compile("\"(?!HEALTH_|PG_NUM)([A-Z]+(?:_[A-Z]+)+)_?[\" ]");

    private final String runbook = Files.readString(CHECKOUT.resolve("docs/operate/health-checks.md"));

    RunbookTest() throws IOException {}

    @Test
    void everyHealthCheckHasAnEntryAndEveryEntryAHealthCheck() throws IOException {
        Set<String> raised = new TreeSet<>();
        for (Path file : SourceFiles.sources(CHECKOUT)) {
            String source = Files.readString(file);
            if (file.toString().contains("/src/main/java/")
                    && RAISES_CHECKS.matcher(source).find()) {
                CODE.matcher(source).results().forEach(code -> raised.add(Runbook.anchor(code.group(1))));
            }
        }
        raised.add(Runbook.anchor(OsdStat.OBJECT_DAMAGED));
        List<String> entries = matches("(?m)^## (.*)");
        assertThat(entries).isSorted();
        assertThat(entries.stream().map(Runbook::anchor)).containsExactlyInAnyOrderElementsOf(raised);
        assertThat(Runbook.anchor("OSD_RACK_DOWN")).isEqualTo("osd_down");
    }

    @Test
    void theMonitorOrTheManagerHasEveryCommand() throws IOException {
        List<String> prefixes = new ArrayList<>(List.of("tell", "daemon", "-s", "pg PG"));
        for (String daemon : List.of("mon", "mgr")) {
            Path table = CHECKOUT.resolve(daemon + "/src/main/resources/io/spirula/" + daemon + "/daemon/commands.tsv");
            Files.readAllLines(table).stream()
                    .filter(row -> !row.startsWith("#"))
                    .forEach(row -> prefixes.add(row.split("\t")[4].split(" name=")[0]));
        }
        assertThat(matches("(?m)(?:^|`)ceph (?:-m ADDRESS )?+([^`\n]*)"))
                .isNotEmpty()
                .allMatch(command -> prefixes.stream().anyMatch(prefix -> (command + " ").startsWith(prefix + " ")));
    }

    private List<String> matches(String expression) {
        return Pattern.compile(expression)
                .matcher(runbook)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
