package io.spirula.rgw.provision;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.BucketXmlConfiguration;
import io.spirula.rgw.s3.bucket.BucketVersioning;
import io.spirula.rgw.s3.encryption.BucketEncryption;
import io.spirula.rgw.s3.lock.ObjectLockConfiguration;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.Quota;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.xml.XmlElement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Reads a bucket of a provisioning file. */
final class BucketSection {
    private BucketSection() {}

    static DeclaredBucket read(YamlNode bucket) {
        bucket.allowing(
                "owner",
                "versioning",
                "object_lock",
                "quota",
                "lifecycle",
                "policy",
                "anonymous",
                "cors",
                "tags",
                "encryption");
        List<BucketSetting> settings = new ArrayList<>();
        bucket.find("object_lock").map(BucketSection::objectLock).ifPresent(settings::add);
        bucket.find("versioning").map(BucketSection::versioning).ifPresent(settings::add);
        bucket.find("quota").map(BucketSection::quota).ifPresent(settings::add);
        bucket.find("encryption").map(BucketSection::encryption).ifPresent(settings::add);
        settings.add(rules(bucket.path("lifecycle"), NamedElements.Kind.LIFECYCLE));
        settings.add(rules(bucket.path("cors"), NamedElements.Kind.CORS));
        settings.add(tags(bucket.path("tags")));
        settings.add(access(bucket));
        return new DeclaredBucket(
                bucket.origin(),
                bucket.name(),
                bucket.find("owner").map(YamlNode::text).orElse(User.FIRST),
                settings,
                false,
                bucket.toJson().toString());
    }

    private static BucketSetting versioning(YamlNode node) {
        Versioning wanted = switch (node.text().toLowerCase(Locale.ROOT)) {
            case "enabled" -> Versioning.ENABLED;
            case "suspended" -> Versioning.SUSPENDED;
            default -> throw node.mistake("must be enabled or suspended, not '" + node.text() + "'");
        };
        return BucketSetting.of(
                node.origin(),
                wanted == Versioning.ENABLED ? "enable versioning" : "suspend versioning",
                bucket -> BucketVersioning.with(bucket, wanted));
    }

    private static BucketSetting objectLock(YamlNode node) {
        boolean hasRetention = node.value() instanceof YamlNode.Mapping;
        if (!hasRetention && !node.bool()) {
            return BucketSetting.of(node.origin(), "", bucket -> {
                S3Error.INVALID_BUCKET_STATE.throwIf(bucket.objectLock(), "Object Lock cannot be switched off");
                return bucket;
            });
        }
        if (!hasRetention) {
            return BucketSetting.of(
                    node.origin(),
                    "enable versioning and Object Lock",
                    bucket -> bucket.withVersioning(Versioning.ENABLED).withObjectLock());
        }
        BucketXmlConfiguration lock = ObjectLockConfiguration.DOCUMENT;
        XmlElement rule = new XmlElement("Rule", List.of(node.toXml("DefaultRetention")));
        XmlElement document = node.origin()
                .check(() -> lock.validated(
                        new XmlElement(lock.root(), List.of(rule)).with("ObjectLockEnabled", "Enabled")));
        return BucketSetting.of(node.origin(), "enable Object Lock with the retention " + node.toJson(), bucket -> {
            Bucket after = ObjectLockConfiguration.with(bucket.withVersioning(Versioning.ENABLED), document);
            S3Error.INVALID_BUCKET_STATE.throwUnless(
                    ObjectLockConfiguration.protectsAtLeast(after, bucket),
                    "the bucket has a stronger default retention, which only PutObjectLockConfiguration reduces");
            return ObjectLockConfiguration.protectsAtLeast(bucket, after) ? bucket : after;
        });
    }

    private static BucketSetting quota(YamlNode node) {
        Quota quota = ProvisionFile.quota(node);
        return BucketSetting.of(
                node.origin(),
                "set the quota to " + ProvisionFile.describe(quota),
                bucket -> Quota.of(bucket.document(Quota.OF_BUCKET)).equals(quota)
                        ? bucket
                        : bucket.withDocument(Quota.OF_BUCKET, quota.text()));
    }

    /** Reads the default encryption. The other elements of the stored rule, such as a block of SSE-C, stay. */
    private static BucketSetting encryption(YamlNode node) {
        BucketXmlConfiguration encryption = BucketEncryption.DOCUMENT;
        XmlElement wanted = node.toXml("ApplyServerSideEncryptionByDefault");
        Function<List<XmlElement>, XmlElement> document =
                rule -> encryption.validated(new XmlElement(encryption.root(), List.of(new XmlElement("Rule", rule))));
        node.origin().check(() -> document.apply(List.of(wanted)));
        return new BucketSetting(node.origin(), (bucket, context, report) -> {
            XmlElement stored = encryption.of(bucket);
            List<XmlElement> rule = new ArrayList<>(
                    stored == null ? List.of() : stored.path("Rule").children());
            if (rule.contains(wanted)) {
                return CompletableFuture.completedFuture(bucket);
            }
            rule.removeIf(element -> element.name().equals(wanted.name()));
            rule.addFirst(wanted);
            XmlElement complete = document.apply(rule);
            report.change("set the default encryption to " + node.toJson());
            BucketEncryption.requireUsable(context.keys(), complete);
            return CompletableFuture.completedFuture(bucket.withDocument(encryption.name(), encryption.text(complete)));
        });
    }

    private static BucketSetting rules(YamlNode list, NamedElements.Kind kind) {
        SequencedMap<String, XmlElement> rules = new LinkedHashMap<>();
        for (YamlNode item : list.items()) {
            String id = item.path("ID").text();
            XmlElement rule = item.toXml(kind.element);
            item.origin().check(() -> kind.document(List.of(rule)));
            if (id.isBlank() || !id.equals(id.strip()) || rules.put(id, rule) != null) {
                throw item.origin().mistake("each " + kind.noun + " needs an ID of its own");
            }
        }
        return new BucketSetting(list.origin(), new NamedElements(kind, rules));
    }

    private static BucketSetting tags(YamlNode mapping) {
        SequencedMap<String, XmlElement> tags = new LinkedHashMap<>();
        for (YamlNode member : mapping.members()) {
            XmlElement tag = new XmlElement("Tag", List.of())
                    .with("Value", member.text())
                    .with("Key", member.name());
            member.origin().check(() -> NamedElements.Kind.TAGS.document(List.of(tag)));
            tags.put(member.name(), tag);
        }
        return new BucketSetting(mapping.origin(), new NamedElements(NamedElements.Kind.TAGS, tags));
    }

    private static BucketSetting access(YamlNode bucket) {
        Optional<YamlNode> policy = bucket.find("policy");
        Optional<YamlNode> anonymous = bucket.find("anonymous");
        return new BucketSetting(
                anonymous.or(() -> policy).orElse(bucket).origin(),
                new BucketAccess(
                        policy.map(node -> ProvisionFile.policy(node, text -> BucketAccess.parse(text, bucket.name())))
                                .orElse(null),
                        anonymous
                                .map(node -> AnonymousAccess.named(node.text(), node.origin()))
                                .orElse(null)));
    }
}
