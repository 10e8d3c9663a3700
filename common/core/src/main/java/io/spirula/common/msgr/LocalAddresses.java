package io.spirula.common.msgr;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;

/** Checks whether addresses belong to this host. */
public final class LocalAddresses {
    private LocalAddresses() {}

    /** Returns whether an address belongs to this host. True for the wildcard address and all loopback addresses. */
    public static boolean contains(InetAddress address) {
        try {
            return address.isAnyLocalAddress()
                    || address.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            return false;
        }
    }
}
