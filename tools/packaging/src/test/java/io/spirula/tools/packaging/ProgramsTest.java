package io.spirula.tools.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the version, the help and the shell completion that all programs of the distribution have. */
class ProgramsTest {
    @TempDir
    Path directory;

    static List<Distribution.LauncherScript> programs() {
        return Distribution.COMMANDS;
    }

    @ParameterizedTest
    @MethodSource("programs")
    @Tag(Tier.Nightly.LAUNCHERS)
    void everyProgramHasHelpAndTheVersionOfThePomAndCompletesOptions(Distribution.LauncherScript program)
            throws Exception {
        String version = Files.readString(Path.of("pom.xml")).split("</?version>")[1];
        assertThat(java(program, "--version"))
                .isIn("spirula " + version, "ceph version 16.2.15 (spirula-" + version + ") pacific (stable)");
        assertThat(java(program, "--complete=--vers")).isEqualTo("--version");
        if (!program.name().equals("osdmaptool")) { // It exits with 1, as that of upstream Ceph does.
            assertThat(java(program, "--help")).containsIgnoringCase("usage");
        }
    }

    @Test
    void bashPassesTheUnquotedWordsAndQuotesTheCandidates() throws Exception {
        assertThat(shell("bash", """
    COMP_LINE="'./my rados' -c ~/a\\ b --pool=x " COMP_POINT=99
    source "$0"; _spirula_complete; echo "${COMPREPLY[@]}"
    """)).isEqualTo("--complete=-c /home/anna/a\\ b --pool=x end");
    }

    /** Bash replaces only the text that it passes as the second argument, which begins after an unquoted colon. */
    @Test
    void bashDoesNotRepeatTheTextBeforeAColon() throws Exception {
        assertThat(shell("bash", """
    source "$0"; rados() { echo a:bc; }; COMP_POINT=99
    COMP_LINE='rados -p a:b'; _spirula_complete rados b; echo "${COMPREPLY[@]}"
    COMP_LINE='rados --pool=a:'; _spirula_complete rados ''; echo "${COMPREPLY[@]}"
    COMP_LINE='rados -p a\\:b'; _spirula_complete rados 'a\\:b'; echo "${COMPREPLY[@]}"
    """)).isEqualTo("bc\nbc\na:bc");
    }

    @Test
    @Tag(Tier.CI)
    void zshPassesTheUnquotedWords() throws Exception {
        Prerequisites.installed("zsh", "/bin/zsh");
        assertThat(shell("zsh", """
    compset() {}; compadd() { print -r -- ${(Pj:,:)2} }
    words=("'./my rados'" -c '~/a\\ b' '') CURRENT=4 PREFIX=
    source "$0"
    """)).isEqualTo("--complete=-c,/home/anna/a b,end");
    }

    /** Runs a completion script with a program that prints its argument. */
    private String shell(String name, String script) throws Exception {
        Path program = Files.writeString(directory.resolve("my rados"), "#!/bin/sh\necho \"$1\"end\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
        Path template = Path.of("src/main/dist/completion/complete." + name).toAbsolutePath();
        return output(new ProcessBuilder("/bin/" + name, "-c", "HOME=/home/anna\n" + script, template.toString())
                .directory(directory.toFile()));
    }

    private static String java(Distribution.LauncherScript program, String argument) throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return output(new ProcessBuilder(
                java,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                program.mainClass(),
                argument));
    }

    private static String output(ProcessBuilder command) throws Exception {
        command.environment().put("CEPH_CONF", "/dev/null");
        Process process = command.redirectError(ProcessBuilder.Redirect.INHERIT).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.strip();
    }
}
