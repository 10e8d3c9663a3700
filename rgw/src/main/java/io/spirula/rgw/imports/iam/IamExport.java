package io.spirula.rgw.imports.iam;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.config.ConfigException;
import io.spirula.common.json.Jackson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * The contents of MinIO's export, by their names. A running gateway reads it, so all sizes are bounded.
 *
 * @param policies the documents
 * @param userPolicies the names of each user's policies
 * @param externalPolicies the names of the policies of users from LDAP or OpenID Connect
 */
public record IamExport(
        SortedMap<String, String> policies,
        SortedMap<String, User> users,
        SortedMap<String, Group> groups,
        SortedMap<String, ServiceAccount> serviceAccounts,
        SortedMap<String, List<String>> userPolicies,
        SortedMap<String, List<String>> groupPolicies,
        SortedMap<String, List<String>> externalPolicies) {
    private static final int ZIP_BYTES_MAX = 16 << 20;
    private static final int NAMES_MAX = 100;

    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxDocumentLength(16 << 20)
                    .maxTokenCount(500_000)
                    .maxStringLength(64 << 10)
                    .maxNameLength(1024)
                    .maxNestingDepth(16)
                    .build())
            .build();

    record User(Secret secret, boolean isEnabled) {}

    record Group(SortedSet<String> members, boolean isEnabled) {}

    /**
     * An access key of a user or of the root.
     *
     * @param groups groups whose policies MinIO adds to the parent's
     * @param isExternal whether the parent has logged in with LDAP or OpenID Connect
     * @param policy null if the account has all rights of its parent
     */
    record ServiceAccount(
            String parent,
            Secret secret,
            boolean isEnabled,
            List<String> groups,
            boolean isExternal,
            @Nullable String policy,
            @Nullable Instant expiry) {}

    record Secret(String text) {
        @Override
        public String toString() {
            return "(secret)";
        }
    }

    /** Reads an export. Fails with a {@link ConfigException}, whose message has nothing of the file's values. */
    public static IamExport read(Path file) {
        try {
            if (!Files.isRegularFile(file) || Files.size(file) > ZIP_BYTES_MAX) {
                throw new IOException("it must be a regular file of at most " + (ZIP_BYTES_MAX >> 20) + " MiB");
            }
            try (ZipFile zip = new ZipFile(file.toFile())) {
                return new IamExport(
                        read(zip, "policies", JsonNode::toString),
                        read(zip, "users", user -> new User(secret(user), isEnabled(user))),
                        read(zip, "groups", IamExport::group),
                        read(zip, "svcaccts", IamExport::serviceAccount),
                        read(zip, "user_mappings", IamExport::policyNames),
                        read(zip, "group_mappings", IamExport::policyNames),
                        read(zip, "stsuser_mappings", IamExport::policyNames));
            }
        } catch (IOException e) {
            throw new ConfigException(file + " is no export of 'mc admin cluster iam export': " + e.getMessage());
        }
    }

    /** Reads one file. A missing one is an error, because it may have held a Deny. */
    private static <T> SortedMap<String, T> read(ZipFile zip, String kind, Function<JsonNode, T> member)
            throws IOException {
        String name = "iam-assets/" + kind + ".json";
        ZipEntry entry = zip.getEntry(name);
        if (entry == null) {
            throw new IOException("it lacks " + name);
        }
        SortedMap<String, T> members = new TreeMap<>();
        try (var in = new CheckedInputStream(zip.getInputStream(entry), new CRC32());
                JsonParser json = JSON.createParser(in)) {
            require(json.nextToken() == JsonToken.START_OBJECT, "is no JSON object");
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String key = json.currentName();
                require(json.nextToken() == JsonToken.START_OBJECT, "has a member that is no object");
                members.put(key, member.apply(Jackson.mapper().readTree(json)));
            }
            require(json.nextToken() == null, "has text after its end");
            require(in.getChecksum().getValue() == entry.getCrc(), "has a wrong checksum");
            return members;
        } catch (StreamConstraintsException e) {
            throw new IOException(name + " is too large", e);
        } catch (JsonProcessingException e) {
            JsonLocation place = e.getLocation();
            throw new IOException(
                    name + " is not valid JSON" + (place == null ? "" : " at byte " + place.getByteOffset()), e);
        } catch (IllegalArgumentException e) {
            throw new IOException(name + " " + e.getMessage(), e);
        }
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(problem);
        }
    }

    private static String text(JsonNode owner, String field) {
        require(owner.path(field).isTextual(), "has a member without the text " + field);
        return owner.get(field).asText();
    }

    private static List<String> texts(JsonNode owner, String field) {
        JsonNode list = owner.path(field);
        require(list.isArray() || list.isNull() || list.isMissingNode(), "has " + field + " that are no list");
        return list.valueStream().map(JsonNode::asText).toList();
    }

    private static Secret secret(JsonNode owner) {
        String secret = text(owner, "secretKey");
        require(!secret.isEmpty() && secret.length() <= 1024, "has a secret key that is empty or too long");
        return new Secret(secret);
    }

    private static boolean isEnabled(JsonNode owner) {
        String status = text(owner, "status");
        require(status.matches("|on|off|enabled|disabled"), "has an unknown status");
        return !status.equals("off") && !status.equals("disabled");
    }

    private static Group group(JsonNode group) {
        return new Group(new TreeSet<>(texts(group, "members")), isEnabled(group));
    }

    private static List<String> policyNames(JsonNode mapping) {
        String[] names = text(mapping, "policy").split(",", NAMES_MAX + 1);
        require(names.length <= NAMES_MAX, "has more than " + NAMES_MAX + " policies for one member");
        return Stream.of(names)
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .distinct()
                .sorted()
                .toList();
    }

    private static ServiceAccount serviceAccount(JsonNode account) {
        JsonNode policy = account.path("sessionPolicy");
        // MinIO takes a policy without a version, an ID and statements for none.
        boolean inherits = (policy.isObject() || policy.isNull() || policy.isMissingNode())
                && policy.valueStream()
                        .allMatch(part -> part.isNull()
                                || part.isTextual() && part.asText().isEmpty());
        return new ServiceAccount(
                text(account, "parent"),
                secret(account),
                isEnabled(account),
                texts(account, "groups"),
                Stream.of("ldapUser", "ldapUsername", "roleArn", "iss").anyMatch(account.path("claims")::has),
                inherits ? null : policy.toString(),
                account.hasNonNull("expiration") ? expiry(text(account, "expiration")) : null);
    }

    /** MinIO writes the year 1 or the start of 1970 for a key that does not expire. */
    private static @Nullable Instant expiry(String text) {
        try {
            Instant time = OffsetDateTime.parse(text).toInstant();
            return time.equals(Instant.EPOCH) || time.equals(Instant.parse("0001-01-01T00:00:00Z")) ? null : time;
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException("has an expiration that is no time", e);
        }
    }
}
