package io.spirula.it.rules;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Shell;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Loads the Python code of the long runs and the benchmarks, so that a broken import fails the build. */
@Tag(Tier.CI)
class PythonScriptsTest {
    private static final Path IT = Path.of("..").toAbsolutePath().normalize();

    /** The scripts name this interpreter, because Debian installs Ceph's bindings for it. */
    private static final String PYTHON = "/usr/bin/python3";

    private static final Pattern MISSING_PACKAGE = Pattern.compile(
            "ModuleNotFoundError: No module named '(rados|rbd|cephfs|boto3|botocore|requests|awsauth)'");

    private final Shell shell = new Shell(Map.of("PYTHONDONTWRITEBYTECODE", "1"));

    @BeforeEach
    void needsPython() {
        Prerequisites.installed("python3", PYTHON);
    }

    static List<String> scripts() throws IOException {
        List<String> found = new ArrayList<>();
        for (String file : files("longrun", "bench")) {
            if (Files.readString(IT.resolve(file), ISO_8859_1).matches("(?s)#![^\\n]*python.*")) {
                found.add(file);
            }
        }
        return found;
    }

    static List<String> integrationModules() throws IOException {
        return files("longrun/programs").stream()
                .filter(file -> file.endsWith(".py"))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void aScriptPrintsItsUsage(String script) {
        assertThat(IT.resolve(script)).isExecutable();
        assertThat(python(IT.resolve(script).toString(), "--help")).contains("usage: it/" + script);
    }

    /** The script {@code integrations} imports these modules only when it runs them. */
    @ParameterizedTest
    @MethodSource("integrationModules")
    void aModuleOfTheIntegrationsCanBeImported(String file) {
        String name = Path.of(file).getFileName().toString().replace(".py", "");
        String code = "import sys; sys.path.insert(0, sys.argv[1]); import programs." + name;
        assertThat(python("-c", code, IT.resolve("longrun").toString())).isEmpty();
    }

    /** Returns Python's output. Skips the test if the code needs one of Debian's packages that is not installed. */
    private String python(String... arguments) {
        Shell.Result result =
                shell.run(Stream.concat(Stream.of(PYTHON), Stream.of(arguments)).toList());
        Matcher missing = MISSING_PACKAGE.matcher(result.err());
        if (missing.find()) {
            Prerequisites.check(false, "a Python module is missing: apt-get install python3-" + missing.group(1));
        }
        return result.ok().out();
    }

    private static List<String> files(String... directories) throws IOException {
        List<String> found = new ArrayList<>();
        for (String directory : directories) {
            try (Stream<Path> entries = Files.list(IT.resolve(directory))) {
                entries.filter(Files::isRegularFile)
                        .map(file -> IT.relativize(file).toString())
                        .sorted()
                        .forEach(found::add);
            }
        }
        return found;
    }
}
