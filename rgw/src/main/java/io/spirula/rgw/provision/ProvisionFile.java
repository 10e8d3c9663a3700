package io.spirula.rgw.provision;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spirula.common.value.Sizes;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.policy.PolicyDocument;
import io.spirula.rgw.storage.Quota;
import io.spirula.rgw.storage.User;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Reads the declarations of a provisioning file, as docs/operate/provisioning.md lists them. All mistakes that do not
 * depend on the stored state are found here, and are {@link io.spirula.common.config.ConfigException}s.
 */
public final class ProvisionFile {
    /** The limit of a file's size. A Kubernetes ConfigMap holds twice as much. */
    public static final int BYTES_MAX = 512 << 10;

    /** The variable in which Bitnami's image of MinIO takes buckets, such as {@code logs,site:download}. */
    public static final String DEFAULT_BUCKETS = "MINIO_DEFAULT_BUCKETS";

    private ProvisionFile() {}

    /**
     * Returns the declarations in an order in which they can be applied.
     *
     * @param source the file's name, for messages
     */
    public static List<Declared> parse(String source, String text, SecretSource secrets) {
        YamlNode file = YamlReader.read(source, text).allowing("policies", "users", "buckets");
        List<Declared> all = new ArrayList<>();
        for (YamlNode policy : file.path("policies").members()) {
            all.add(new DeclaredPolicy(policy.origin(), policy.name(), policy(policy, DeclaredPolicy::parse)));
        }
        file.path("users").members().forEach(user -> all.add(new UserSection(secrets).read(user)));
        file.path("buckets").members().forEach(bucket -> all.add(BucketSection.read(bucket)));
        Provisioner.requireUniqueNames(all);
        return all;
    }

    /** Adds the buckets of {@link #DEFAULT_BUCKETS} that are not declared. As in that image, existing ones stay. */
    public static List<Declared> withDefaultBuckets(List<Declared> declared, String list) {
        Origin origin = new Origin(DEFAULT_BUCKETS, 0);
        List<Declared> all = new ArrayList<>(declared);
        for (String entry : list.split("[,;\\s]+")) {
            String[] parts = entry.split(":", 2);
            if (!entry.isEmpty()
                    && all.stream().noneMatch(each -> each.subject().equals(DeclaredBucket.SUBJECT + parts[0]))) {
                AnonymousAccess level =
                        parts.length == 1 ? AnonymousAccess.NONE : AnonymousAccess.named(parts[1], origin);
                var access = new BucketSetting(origin, new BucketAccess(null, level));
                all.add(new DeclaredBucket(origin, parts[0], User.FIRST, List.of(access), true, entry));
            }
        }
        return all;
    }

    /** Returns the JSON of a policy, which is a mapping or a text. A mistake gets the line of its statement. */
    static String policy(YamlNode node, Function<String, PolicyDocument> parser) {
        if (node.value() instanceof YamlNode.Scalar(String text)) {
            return node.origin().check(() -> parser.apply(text)).text();
        }
        YamlNode statements = node.path(PolicyJson.STATEMENT);
        JsonNode document = node.toJson();
        try {
            return parser.apply(document.toString()).text();
        } catch (S3Exception whole) {
            ObjectNode single = document instanceof ObjectNode object ? object.deepCopy() : null;
            if (single != null && statements.value() instanceof YamlNode.Sequence(List<YamlNode> items)) {
                single.removeAll();
                single.put("Version", "2012-10-17");
                for (YamlNode statement : items) {
                    single.set(PolicyJson.STATEMENT, statement.toJson());
                    statement.origin().check(() -> parser.apply(single.toString()));
                }
            }
            throw node.origin().mistake(String.valueOf(whole.getMessage()));
        }
    }

    /** Reads a quota. A quota without limits is switched off. */
    static Quota quota(YamlNode node) {
        node.allowing("max_size", "max_objects");
        long size = node.find("max_size").map(ProvisionFile::size).orElse(-1L);
        long objects =
                node.find("max_objects").map(max -> max.number(0, 1L << 59)).orElse(-1L);
        return new Quota(size >= 0 || objects >= 0, size, objects);
    }

    private static long size(YamlNode node) {
        long bytes = node.parsed(Sizes::signedBytes);
        if (bytes < 0) {
            throw node.mistake("must not be negative, as '" + node.text() + "' is; leave it out for no limit");
        }
        return bytes;
    }

    static String describe(Quota quota) {
        String size = quota.maxSize() < 0 ? "" : quota.maxSize() + " bytes";
        String objects = quota.maxObjects() < 0 ? "" : quota.maxObjects() + " objects";
        return quota.enabled() ? size + (size.isEmpty() || objects.isEmpty() ? "" : " and ") + objects : "none";
    }
}
