package io.spirula.mon;

import io.spirula.common.auth.caps.MonCaps;
import io.spirula.mon.config.ConfigKeyService;
import io.spirula.mon.log.LogService;
import io.spirula.mon.mdsmap.MdsmapService;

/**
 * The capability that a subscription requires. The monitor map, the manager map and a client's own configuration
 * require none, because no client can start without them.
 *
 * @param service the service, or empty if no capability is required
 * @param access {@code r} or {@code w}
 */
record SubscriptionRequiredCap(String service, String access) {
    private static final SubscriptionRequiredCap FREE = new SubscriptionRequiredCap("", "");

    static SubscriptionRequiredCap of(String subscription) {
        return switch (subscription) {
            case "osdmap" -> new SubscriptionRequiredCap("osd", "r");
            case "osd_pg_creates" -> new SubscriptionRequiredCap("osd", "w");
            default -> {
                if (MdsmapService.isSubscription(subscription)) {
                    yield new SubscriptionRequiredCap("mds", "r");
                }
                if (ConfigKeyService.isSubscription(subscription)) {
                    yield new SubscriptionRequiredCap("config-key", "r"); // The values may be secrets.
                }
                yield LogService.isLogSubscription(subscription) ? new SubscriptionRequiredCap("mon", "r") : FREE;
            }
        };
    }

    boolean isGrantedBy(MonCaps caps) {
        return equals(FREE) || caps.allows(service, access);
    }
}
