package io.spirula.it.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import io.spirula.it.interop.Shell;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherFactory;

/** Tests the module {@code it/support}, by running faulty tests with JUnit. */
@Tag(Tier.CI)
class SupportTest {
    @TempDir
    Path directory;

    /** Surefire leaves static member classes out. */
    static class Samples {
        @Test
        @Tag("slow")
        void unknownTag() {}

        @Test
        @Tag(Tier.CI)
        @Tag(Tier.Nightly.KAFKA)
        void twoTiers() {}

        @Tag(Tier.SYSTEM)
        @Test
        void noTier() {}

        @Test
        void hangs() {
            new CompletableFuture<>().join();
        }

        @Test
        void lacksAProgram() {
            Prerequisites.installed("a-package", "sh", "no-such-program");
        }

        /** Runs one of the tests, and prints its result. */
        public static void main(String[] args) {
            var test = request().selectors(selectMethod(Samples.class, args[0])).build();
            LauncherFactory.create().execute(test, new TestExecutionListener() {
                @Override
                public void executionFinished(TestIdentifier finished, TestExecutionResult result) {
                    System.out.println(result);
                }
            });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"unknownTag", "twoTiers", "noTier"})
    void aTestThatIsNotInExactlyOneTierFailsTheQuickTier(String method) {
        var quickTier = request()
                .selectors(selectMethod(Samples.class, method))
                .filters(TagFilter.includeTags("none()"))
                .build();
        assertThatThrownBy(() -> LauncherFactory.create().discover(quickTier))
                .hasMessageContaining("Samples#" + method + " has the tags");
    }

    @Test
    void aTestThatIgnoresInterruptsEndsWithAThreadDump() {
        Shell.Result result = run("hangs", "", 5);
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.err()).contains("Samples#hangs has not ended within 5 s", "Samples.hangs(SupportTest.java");
        assertThat(directory.resolve("target/surefire-reports")).isDirectoryContaining("glob:**/HUNG-*.txt");
    }

    @Test
    void aMissingProgramSkipsATestButFailsItInCi() {
        String advice = "no-such-program is missing: apt-get install a-package";
        assertThat(run("lacksAProgram", "", 0).ok().out()).contains("ABORTED", advice);
        assertThat(run("lacksAProgram", "true", 0).ok().out()).contains("FAILED", advice);
    }

    private Shell.Result run(String method, String ci, int deadlineSeconds) {
        return new Shell(Map.of("CI", ci, "CLASSPATH", System.getProperty("java.class.path")))
                .run(
                        System.getProperty("java.home") + "/bin/java",
                        "-XX:TieredStopAtLevel=1",
                        "-Duser.dir=" + directory,
                        "-Dspirula.deadline=" + deadlineSeconds,
                        Samples.class.getName(),
                        method);
    }
}
