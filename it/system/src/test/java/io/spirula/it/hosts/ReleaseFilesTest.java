package io.spirula.it.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.it.interop.Shell;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.InstalledPrograms;
import io.spirula.it.tier.ReleaseDirectory;
import io.spirula.it.tier.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Examines the files of the release as somebody would who has downloaded them. */
@SystemTest
@Tag(Tier.Nightly.RELEASE)
class ReleaseFilesTest {
    private static final Path MAVEN = ReleaseDirectory.PATH.resolve("maven/io/spirula");

    @TempDir
    static Path temp;

    @BeforeAll
    static void unpack() {
        shell("""
                mkdir tarball deb image
                tar -C tarball --strip-components 1 -xzf "$0"/*.tar.gz
                dpkg-deb --fsys-tarfile "$0"/*.deb | tar -C deb -x --exclude aot --exclude modules
                tar -xOf "$0"/*-image-*.tar layer.tar | tar -C image -x --exclude modules
                """);
    }

    @Test
    void everyFileHasItsChecksum() {
        assertThat(shell("cd \"$0\"; sha256sum --check --strict SHA256SUMS"))
                .containsExactlyInAnyOrderElementsOf(
                        shell("find \"$0\" -type f ! -name SHA256SUMS -printf '%P: OK\\n'"));
    }

    @Test
    void theTarballRunsOnItsOwnRuntime() throws IOException {
        assertThat(
                        String.join(
                                "\n",
                                shell(
                                        "SPIRULA_JAVA_HOME= SPIRULA_JAVA_OPTS=-XshowSettings:properties tarball/bin/ceph --version 2>&1")))
                .contains("/tarball/lib/runtime\n", "ceph version", "spirula-" + version());
    }

    @Test
    void theChartHasTheVersionOfTheReleaseAndLikeTheComposeFileRunsItsImage() throws IOException {
        String chart = ReleaseDirectory.file("spirula-" + version() + ".tgz").toString();
        String helm = InstalledPrograms.fromConda("helm").toString();
        String image = new ObjectMapper()
                .readTree(shell("tar -xOf \"$0\"/*-image-*.tar manifest.json").getFirst())
                .at("/0/RepoTags/0")
                .asText();
        assertThat(shell("'%s' show chart '%s'".formatted(helm, chart))).contains("version: " + version());
        assertThat(shell("'%s' template '%s' | sed -n 's/^ *image: //p'".formatted(helm, chart)))
                .containsOnly('"' + image + '"');
        assertThat(ReleaseDirectory.file("compose.yaml")).content().contains("  image: " + image + "\n");
    }

    @Test
    void theDebianPackageHasNoFileOfCephCommon() {
        Prerequisites.installed("ceph-common", "/usr/bin/rbd");
        // /lib and /usr/lib are one directory, which dpkg does not know.
        String files = " | sed 's,^/usr/,/,'";
        assertThat(shell("find deb ! -type d -printf '/%P\\n'" + files))
                .contains("/bin/spirula", "/lib/systemd/system/ceph-osd@.service")
                .doesNotContainAnyElementsOf(shell("dpkg --listfiles ceph-common" + files));
        assertThat(shell("dpkg-deb --field \"$0\"/*.deb Conflicts Replaces"))
                .noneMatch(field -> field.contains("ceph-common"));
    }

    @Test
    void theTarballHasTheUnitsAndTheirInstaller() throws IOException {
        assertThat(temp.resolve("tarball/install.sh")).isExecutable();
        assertThat(temp.resolve("tarball/share/system/release"))
                .content()
                .contains("Version: " + version().replace('-', '~'));
        for (String unit : List.of("ceph-mon@", "ceph-osd@", "ceph-mds@", "spirula")) {
            assertThat(temp.resolve("tarball/share/system/lib/systemd/system/" + unit + ".service"))
                    .content()
                    .containsPattern("(?m)^Before=.*remote-fs-pre.target");
        }
    }

    @ParameterizedTest
    @CsvSource({"tarball, linux", "deb/usr/lib/spirula, linux", "image/opt/spirula, image"})
    void theSbomAndTheLicensesCoverEveryJar(String directory, String kind) throws IOException {
        Path home = temp.resolve(directory);
        Path licenses = home.resolve("share/licenses");
        assertThat(home.resolve("LICENSE")).hasSameBinaryContentAs(Path.of("../../LICENSE"));
        assertThat(home.resolve("NOTICE")).hasSameBinaryContentAs(Path.of("../../NOTICE"));
        assertThat(home.resolve("lib/runtime/legal/java.base/LICENSE"))
                .content()
                .contains("CLASSPATH");
        assertThat(licenses.resolve("kafka-clients/NOTICE")).content().contains("Apache Kafka");
        assertThat(components(kind, "pkg:generic/openjdk@" + Runtime.version().feature()))
                .hasSize(1);
        List<String> jars = new ArrayList<>();
        for (JsonNode jar : components(kind, "pkg:maven/")) {
            jars.add(jar.at("/hashes/0/content").asText() + "  "
                    + jar.path("bom-ref").asText());
            assertThat(jar.findValuesAsText("id"))
                    .isNotEmpty()
                    .allSatisfy(id ->
                            assertThat(licenses.resolve("texts/" + id + ".txt")).isNotEmptyFile());
            if (!jar.path("group").asText().equals("io.spirula")) {
                for (Path index :
                        List.of(licenses.resolve("README.txt"), temp.resolve("deb/usr/share/doc/spirula/copyright"))) {
                    assertThat(Files.readString(index))
                            .contains(jar.findValuesAsText("name"))
                            .contains(jar.findValuesAsText("copyright"));
                }
            }
        }
        assertThat(jars).containsExactlyInAnyOrderElementsOf(shell("cd " + directory + "; sha256sum lib/*.jar"));
    }

