package io.spirula.rgw.policy;

import io.spirula.rgw.stream.RecentlyUsed;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The parsed policies that were used last. Threads may share it. */
public final class PolicyCache {
    private static final int MAX_POLICIES = 1000;

    private record Key(PolicyParser.Kind kind, String text) {}

    private final Map<Key, PolicyDocument> parsed = new RecentlyUsed<>(MAX_POLICIES);

    /** Returns the policy of a bucket, like {@link PolicyDocument#ofBucket}. */
    public PolicyDocument ofBucket(String text, String tenant, String bucket) {
        return find(new PolicyParser.Kind.OfBucket(tenant, bucket), text);
    }

    /** Returns a policy that was attached to a user, a group or a role of a tenant, or of an account if it is null. */
    public PolicyDocument ofPrincipal(String text, @Nullable String tenant) {
        return find(new PolicyParser.Kind.OfIdentity(tenant, true), text);
    }

    private PolicyDocument find(PolicyParser.Kind kind, String text) {
        synchronized (parsed) {
            return parsed.computeIfAbsent(new Key(kind, text), key -> PolicyDocument.of(key.kind, key.text));
        }
    }
}
