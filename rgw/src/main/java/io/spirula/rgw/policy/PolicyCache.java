package io.spirula.rgw.policy;

import io.spirula.common.store.LruMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A thread-safe LRU cache of parsed policies. */
public final class PolicyCache {
    /** The maximum total length of the cached policies. A parsed policy can need 80 bytes per character. */
    private static final int MAX_CHARS = 512 << 10;

    private record Key(PolicyParser.PolicyType kind, String text, boolean isTranslated) {}

    private final Map<Key, PolicyDocument> parsed = new LruMap<>(
            MAX_CHARS,
            (key, policy) -> Math.max(key.text.length(), policy.text().length()));

    /** Returns the policy of a bucket, like {@link PolicyDocument#ofBucket}. */
    public PolicyDocument ofBucket(String text, String tenant, String bucket) {
        return find(new PolicyParser.PolicyType.OfBucket(tenant, bucket), text);
    }

    /** Returns the policy of a bucket that is stored in another language. All calls must pass one translation. */
    public PolicyDocument ofBucket(String text, String tenant, String bucket, UnaryOperator<String> translation) {
        return find(new Key(new PolicyParser.PolicyType.OfBucket(tenant, bucket), text, true), translation);
    }

    /** Returns a policy that was attached to a user, a group or a role of a tenant, or of an account if it is null. */
    public PolicyDocument ofPrincipal(String text, @Nullable String tenant) {
        return find(new PolicyParser.PolicyType.OfIdentity(tenant, true), text);
    }

    private PolicyDocument find(PolicyParser.PolicyType kind, String text) {
        return find(new Key(kind, text, false), UnaryOperator.identity());
    }

    private PolicyDocument find(Key wanted, UnaryOperator<String> translation) {
        synchronized (parsed) {
            return parsed.computeIfAbsent(wanted, key -> PolicyDocument.of(key.kind, translation.apply(key.text)));
        }
    }
}
