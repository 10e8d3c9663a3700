package io.spirula.it.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.tools.cli.ProgramVersion;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that each release has its fixtures. With {@code -Dfixtures.record=true}, records those of this version. */
class ReleaseFixturesTest {
    private static final String RELEASE = "\\d+\\.\\d+\\.\\d+";

    @TempDir
    Path work;

    @Test
    void aReleaseHasFixtures() throws Exception {
        String version = ProgramVersion.number();
        if (Boolean.getBoolean("fixtures.record")) {
            record(version);
        }
        if (version.matches(RELEASE)) {
            assertThat(Release.FIXTURES.resolve(version))
                    .as("record them as CONTRIBUTING.md describes")
                    .isDirectory();
        }
    }

    @Test
    void thePackagePromisesOnlyUpgradesThatFixturesProve() throws IOException {
        Version from = Release.declared("Spirula-Upgrades-From");

        assertThat(Release.all()).extracting(Release::version).contains(from);
        assertThat(Release.declared("Spirula-Downgrades-To")).isBetween(from, Version.parse(ProgramVersion.number()));
    }

    @Test
    void fixturesAreRecordedOnceAndOnlyForReleases() {
        assertThatThrownBy(() -> record("0.1.0")).hasMessageContaining("never replaced");
        assertThatThrownBy(() -> record("0.2.0-SNAPSHOT")).hasMessageContaining("set the release's version");
    }

    private void record(String version) throws Exception {
        Release release = new Release(Release.FIXTURES.resolve(version));
        assertThat(version).as("set the release's version first").matches(RELEASE);
        assertThat(release.directory())
                .as("the fixtures of a release are never replaced")
                .doesNotExist();
        SortedSet<String> api = PublicApi.describe();
        List<String> messages = MessageSample.record();
        DirectoryImage stores = StoredData.record(work);

        Files.createDirectories(release.directory());
        Files.write(release.api(), api);
        Files.write(release.messages(), messages);
        stores.zip(release.stores());
    }
}
