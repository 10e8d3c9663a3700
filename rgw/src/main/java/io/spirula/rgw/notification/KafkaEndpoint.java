package io.spirula.rgw.notification;

import static java.util.Objects.requireNonNullElse;

import io.spirula.common.http.message.UriEncoding;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The Kafka cluster that a topic's events go to. The attributes are those of Ceph's doc/radosgw/notifications.rst.
 *
 * @param brokers the bootstrap brokers: that of the URL, and then those of {@code kafka-brokers}
 * @param verify whether the certificates of brokers must be valid ({@code verify-ssl})
 * @param awaitsAck whether an event counts as delivered only when a broker has acknowledged it
 * @param mechanism the SASL mechanism: PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512
 * @param user the user for SASL; empty if the brokers need none
 */
public record KafkaEndpoint(
        List<KafkaBroker> brokers, boolean verify, boolean awaitsAck, String mechanism, String user, String password) {
    /** The SASL mechanism that sends the password itself. */
    public static final String PLAIN = "PLAIN";

    private static final List<String> MECHANISMS = List.of(PLAIN, "SCRAM-SHA-256", "SCRAM-SHA-512");

    /** The user, the password and the broker of a URL. As in Ceph, a password may contain {@code /?#} unescaped. */
    private static final Pattern URL = Pattern.compile("kafka://(?:([^:@]*)(?::([^@]*))?@)?([^@/]*)/?");

    /**
     * The topic attributes that name local files. They are rejected, because any user could make the gateway read files
     * of its host with them.
     */
    private static final List<String> FILE_ATTRIBUTES =
            List.of("ca-location", "ssl-certificate-location", "ssl-key-location");

    /**
     * Returns the endpoint in a topic's attributes, or null if it is another kind.
     *
     * @throws S3Exception if an attribute is invalid or not supported
     */
    public static @Nullable KafkaEndpoint of(Map<String, String> attributes) {
        String url = attributes.getOrDefault(Topic.ENDPOINT, "");
        if (!url.startsWith("kafka://")) {
            return null;
        }
        Matcher parts = URL.matcher(url);
        if (!parts.matches()) {
            throw malformedUrl();
        }
        boolean tls = !isDefault(attributes, "use-ssl", "false", "true");
        KafkaEndpoint endpoint = new KafkaEndpoint(
                brokers(parts.group(3), attributes.getOrDefault("kafka-brokers", ""), tls),
                isDefault(attributes, "verify-ssl", "true", "false"),
                isDefault(attributes, "kafka-ack-level", "broker", "none"),
                attributes.getOrDefault("mechanism", PLAIN),
                attributes.getOrDefault("user-name", decoded(parts.group(1))),
                attributes.getOrDefault("password", decoded(parts.group(2))));
        for (String name : FILE_ATTRIBUTES) {
            if (attributes.containsKey(name)) {
                throw S3Error.NOT_IMPLEMENTED.exception(
                        "Topics cannot name files of the gateway, as " + name + " does.");
            }
        }
        if (!MECHANISMS.contains(endpoint.mechanism)) {
            throw S3Error.NOT_IMPLEMENTED.exception("The mechanism must be one of " + MECHANISMS + ".");
        }
        S3Error.INVALID_ARGUMENT.throwIf(endpoint.hasCredentials() && !tls, "A password for Kafka needs use-ssl=true.");
        S3Error.INVALID_ARGUMENT.throwIf(
                !endpoint.hasCredentials() && !endpoint.mechanism.equals(PLAIN), "SCRAM needs a user and a password.");
        return endpoint;
    }

    /**
     * Parses a topic attribute that is a switch, such as {@code verify-ssl}. Returns true if the attribute is missing
     * or equals {@code byDefault}, and false if it equals {@code other}. Fails with InvalidArgument for any other
     * value.
     */
    private static boolean isDefault(Map<String, String> attributes, String name, String byDefault, String other) {
        String value = attributes.getOrDefault(name, byDefault).toLowerCase(Locale.ROOT);
        if (!value.equals(byDefault) && !value.equals(other)) {
            throw S3Error.INVALID_ARGUMENT.exception(name + " must be " + byDefault + " or " + other + ".");
        }
        return value.equals(byDefault);
    }

    private static String decoded(@Nullable String part) {
        try {
            return UriEncoding.decode(requireNonNullElse(part, ""), false);
        } catch (IllegalArgumentException e) {
            throw malformedUrl();
        }
    }

    private static S3Exception malformedUrl() {
        return S3Error.INVALID_ARGUMENT.exception("The endpoint must be kafka://[USER:PASSWORD@]HOST[:PORT].");
    }

    private static List<KafkaBroker> brokers(String ofUrl, String further, boolean tls) {
        KafkaBroker first = KafkaBroker.parse(ofUrl, tls);
        if (first == null) {
            throw malformedUrl();
        }
        Set<KafkaBroker> all = new LinkedHashSet<>(List.of(first));
        for (String address : further.isBlank() ? new String[0] : further.split(",")) {
            all.add(S3Error.INVALID_ARGUMENT.throwIfNull(
                    KafkaBroker.parse(address.strip(), tls), "kafka-brokers must be a list of HOST:PORT."));
        }
        return List.copyOf(all);
    }

    public boolean tls() {
        return brokers.getFirst().tls();
    }

    public boolean hasCredentials() {
        return !user.isEmpty() || !password.isEmpty();
    }

    /** Returns the address without the password. */
    @Override
    public String toString() {
        return "kafka://" + brokers.getFirst().address();
    }
}
