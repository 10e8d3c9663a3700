package io.spirula.it.rules;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Shell;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.InstalledPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the linters of the files that are not Java. */
@Tag(Tier.CI)
class LintersTest {
    @Test
    void shellScriptsPassShellcheck() {
        Prerequisites.installed("shellcheck", "shellcheck");
        inCheckout(".ci/shellcheck");
    }

    @Test
    void theHarnessAndItsScriptsPassThePyflakesRules() {
        inCheckout("grep -rlIZE --exclude='*.md' '^(#!.*python|\"\"\")' it/{bench,harness,longrun,system/kubernetes}"
                + " | xargs -0 '" + InstalledPrograms.linters()
                + "/ruff' check --isolated --no-cache --ignore-noqa --select F");
    }

    @Test
    void pythonAndJavaScriptPassTheirLintersAndTypeCheckers() {
        InstalledPrograms.linters();
        inCheckout(".ci/lint/check");
    }

    /** A path that is no longer exempt stays in the list as a comment, so the checksum never changes. */
    @Test
    void noFileBecomesExempt() throws Exception {
        String paths = Files.readAllLines(Path.of("../../.ci/lint/exempt.txt")).stream()
                .filter(line -> !line.startsWith("# "))
                .map(line -> line.replaceFirst("^#", ""))
                .collect(Collectors.joining("\n"));
        assertThat(MessageDigest.getInstance("SHA-256").digest(paths.getBytes(UTF_8)))
                .as("the only allowed change of exempt.txt is a # before a path")
                .asHexString()
                .isEqualToIgnoringCase("18d8df9ae1d83a5517ffa8f2125d3e67a457e75a1c3b03999ca1030cbf78e2cf");
    }

    @Test
    void eachCheckFailsABadFile(@TempDir Path tree) throws IOException {
        write(tree, ".ci/lint/exempt.txt", "gone.py\n#no_longer_exempt.py\n");
        write(tree, "no_longer_exempt.py", "import os\n");
        write(tree, "src/test/resources/unused.py", "import os\n");
        write(tree, "untyped-script", "#!/usr/bin/python3\ndef same(value):\n    return value\n");
        write(tree, "src/test/unused.js", "const unused = 1;\n");
        write(tree, "untyped.mjs", "export const same = value => value;\n");
        write(tree, "node-script", "#!/usr/bin/env node\n");

        Shell.Result result = check(tree);

        assertThat(result.code()).as("%s", result).isOne();
        assertThat(result.out())
                .contains("gone.py is gone", "node-script cannot be checked")
                .contains("no_longer_exempt.py:1:8: F401", "src/test/resources/unused.py:1:8: F401")
                .containsPattern("untyped-script:2: .*no-untyped-def")
                .containsPattern("src/test/unused.js\\s+1:7 .*no-unused-vars")
                .contains("untyped.mjs(1,21): error TS7006");
    }

    @Test
    void goodFilesPassAndMayImportBadOnesThatAreExempt(@TempDir Path tree) throws IOException {
        write(tree, ".ci/lint/exempt.txt", "old.py\nconsole/old.js\n");
        write(tree, "old.py", "import os\ncount: int = 'none'\ndef same(value): return value\n");
        write(tree, "console/old.js", "var unused;\nexport const same = value => value;\n");
        write(tree, "typed-script", """
                #!/usr/bin/python3
                from old import same


                def show(text: str) -> None:
                    print(same(text))
                """);
        write(tree, "console/typed.js", """
                import { lexer } from './lib/marked.js';
                import { same } from './old.js';

                /** @param {string} text */
                export const show = text => document.body.append(same(lexer(text)));
                """);
        write(tree, "src/test/resources/untyped.py", "def same(value):\n    return value\n");
        write(tree, "src/test/untyped.js", "export const show = value => process.stdout.write(value);\n");

        check(tree).ok();
    }

    private static void write(Path tree, String name, String text) throws IOException {
        Path file = tree.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        Files.writeString(file, text);
    }

    private static Shell.Result check(Path tree) {
        InstalledPrograms.linters();
        String program = Path.of("../../.ci/lint/check").toAbsolutePath().toString();
        return new Shell(Map.of()).run("env", "-C", tree.toString(), program);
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
