package io.spirula.rgw.replication.send;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.replication.CopyRecord;
import io.spirula.rgw.replication.ReplicationConfiguration;
import io.spirula.rgw.replication.ReplicationRule;
import io.spirula.rgw.replication.VersionOutline;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectVersion;
import org.jspecify.annotations.Nullable;

/**
 * The little that is kept in memory of each version of a key.
 *
 * @param rule the rule that selects the version; null if none does
 * @param hasCustomerKey whether the version has SSE-C, so that the gateway cannot read it
 */
record SourceVersion(
        String order,
        VersionOutline outline,
        CopyRecord.Settings settings,
        @Nullable ReplicationRule rule,
        boolean hasCustomerKey) {
    static final String CUSTOMER_KEY = "the gateway cannot read an object with SSE-C";

    static SourceVersion of(ReplicationConfiguration configuration, Bytes key, ObjectVersion version) {
        return new SourceVersion(
                version.order(),
                VersionOutline.of(version),
                CopyRecord.Settings.of(version),
                configuration.ruleFor(key, version),
                "customer".equals(version.attribute(ObjectAttributeNames.ENCRYPTION)));
    }

    /** Returns whether the target should have this version, and can get it. */
    boolean isWanted() {
        return rule != null && !hasCustomerKey;
    }
}
