package io.spirula.it.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares this build's Java API with that of each release. */
class PublicApiTest {
    @ParameterizedTest
    @MethodSource(Release.ALL)
    void applicationsOfAReleaseStillCompileAndLink(Release release) throws IOException {
        List<String> released = Files.readAllLines(release.api());

        assertThat(released).isNotEmpty();
        assertThat(PublicApi.breaks(released, PublicApi.describe()))
                .as("keep released members, and give new methods of interfaces a default")
                .isEmpty();
    }

    @Test
    void theApiShowsNoInternalTypes() throws IOException {
        assertThat(PublicApi.describe().stream()
                        .filter(PublicApi.namesOnlyApiTypes().negate()))
                .as("signatures with types that PublicApi does not list: offer such methods in an internal class")
                .isEmpty();
    }

    public interface Released {
        int size();
    }

    public interface WithDefaults {
        default int size() {
            return 0;
        }

        default void clear() {}
    }

    public interface WithoutMethod {}

    public interface WithOtherResult {
        long size();
    }

    public interface WithException {
        int size() throws IOException;
    }

    public interface WithAbstractMethod {
        int size();

        void clear();
    }

    public interface WithInheritedMethod extends Runnable {
        int size();
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                WithoutMethod.class,
                WithOtherResult.class,
                WithException.class,
                WithAbstractMethod.class,
                WithInheritedMethod.class
            })
    void aBreakingChangeIsFound(Class<?> changed) {
        assertThat(breaks(changed)).isNotEmpty();
    }

    @Test
    void additionsAreAllowed() {
        assertThat(breaks(WithDefaults.class)).isEmpty();
    }

    private static List<String> breaks(Class<?> changed) {
        return PublicApi.breaks(
                PublicApi.describe(Released.class).toList(),
                PublicApi.describe(changed)
                        .map(line -> line.replace(changed.getSimpleName(), "Released"))
                        .toList());
    }
}
