package io.spirula.tools.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddressesTest {
    @TempDir
    Path temp;

    @ParameterizedTest
    @ValueSource(strings = {"../..", "../bom"})
    void aPublishedPomHasOnlyTheAddressesThatAreSet(String directory) throws IOException {
        Pom source = Pom.read(Path.of(directory));
        assertThat(source.withAddresses(read("url=\n"))).isEqualTo(Files.readString(Path.of(directory, "pom.xml")));

        Addresses addresses = read("""
                url=https://example.org
                scm.url=https://example.org/code
                scm.clone=https://example.org/code.git
                maintainer.email=team@example.org
                """);
        Files.writeString(temp.resolve("pom.xml"), source.withAddresses(addresses));
        assertThat(Stream.of("url", "scm/url", "scm/connection", "developers/developer/email")
                        .map(Pom.read(temp)::value))
                .containsExactly(
                        "https://example.org",
                        "https://example.org/code",
                        "scm:git:https://example.org/code.git",
                        "team@example.org");
        assertThat(addresses.missing()).containsExactly("docs.url", "security.contact", "image.repository");
    }

    @ParameterizedTest
    @ValueSource(strings = {"url=example.org", "scm.url=https://a/<b>", "image.repository=a/b:1", "homepage=https://a"})
    void aMalformedOrUnknownAddressIsRefused(String line) {
        assertThatThrownBy(() -> read(line)).hasMessageContaining(line.substring(0, line.indexOf('=')));
    }

    private Addresses read(String text) throws IOException {
        return Addresses.read(Files.writeString(temp.resolve("addresses.properties"), text));
    }
}