    @Test
    void theSbomNamesArtifactsThatExist() throws IOException {
        Path downloaded =
                Path.of(System.getProperty("maven.repo.local", System.getProperty("user.home") + "/.m2/repository"));
        for (JsonNode jar : components("linux", "pkg:maven/")) {
            String[] purl = jar.path("purl").asText().split("[/@?]");
            Path group = purl[1].equals("io.spirula") ? MAVEN : downloaded.resolve(purl[1].replace('.', '/'));
            assertThat(group.resolve(
                            purl[2], purl[3], jar.path("bom-ref").asText().replace("lib/", "")))
                    .exists();
        }
    }

    @Test
    void theSystemFilesOfTheImageHaveTheirLicenses() throws IOException {
        assertThat(components("linux", "pkg:deb/")).isEmpty();
        assertThat(components("image", "pkg:deb/"))
                .extracting(component -> component.path("name").asText())
                .contains("libc6", "libstdc++6", "sed")
                .containsExactlyInAnyOrderElementsOf(shell("ls image/var/lib/dpkg/status.d"))
                .allSatisfy(name -> assertThat(temp.resolve("image/usr/share/doc", name, "copyright"))
                        .isNotEmptyFile());
        assertThat(temp.resolve("image/usr/share/common-licenses/GPL-3")).isNotEmptyFile();
        assertThat(temp.resolve("image/tmp")).isEmptyDirectory();
    }

    @Test
    void everyModuleOfTheBomHasWhatMavenCentralAsksFor() throws IOException {
        String version = version();
        List<String> modules = Pattern.compile("<dependency>.*<artifactId>(.*)</artifactId>")
                .matcher(Files.readString(artifact("spirula-bom", version, ".pom")))
                .results()
                .map(match -> match.group(1))
                .toList();
        assertThat(modules).contains("spirula-librados");
        assertThat(artifact("spirula-osd", version, "-simulated.jar")).isNotEmptyFile(); // The simulator needs it.
        assertThat(shell("ls \"$0/maven/io/spirula\""))
                .contains("spirula", "spirula-shaded")
                .hasSize(modules.size() + 3);
        Set<LocalDateTime> times = new HashSet<>();
        for (String module : modules) {
            assertThat(artifact(module, version, ".pom")).content().contains("<name>", "<description>");
            for (var kind : Map.of("", ".class", "-sources", ".java", "-javadoc", "index.html")
                    .entrySet()) {
                try (ZipFile jar = new ZipFile(
                        artifact(module, version, kind.getKey() + ".jar").toFile())) {
                    // The entries of relocated libraries keep the times of their own releases.
                    jar.stream()
                            .filter(entry -> !jar.getName().endsWith("-shaded-" + version + ".jar")
                                    || entry.getName().matches("io/spirula/(?!.*shaded/).*class"))
                            .forEach(entry -> times.add(entry.getTimeLocal()));
                    assertThat(jar.stream().map(ZipEntry::getName))
                            .contains("META-INF/LICENSE", "META-INF/NOTICE")
                            .anyMatch(name -> name.endsWith(kind.getValue()));
                }
            }
        }
        assertThat(times)
                .as("reproducible jars do not record the time of the build")
                .hasSize(1);
        try (ZipFile javadoc = new ZipFile(
                artifact("spirula-librados", version, "-javadoc.jar").toFile())) {
            assertThat(javadoc.stream().map(ZipEntry::getName))
                    .contains("io/spirula/librados/Rados.html")
                    .noneMatch(name -> name.contains("/internal/"));
        }
    }

    @Test
    void theShadedClusterHasLz4InAnotherPackageAndWithoutItsNativeLibraries() throws IOException {
        assertThat(lz4Files("spirula-testing-shaded"))
                .contains("io/spirula/shaded/net/jpountz/xxhash/XXHash32JavaSafe.class")
                .allMatch(name -> name.matches("io/spirula/shaded/.*\\.class"));
        assertThat(lz4Files("spirula-testing-s3-shaded")).isEmpty();
    }

    private static List<String> lz4Files(String module) throws IOException {
        try (ZipFile jar = new ZipFile(artifact(module, version(), ".jar").toFile())) {
            return jar.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.contains("jpountz") && !name.endsWith("/"))
                    .toList();
        }
    }

    /** Returns a file of the Maven repository, after a check of its checksums. */
    private static Path artifact(String module, String version, String suffix) throws IOException {
        Path file = MAVEN.resolve(module, version, module + "-" + version + suffix);
        assertThat(file)
                .hasDigest("SHA-1", Files.readString(Path.of(file + ".sha1")))
                .hasDigest("MD5", Files.readString(Path.of(file + ".md5")));
        return file;
    }

    private static String version() throws IOException {
        return sbom("linux").at("/metadata/component/version").asText();
    }

    private static List<JsonNode> components(String kind, String purlPrefix) throws IOException {
        return sbom(kind)
                .path("components")
                .valueStream()
                .filter(component -> component.path("purl").asText().startsWith(purlPrefix))
                .toList();
    }

    private static JsonNode sbom(String kind) throws IOException {
        return new ObjectMapper()
                .readTree(ReleaseDirectory.file("*-" + kind + "-*.cdx.json").toFile());
    }

    /** Runs commands in the temporary directory, with the release's directory as {@code $0}. Returns their lines. */
    private static List<String> shell(String commands) {
        return new Shell(Map.of())
                .run(
                        "bash",
                        "-eo",
                        "pipefail",
                        "-c",
                        "export LC_ALL=C; cd \"$1\"; " + commands,
                        ReleaseDirectory.PATH.toString(),
                        temp.toString())
                .ok()
                .out()
                .lines()
                .toList();
    }
}
