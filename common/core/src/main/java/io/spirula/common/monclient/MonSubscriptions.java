package io.spirula.common.monclient;

import io.spirula.common.message.mon.MonSubscribe.Item;
import java.util.Map;
import java.util.TreeMap;

/** The subscriptions of a client, and which of them the current monitor knows. Ceph: MonSub. */
final class MonSubscriptions {

    private final TreeMap<String, Item> unsent = new TreeMap<>();
    private final TreeMap<String, Item> sent = new TreeMap<>();

    /**
     * Adds or replaces the subscription to a map. Returns false if nothing changes, because an equal subscription
     * exists, or a continuous one already covers the requested one-time update.
     */
    boolean want(String what, Item subscription) {
        Item known = unsent.containsKey(what) ? unsent.get(what) : sent.get(what);
        if (subscription.equals(known)) {
            return false;
        }
        if (known != null && subscription.onetime() && !known.onetime() && subscription.start() <= known.start()) {
            // Version 0 requests the full current map, which a subscription to later changes does not deliver.
            return subscription.start() == 0 && want(what, new Item(0, false));
        }
        unsent.put(what, subscription);
        return true;
    }

    void got(String what, long version) {
        advance(unsent, what, version);
        advance(sent, what, version);
    }

    private static void advance(Map<String, Item> wishes, String what, long version) {
        wishes.computeIfPresent(
                what,
                (w, subscription) -> subscription.start() > version
                        ? subscription
                        : subscription.onetime() ? null : new Item(version + 1, false));
    }

    /** Marks all subscriptions as unsent, because a new session starts without any. */
    void sessionOpened() {
        sent.forEach(unsent::putIfAbsent);
        sent.clear();
    }

    boolean anyUnsent() {
        return !unsent.isEmpty();
    }

    /** Returns the subscriptions that the monitor does not know yet, and marks them as sent. */
    Map<String, Item> takeUnsent() {
        Map<String, Item> taken = new TreeMap<>(unsent);
        sent.putAll(unsent);
        unsent.clear();
        return taken;
    }
}
