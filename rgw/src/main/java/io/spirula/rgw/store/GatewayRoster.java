package io.spirula.rgw.store;

import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Lists the running gateways of a store, in named groups. A list may be some seconds out of date. */
public interface GatewayRoster {
    /** The roster of a store that no other gateway shares. */
    GatewayRoster ALONE = new GatewayRoster() {
        @Override
        public CompletableFuture<Members> attend(String group) {
            return CompletableFuture.completedFuture(Members.ALONE);
        }

        @Override
        public void leave(String group) {}
    };

    /** The ids of this gateway and of the others in a group. A restarted gateway has a new id. */
    record Members(long self, Set<Long> others) {
        public static final Members ALONE = new Members(0, Set.of());
    }

    /** Returns the members of a group, which this gateway joins unless it is one of them. */
    CompletableFuture<Members> attend(String group);

    /** Leaves a group soon, if this gateway is a member. Closing the store leaves all. */
    void leave(String group);
}
