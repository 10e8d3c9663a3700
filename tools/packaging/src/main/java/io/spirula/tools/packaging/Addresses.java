package io.spirula.tools.packaging;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/** The project's public addresses, which its owner sets in {@code addresses.properties}. Each may be missing. */
record Addresses(Map<Address, String> values) {
    /** The file with the addresses, relative to the checkout. */
    static final String FILE = "tools/release/addresses.properties";

    /** Matches only characters that need no escaping in XML, in JSON or in a Debian control file. */
    private static final String TEXT = "[\\w.:/@+~%=?#-]+";

    enum Address {
        URL("https?://" + TEXT),
        DOCS_URL("https?://" + TEXT),
        SCM_URL("https?://" + TEXT),
        SCM_CLONE(TEXT),
        MAINTAINER_EMAIL("[\\w.+-]+@[\\w.-]+"),
        SECURITY_CONTACT("(https://|mailto:)" + TEXT),
        IMAGE_REPOSITORY("[a-z0-9.-]+(:\\d+)?(/[a-z0-9._-]+)+");

        private final String pattern;

        Address(String pattern) {
            this.pattern = pattern;
        }

        String property() {
            return name().toLowerCase(Locale.ROOT).replace('_', '.');
        }
    }

    /** @throws IOException if the file has an unknown property or a malformed address */
    static Addresses read(Path file) throws IOException {
        Properties properties = new Properties();
        try (Reader in = Files.newBufferedReader(file)) {
            properties.load(in);
        }
        Map<Address, String> values = new EnumMap<>(Address.class);
        for (Address key : Address.values()) {
            String value =
                    Objects.toString(properties.remove(key.property()), "").strip();
            if (value.matches(key.pattern)) {
                values.put(key, value);
            } else if (!value.isEmpty()) {
                throw new IOException(file + ": " + key.property() + " must match " + key.pattern);
            }
        }
        if (!properties.isEmpty()) {
            throw new IOException(file + " has the unknown properties " + properties.keySet());
        }
        return new Addresses(values);
    }

    Optional<String> get(Address key) {
        return Optional.ofNullable(values.get(key));
    }

    /** Returns an address between two texts, or the empty string if the address is missing. */
    String enclose(String prefix, Address key, String suffix) {
        return get(key).map(value -> prefix + value + suffix).orElse("");
    }

    /** Returns the names of the properties that have no value. */
    List<String> missing() {
        return Stream.of(Address.values())
                .filter(key -> !values.containsKey(key))
                .map(Address::property)
                .toList();
    }
}
