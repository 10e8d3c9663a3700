package io.spirula.tools.deploy;

import java.net.InetAddress;
import java.util.List;

/**
 * A host that answers at an address.
 *
 * @param name its short host name
 * @param addresses all its addresses; empty if it cannot tell them
 */
record HostIdentity(Host host, String name, String address, List<String> addresses) {
    /**
     * Connects to a host, and checks that it can run daemons.
     *
     * @throws DeployException if the host is unreachable, or its name or the address is unusable for daemons
     */
    static HostIdentity probe(Host host, String address) {
        Host.ScriptResult result = host.run(HostScript.PROBE_HOST.with());
        if (result.isUnreachable()) {
            throw new DeployException("root@" + address + " does not answer ssh: " + result.error()
                    + "\nAdd this host's key to /root/.ssh/authorized_keys there, and connect once with ssh.");
        }
        if (!result.isOk()) {
            throw new DeployException(address + ": " + result.error());
        }
        List<String> words = List.of(result.out().split("\\s+"));
        String name = words.getFirst();
        if (name.equals("localhost") || !name.matches("[A-Za-z0-9][A-Za-z0-9_-]*")) {
            throw new DeployException(address + " has the name '" + name
                    + "': give it a name of its own with 'hostnamectl set-hostname NAME'");
        }
        List<String> own = words.subList(1, words.size());
        HostIdentity identity = new HostIdentity(host, name, address, own);
        if (!own.isEmpty() && !InetAddress.ofLiteral(address).isLoopbackAddress() && !identity.has(address)) {
            throw new DeployException(name + " does not have the address " + address
                    + ", so daemons can't listen there: give one of " + String.join(", ", own));
        }
        return identity;
    }

    boolean has(String other) {
        return addresses.stream().anyMatch(own -> ClusterComparison.isSame(own, other));
    }
}
