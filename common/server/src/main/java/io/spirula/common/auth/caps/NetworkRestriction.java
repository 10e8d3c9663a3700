package io.spirula.common.auth.caps;

import io.spirula.common.types.IpNetwork;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * The network that a grant is limited to, such as {@code 10.0.0.0/8}. A text without a prefix length is invalid and
 * matches no address. Ceph: parse_network, network_contains.
 *
 * @param network the parsed network, or null if the text is invalid
 */
record NetworkRestriction(String text, @Nullable IpNetwork network) {

    /**
     * Returns whether a grant applies to a client's address. A grant without a network always applies. A grant with a
     * network does not apply if the address is unknown (null).
     */
    static boolean admits(@Nullable NetworkRestriction network, @Nullable InetAddress from) {
        return network == null || from != null && network.network != null && network.network.contains(from);
    }

    static @Nullable NetworkRestriction read(CapsScanner in) {
        String text = in.network();
        return text == null ? null : new NetworkRestriction(text, IpNetwork.parse(text));
    }

    static String print(@Nullable NetworkRestriction network) {
        return network == null ? "" : " network " + network.text;
    }
}
