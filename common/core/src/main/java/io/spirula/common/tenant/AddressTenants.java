package io.spirula.common.tenant;

import io.spirula.common.types.IpNetwork;
import java.util.Arrays;

/**
 * Names the tenants of clients that have not authenticated. A host can use any address of its IPv6 network of 64 bits.
 */
public final class AddressTenants {
    private AddressTenants() {}

    /** Returns the tenant of the connections from an IP address until their first request. */
    public static String beforeRequest(String address) {
        return "address " + network(address);
    }

    /** Returns the tenant of the anonymous requests from an IP address. */
    public static String anonymous(String address) {
        return "anonymous " + network(address);
    }

    private static String network(String address) {
        if (address.indexOf(':') < 0) {
            return address;
        }
        IpNetwork parsed =
                IpNetwork.parse(address.split("%", 2)[0].replace("[", "").replace("]", "") + "/0");
        if (parsed == null) {
            return address; // A proxy has sent another form.
        }
        String[] groups = parsed.base().getHostAddress().split(":", -1);
        return groups.length == 1 ? groups[0] : String.join(":", Arrays.copyOf(groups, 4)) + "::/64";
    }
}
