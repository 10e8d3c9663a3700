package io.spirula.it.guide;

import static io.spirula.it.guide.MavenProject.JDK;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.store.DirectoryTreeDeleter;
import io.spirula.it.interop.Docker;
import io.spirula.it.interop.Shell;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.InstalledPrograms;
import io.spirula.it.tier.ReleaseDirectory;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.Rados;
import io.spirula.testing.InProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds the sample projects as their users do: with Maven and Spirula's artifacts in a local repository. */
@SystemTest
@Tag(Tier.Nightly.RELEASE)
class SampleTest {
    @TempDir
    Path temp;

    @ParameterizedTest
    @ValueSource(strings = {"notes", "backup"})
    void aSampleCompilesAndItsTestPasses(String sample) throws Exception {
        assertThat(build("docs/samples/" + sample, JDK, "-ntp")).contains("Tests run: 1, Failures: 0");
    }

    @Test
    void theShadedArtifactsWorkInCommonProjectsOnJdk21() throws Exception {
        Path jdk = InstalledPrograms.fromConda("java")
                .toRealPath()
                .resolve("../..")
                .normalize();
        try (InProcessCluster cluster = InProcessCluster.builder().osds(1).start();
                Rados rados = cluster.connect()) {
            rados.createPool("data");
            String said = build("it/system/projects", jdk, "-Dceph.conf=" + cluster.writeConf(temp));
            assertThat(said.lines().filter(line -> line.matches(".*Tests run: 4, .*Skipped: 0, .*")))
                    .hasSize(6);
        }
    }

    /**
     * Uses the artifacts and the image of the release. Maven downloads Spring Boot, which the build itself does not
     * use.
     */
    @Test
    void theUploadServiceWorksInProcessAndOnContainers() throws Exception {
        Docker.requireImage();

        assertThat(build("docs/samples/uploads", JDK, "-Dspirula.image=" + Docker.IMAGE))
                .contains("Tests run: 2, Failures: 0, Errors: 0, Skipped: 0");
    }

    @Test
    void theTutorialWorksAsItIsWritten() throws IOException {
        Path repository = repository();
        DirectoryTreeDeleter.delete(repository.resolve("io/spirula")); // The tutorial installs these.
        Files.createSymbolicLink(Files.createDirectory(temp.resolve(".m2")).resolve("repository"), repository);
        Map<String, String> environment = Map.of(
                "HOME",
                temp.toString(),
                "JAVA_HOME",
                JDK.toString(),
                "PATH",
                MavenProject.BIN + ":" + System.getenv("PATH"),
                "MAVEN_OPTS",
                "-XX:TieredStopAtLevel=1 -Dmaven.repo.local=" + repository);
        Terminal terminal = new Terminal(List.of(), environment, ReleaseDirectory.PATH, temp);

        Tutorial page = new Tutorial("java");
        do {
            terminal.run(page.next());
        } while (page.hasNext());
    }

    /** Runs a sample's tests, and returns Maven's output. */
    private String build(String project, Path jdk, String option) throws Exception {
        return new MavenProject(project, jdk).test(temp.resolve("log"), option, "-Dmaven.repo.local=" + repository());
    }

    /**
     * Creates a repository with links to everything that this build has downloaded, and with the release's artifacts.
     */
    private Path repository() throws IOException {
        Path known = Path.of(System.getProperty(
                "maven.repo.local",
                Path.of(System.getProperty("user.home"), ".m2/repository").toString()));
        Path repository = Path.of("target/repository").toAbsolutePath();
        link(known, repository, "io");
        link(known.resolve("io"), repository.resolve("io"), "spirula");
        DirectoryTreeDeleter.delete(repository.resolve("io/spirula"));
        new Shell(Map.of())
                .run("cp", "-r", ReleaseDirectory.PATH + "/maven/.", repository.toString())
                .ok();
        return repository;
    }

    private static void link(Path from, Path to, String except) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> entries = Files.list(from)) {
            for (Path entry : entries.toList()) {
                Path link = to.resolve(entry.getFileName());
                if (!entry.endsWith(except) && !Files.exists(link)) {
                    Files.createSymbolicLink(link, entry);
                }
            }
        }
    }
}
