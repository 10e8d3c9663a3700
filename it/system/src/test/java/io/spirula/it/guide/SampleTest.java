package io.spirula.it.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Docker;
import io.spirula.it.interop.Shell;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.ReleaseDirectory;
import io.spirula.it.tier.SystemTest;
import io.spirula.tools.vstart.DirectoryTreeDeleter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds the sample projects as their users do: with Maven and Spirula's artifacts in a local repository. */
class SampleTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final String VERSION = "0.1.0";

    @TempDir
    Path temp;

    @ParameterizedTest
    @ValueSource(strings = {"notes", "backup"})
    @Tag(Tier.Nightly.GUIDES)
    void aSampleCompilesAndItsTestPasses(String sample) throws Exception {
        assertThat(build(sample, installedModules(), "-o")).contains("Tests run: 1, Failures: 0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"testing/README.md", "samples/notes/pom.xml"})
    void usersImportTheNettyVersionOfThisBuild(String file) throws IOException {
        String version = Files.readString(ROOT.resolve("pom.xml")).split("</?netty.version>", 3)[1];
        assertThat(ROOT.resolve(file)).content().contains("netty-bom</artifactId><version>" + version + "<");
    }

    /**
     * Uses the artifacts and the image of the release. Maven downloads Spring Boot, which the build itself does not
     * use.
     */
    @Test
    @SystemTest
    @Tag(Tier.Nightly.RELEASE)
    void theUploadServiceWorksInProcessAndOnContainers() throws Exception {
        Docker.requireImage();
        Path repository = repository();
        new Shell(Map.of())
                .run("cp", "-r", ReleaseDirectory.PATH + "/maven/.", repository.toString())
                .ok();
        assertThat(build("uploads", repository, "-Dspirula.image=" + Docker.IMAGE))
                .contains("Tests run: 2, Failures: 0, Errors: 0, Skipped: 0");
    }

    /** Runs a sample's tests, and returns Maven's output. */
    private String build(String sample, Path repository, String option) throws Exception {
        Path log = temp.resolve("log");
        ProcessBuilder maven = new ProcessBuilder(
                        Path.of(System.getProperty("maven.home", "/usr"), "bin/mvn")
                                .toString(),
                        "-B",
                        option,
                        "-Dmaven.repo.local=" + repository,
                        "-f",
                        ROOT.resolve("samples/" + sample).toString(),
                        "test")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = maven.start();
        try {
            assertThat(process.waitFor(15, TimeUnit.MINUTES)).isTrue();
            String said = Files.readString(log);
            assertThat(process.exitValue()).as(said).isZero();
            return said;
        } finally {
            process.destroyForcibly();
        }
    }

    /**
     * Creates a repository with links to everything that this build has downloaded, and without artifacts of Spirula.
     */
    private Path repository() throws IOException {
        Path known = Path.of(System.getProperty(
                "maven.repo.local",
                Path.of(System.getProperty("user.home"), ".m2/repository").toString()));
        Path repository = Path.of("target/repository").toAbsolutePath();
        link(known, repository, "io");
        link(known.resolve("io"), repository.resolve("io"), "spirula");
        DirectoryTreeDeleter.delete(repository.resolve("io/spirula"));
        return repository;
    }

    /** Returns a repository with this build's jars, as after {@code mvn install}. */
    private Path installedModules() throws IOException {
        Path repository = repository();
        install(repository, "spirula", ROOT);
        for (String module : List.of(
                "bom",
                "crush",
                "erasure",
                "common/core",
                "common/server",
                "console",
                "librados",
                "rbd",
                "mgr",
                "mon",
                "mds",
                "osd",
                "rgw",
                "testing/rados",
                "testing")) {
            install(repository, "spirula-" + module.replace('/', '-'), ROOT.resolve(module));
        }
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

    private static void install(Path repository, String artifact, Path module) throws IOException {
        Path directory = Files.createDirectories(
                repository.resolve("io/spirula").resolve(artifact).resolve(VERSION));
        String name = artifact + "-" + VERSION;
        Files.copy(module.resolve("pom.xml"), directory.resolve(name + ".pom"));
        if (Files.exists(module.resolve("src"))) {
            Path jar = module.resolve("target").resolve(name + ".jar");
            assertThat(jar).as("build it with mvn -DskipTests package").exists();
            Files.copy(jar, directory.resolve(jar.getFileName()));
        }
    }
}
