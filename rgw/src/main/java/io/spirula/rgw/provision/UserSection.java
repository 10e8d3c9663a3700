package io.spirula.rgw.provision;

import io.spirula.common.config.ConfigException;
import io.spirula.common.http.GuessableSecrets;
import io.spirula.rgw.admin.UserCaps;
import io.spirula.rgw.storage.Quota;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Reads a user of a provisioning file. */
record UserSection(SecretSource secrets) {
    private static final int CHARACTERS_MAX = 256;

    DeclaredUser read(YamlNode user) {
        user.allowing(
                "keys",
                "policies",
                "display_name",
                "email",
                "max_buckets",
                "quota",
                "bucket_quota",
                "caps",
                "suspended");
        return new DeclaredUser(
                user.origin(),
                user.name(),
                user.path("keys").items().stream().map(this::key).toList(),
                user.path("policies").items().stream()
                        .map(policy -> new DeclaredUser.Attachment(policy.origin(), policy.text()))
                        .toList(),
                user.members().stream().flatMap(UserSection::settings).toList());
    }

    private static Stream<DeclaredUser.Setting> settings(YamlNode node) {
        return switch (node.name()) {
            case "display_name" -> {
                String name = line(node, node.text(), 1);
                yield setting(node, "set the display name", user -> user.withDisplayName(name));
            }
            case "email" -> {
                String email = line(node, node.text(), 1).toLowerCase(Locale.ROOT);
                yield setting(node, "set the e-mail address to " + email, user -> user.withEmail(email));
            }
            case "max_buckets" -> {
                int max = (int) node.number(-1, Integer.MAX_VALUE);
                yield setting(node, "set max_buckets to " + max, user -> user.withMaxBuckets(max));
            }
            case "quota" -> quota(node, Quota.OF_USER, "the quota");
            case "bucket_quota" -> quota(node, Quota.OF_BUCKET, "the quota of each bucket");
            case "caps" -> node.members().stream().flatMap(UserSection::capability);
            case "suspended" -> node.bool() ? setting(node, "suspend", user -> user.withSuspended(true)) : Stream.of();
            default -> Stream.of();
        };
    }

    private static Stream<DeclaredUser.Setting> setting(YamlNode node, String description, UnaryOperator<User> edit) {
        return Stream.of(new DeclaredUser.Setting(node.origin(), description, edit));
    }

    private static Stream<DeclaredUser.Setting> quota(YamlNode node, String setting, String noun) {
        Quota quota = ProvisionFile.quota(node);
        return setting(
                node,
                "set " + noun + " to " + ProvisionFile.describe(quota),
                user -> Quota.of(user.settings().get(setting)).equals(quota)
                        ? user
                        : user.withSetting(setting, quota.text()));
    }

    private static Stream<DeclaredUser.Setting> capability(YamlNode node) {
        if (!node.name().matches("[a-z-]+") || !Set.of("read", "write", "*").contains(node.text())) {
            throw node.origin().mistake("a capability has a type such as usage, and the value read, write or '*'");
        }
        String cap = node.name() + "=" + node.text();
        return setting(
                node,
                "set the capability " + cap,
                user -> UserCaps.change(user.withSetting(UserSettingNames.CAPABILITY + node.name(), null), cap, true));
    }

    private DeclaredUser.Key key(YamlNode key) {
        key.allowing("access_key", "secret_key", "active");
        YamlNode access = key.path("access_key");
        YamlNode secret = key.path("secret_key");
        String name = line(access, resolve(access), 1);
        if (!name.matches("[!-~&&[^/,:]]+")) { // These characters end an access key in the header Authorization.
            throw access.mistake("must consist of printable ASCII characters without blanks and / , :");
        }
        return new DeclaredUser.Key(
                access.origin(),
                new User.AccessKey(
                        name,
                        line(secret, resolve(secret), GuessableSecrets.CHARACTERS_MIN),
                        "",
                        key.find("active").map(YamlNode::bool).orElse(true)));
    }

    /** Returns a text, or what a reference points to without its last line break. */
    private String resolve(YamlNode node) {
        if (!(node.value() instanceof YamlNode.Mapping)) {
            if (node.text().matches("\\$(\\{.*}|\\(.*\\)|[A-Z_][A-Z0-9_]*)")) {
                throw node.mistake("looks like a variable, which is written {env: NAME}");
            }
            return node.text();
        }
        List<YamlNode> references = node.allowing("env", "file").members();
        if (references.size() != 1) {
            throw node.mistake("needs either env or file");
        }
        YamlNode reference = references.getFirst();
        String name = reference.text();
        try {
            return secrets.read(reference.name().equals("env") ? SecretSource.Kind.ENV : SecretSource.Kind.FILE, name)
                    .replaceFirst("[\r\n]+\\z", "");
        } catch (ConfigException e) {
            throw reference.origin().mistake(String.valueOf(e.getMessage()));
        }
    }

    private static String line(YamlNode node, String text, int charactersMin) {
        if (text.length() < charactersMin
                || text.length() > CHARACTERS_MAX
                || text.chars().anyMatch(Character::isISOControl)) {
            throw node.mistake("must be one line of " + charactersMin + " to " + CHARACTERS_MAX + " characters");
        }
        return text;
    }
}
