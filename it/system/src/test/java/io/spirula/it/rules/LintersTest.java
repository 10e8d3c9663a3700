package io.spirula.it.rules;

import io.spirula.it.interop.Shell;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.InstalledPrograms;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the linters of the files that are not Java. */
@Tag(Tier.CI)
class LintersTest {
    @Test
    void shellScriptsPassShellcheck() {
        Prerequisites.installed("shellcheck", "shellcheck");
        inCheckout(".ci/shellcheck");
    }

    @Test
    void pythonScriptsPassPyflakes() {
        Prerequisites.installed("pyflakes3", "pyflakes3");
        inCheckout("grep -rlIZE --exclude='*.md' '^(#!.*python|\"\"\")' it/{bench,harness,longrun,system/kubernetes}"
                + " | xargs -0 pyflakes3");
    }

    @Test
    void workflowsPassActionlint() {
        inCheckout("'" + InstalledPrograms.fromConda("actionlint") + "' .github/workflows/*.yml");
    }

    private static void inCheckout(String command) {
        new Shell(Map.of())
                .run("bash", "-euo", "pipefail", "-c", "cd ../..; " + command)
                .ok();
    }
}
