package io.spirula.tools.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LicenseFilesTest {
    private static final Path CHECKOUT = Path.of("../..");

    @TempDir
    Path home;

    @Test
    void aLibraryWithoutALicenseFailsTheBuild() throws IOException {
        bundle("netty-common-extras-1.0.jar", "A.class", "");
        assertThatThrownBy(() -> LicenseFiles.write(CHECKOUT, home))
                .hasMessageContainingAll("netty-common-extras-1.0.jar has no license", "libraries.tsv");
    }

    @Test
    void aShadedLibraryWithoutALicenseFailsTheBuild() throws IOException {
        bundle("picocli-9.jar", "META-INF/maven/a/b/pom.properties", "groupId=a\nartifactId=b\nversion=1");
        assertThatThrownBy(() -> LicenseFiles.write(CHECKOUT, home))
                .hasMessageContaining("a:b in picocli-9.jar has no license");
    }

    @Test
    void aLicenseWithoutATextFailsTheBuild(@TempDir Path checkout) throws IOException {
        Path sources = checkout.resolve(Distribution.SOURCES, "licenses");
        Files.createDirectories(sources.resolve("texts"));
        Files.writeString(sources.resolve("libraries.tsv"), "a:b\tApache-2.0\tAnna\n  part\tISC\tBen\n");
        Files.createFile(checkout.resolve("LICENSE"));
        Files.createFile(checkout.resolve("NOTICE"));
        bundle("b-1.jar", "A.class", "");
        assertThatThrownBy(() -> LicenseFiles.write(checkout, home)).hasMessageContainingAll("part", "texts/ISC.txt");
    }

    @Test
    void theNoticesOfAJarAndOfItsNativeCodeAreShipped() throws IOException {
        bundle("zstd-jni-1.5.7-28.jar", "META-INF/NOTICE.md", "Thanks.");
        LicenseFiles.write(CHECKOUT, home);
        assertThat(home.resolve("share/licenses/zstd-jni/NOTICE.md")).hasContent("Thanks.");
        assertThat(Files.readString(home.resolve(LicenseFiles.INDEX)))
                .contains("com.github.luben:zstd-jni 1.5.7-28 (BSD-2-Clause)", "    Zstandard (BSD-3-Clause)")
                .doesNotContain("rocksdb");
    }

    private void bundle(String jar, String entry, String content) throws IOException {
        Path lib = Files.createDirectory(home.resolve("lib"));
        Files.writeString(lib.resolve("classpath"), jar + "\n");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(lib.resolve(jar)))) {
            out.putNextEntry(new ZipEntry(entry));
            out.write(content.getBytes(UTF_8));
        }
    }
}
