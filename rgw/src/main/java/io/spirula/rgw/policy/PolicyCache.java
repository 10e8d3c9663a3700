package io.spirula.rgw.policy;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** A thread-safe LRU cache of parsed policies. */
public final class PolicyCache {
    /** The maximum total length of the cached policies. A parsed policy can need 80 bytes per character. */
    private static final int MAX_CHARS = 512 << 10;

    private record Key(PolicyParser.PolicyType kind, String text) {}

    /** The cached policies, least recently used first. */
    private final SequencedMap<Key, PolicyDocument> parsed = new LinkedHashMap<>(16, 0.75f, true);

    private int chars;

    /** Returns the policy of a bucket, like {@link PolicyDocument#ofBucket}. */
    public PolicyDocument ofBucket(String text, String tenant, String bucket) {
        return find(new PolicyParser.PolicyType.OfBucket(tenant, bucket), text);
    }

    /** Returns a policy that was attached to a user, a group or a role of a tenant, or of an account if it is null. */
    public PolicyDocument ofPrincipal(String text, @Nullable String tenant) {
        return find(new PolicyParser.PolicyType.OfIdentity(tenant, true), text);
    }

    private PolicyDocument find(PolicyParser.PolicyType kind, String text) {
        synchronized (parsed) {
            Key key = new Key(kind, text);
            PolicyDocument policy = parsed.get(key);
            if (policy == null) {
                policy = PolicyDocument.of(key.kind, key.text);
                parsed.put(key, policy);
                chars += text.length();
                while (chars > MAX_CHARS) {
                    chars -= parsed.pollFirstEntry().getKey().text.length();
                }
            }
            return policy;
        }
    }
}
