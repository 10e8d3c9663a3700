package io.spirula.common.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValueParsersTest {
    static final Map<String, Function<String, ?>> PARSERS = Map.ofEntries(
            Map.entry("size", Sizes::bytes),
            Map.entry("signed", Sizes::signedBytes),
            Map.entry("mebibytes", text -> Sizes.bytes(text, 1 << 20)),
            Map.entry("counted", Sizes::countedBytes),
            Map.entry("count", Numbers::count),
            Map.entry("real", Numbers::real),
            Map.entry("duration", Durations::parse),
            Map.entry("seconds", Durations::wholeSeconds),
            Map.entry("realSeconds", Durations::realSeconds),
            Map.entry("time", Times::parse),
            Map.entry("boolean", Booleans::parse),
            Map.entry("truth", Booleans::parseOrInteger),
            Map.entry("host", text -> HostPort.parse(text, 80)),
            Map.entry("address", text -> CephAddress.parse(text).literal()),
            Map.entry("network", Networks::list));

    private static Object parse(String kind, String text) {
        return Objects.requireNonNull(PARSERS.get(kind)).apply(text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            size        | 4096                | 4096
            size        | 1g                  | 1073741824
            size        | 1 GB                | 1073741824
            size        | 1GiB                | 1073741824
            size        | 1_G                 | 1073741824
            size        | 1.5T                | 1649267441664
            size        | 9223372036854775807 | 9223372036854775807
            signed      | -1                  | -1
            mebibytes   | 2                   | 2097152
            mebibytes   | 2B                  | 2
            counted     | 1G                  | 1000000000
            counted     | 1GiB                | 1073741824
            count       | 1.5k                | 1500
            count       | 9E                  | 9000000000000000000
            real        | 1e3                 | 1000.0
            duration    | 90                  | PT1M30S
            duration    | 10m                 | PT10M
            duration    | 1.5 Hours           | PT1H30M
            duration    | 1h30m 500ms         | PT1H30M0.5S
            duration    | 1h 30               | PT1H30S
            seconds     | 1mo                 | 2592000
            realSeconds | 7d                  | 604800.0
            realSeconds | -1                  | -1.0
            boolean     | Yes                 | true
            boolean     | off                 | false
            truth       | -2                  | true
            host        | my_host.example     | my_host.example:80
            host        | fd00::1             | [fd00::1]:80
            host        | [fd00::1]:7         | [fd00::1]:7
            address     | v1:10.0.0.1:6789    | v1:10.0.0.1:6789/0
            address     | 10.9.9.0:0/24       | 10.9.9.0:0/24
            address     | 10.9.9.1/1234       | 10.9.9.1:0/1234
            address     | 10.9.9.1/0          | 10.9.9.1:0/0
            time        | 2030-01-31          | 2030-01-31T00:00:00Z
            time        | 2030-01-31  02:03   | 2030-01-31T02:03:00Z
            time        | 2030-01-31t02:03:04.5Z | 2030-01-31T02:03:04.500Z
            time        | 2030-01-31 02:03-01:30 | 2030-01-31T03:33:00Z
            network     | 10.0.0.0/8;         | [IpNetwork[base=/10.0.0.0, prefixBits=8]]
            """)
    void aValueMeansWhatItsWriterMeant(String kind, String text, String expected) {
        assertThat(parse(kind, text)).hasToString(expected);
    }

    @Test
    void theLongestNumberThatMonitorsStoreIsRead() {
        String stored = String.format(Locale.ROOT, "%f", -Double.MAX_VALUE);
        assertThat(Durations.realSeconds(stored)).isEqualTo(-Double.MAX_VALUE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            size      | 1,500G          | is ambiguous: write 1.500G or 1500G
            size      | 10s             | is not a size
            size      | 1Gbit           | is not a size
            size      | 8E              | is too large
            size      | -1              | is negative
            size      | 1.5B            | is not a whole number
            size      | 0.0001K         | is not a whole number
            mebibytes | 1.5             | is ambiguous without a unit: write 1.5M or 1.5G
            counted   | 1GB             | is ambiguous: write 1G for 1000000000 or 1GiB for 1073741824
            count     | 10m             | is not a count
            count     | 1Ki             | is not a count
            real      | 7d              | is not a number
            real      | NaN             | is not a number
            duration  | 10M             | is ambiguous: write 10m for minutes or 10mo for months
            duration  | 1G              | is not a duration
            duration  | 86 400          | is not a duration
            duration  | 1 30m           | is not a duration
            duration  | 1h-5m           | is not a duration
            duration  | -1h             | is negative
            seconds   | 1500ms          | is not a multiple of 1s
            seconds   | 999999999999y   | is too large
            time      | 2030-02-30      | is not a time
            time      | 01/02/2030      | is not a time
            time      | 2030-01-31 2 pm | is not a time
            boolean   | 2               | is not a boolean
            host      | 10.0.0.256      | is not an address
            host      | host:65536      | has no port
            address   | host            | is not an IP address
            address   | 10.9.9.0/24     | is ambiguous: it is a network, or the single address 10.9.9.0:0/24
            address   | fd00::/64       | is ambiguous
            address   | 0.0.0.0/0       | is ambiguous
            network   | 10.0.0.0/33     | is not a network
            network   | 10.0.0.5        | is not a network
            """)
    void aRefusalNamesTheValueAndTheCause(String kind, String text, String cause) {
        assertThatThrownBy(() -> parse(kind, text))
                .isInstanceOf(InvalidValueException.class)
                .hasMessageStartingWith("'" + text + "' " + cause);
    }
}
