package io.spirula.it.quickstart;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Shell;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code .ci/slice} in a repository with two short suites, two that exceed the budget, and a long one. */
@Tag(Tier.CI)
class SliceTest {
    @TempDir
    Path repository;

    private long now = 1_800_000_000;

    @BeforeEach
    void create() throws IOException {
        Prerequisites.installed("git", "git");
        run("cp -r \"$OLDPWD/../../.ci\" . && git init -q").ok();
        Files.writeString(
                repository.resolve(".ci/suites.tsv"), "a\t10\ta\nb\t10\tb\nc\t200\tc\nd\t200\td\ne\t900\te\n");
        commit("other");
    }

    @Test
    void everySuiteGetsItsTurnAlthoughAnotherOneChangesAllTheTime() {
        assertThat(slices(8, "d")).containsExactly("b", "d", "c", "d", "d", "d", "a", "d");
    }

    @Test
    void aLongSuiteIsOnlyNamed() {
        assertThat(slices(10, "e")).allMatch(slice -> slice.matches("[a-d]"));
        assertThat(commit("e").err()).endsWith("./run-tests --suite e\n");
    }

    @Test
    void aShortSuiteRunsOnlyWhileItsChangeIsRecent() {
        assertThat(slices(1, "a")).containsExactly("b a");
        assertThat(slices(1, "other")).containsExactly("b");
        assertThat(run("CI_BASE=HEAD~2 .ci/slice").ok().out()).isEqualTo("a b\n");
    }

    @Test
    void aChangedSuiteThatDoesNotFitIsNamed() {
        assertThat(commit("c").err()).endsWith("./run-tests --suite c\n");
    }

    @Test
    void aCheckoutWithoutHistoryGetsASlice() {
        assertThat(run("rm -rf .git; .ci/slice").ok().out()).isEqualTo("a\n");
    }

    private List<String> slices(int commits, String file) {
        return Stream.generate(() -> commit(file).out().strip()).limit(commits).toList();
    }

    /** Changes a file a day after the last commit, and runs the script. */
    private Shell.Result commit(String file) {
        now += 86_400;
        return run("echo >> " + file + "; git add .; git -c user.name=a -c user.email=a commit -qm a; .ci/slice")
                .ok();
    }

    private Shell.Result run(String commands) {
        return new Shell(Map.of("GIT_COMMITTER_DATE", now + " +0000", "GIT_CONFIG_GLOBAL", "/dev/null", "CI_BASE", ""))
                .run("bash", "-euc", "cd \"$0\"; " + commands, repository.toString());
    }
}
