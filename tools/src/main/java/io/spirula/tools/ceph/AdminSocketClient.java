package io.spirula.tools.ceph;

import static io.spirula.common.config.GlobalConf.ADMIN_SOCKET;

import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.types.EntityName;
import io.spirula.mgr.plan.ClusterCommand;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/**
 * Sends commands to the admin socket of a daemon on this host. The protocol is that of Ceph's pybind/ceph_daemon.py.
 */
record AdminSocketClient(Path socket) {
    /**
     * Returns the client for a daemon's name or for the path of a socket.
     *
     * @throws ConfigException if the name is invalid
     */
    static AdminSocketClient of(String nameOrPath, Config config) {
        if (nameOrPath.indexOf('/') >= 0) {
            return new AdminSocketClient(Path.of(nameOrPath));
        }
        EntityName name;
        try {
            name = EntityName.parse(nameOrPath);
        } catch (IllegalArgumentException e) {
            throw new ConfigException("Can't get admin socket path: " + e.getMessage(), e);
        }
        return new AdminSocketClient(Path.of(config.as(name).get(ADMIN_SOCKET)));
    }

    /** Sends a command and returns the daemon's reply. */
    byte[] ask(Map<String, Object> command) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            Channels.newOutputStream(channel)
                    .write((ClusterCommand.json(command) + "\0").getBytes(StandardCharsets.UTF_8));
            DataInputStream in = new DataInputStream(Channels.newInputStream(channel));
            int length = in.readInt();
            if (length < 0) {
                throw new IOException("an answer of " + length + " bytes");
            }
            return in.readNBytes(length);
        }
    }
}
