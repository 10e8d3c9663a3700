package io.spirula.host.setup;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * An option that the installers give to a new cluster. The built-in defaults stay those of Ceph, so that an upgrade
 * changes no existing cluster.
 *
 * @param section the section of the configuration, such as {@code global}
 * @param risk the weakness of a cluster without the option, for the operator
 */
public record InitialOption(String section, String name, String value, String risk) {
    /** The options for secure mode. Daemons still accept a client that asks for crc mode, as the kernel may. */
    public static final List<InitialOption> SECURE_MODE = List.of(
            new InitialOption("global", "ms_cluster_mode", "secure", "daemons do not encrypt their traffic"),
            new InitialOption("global", "ms_client_mode", "secure crc", "clients do not encrypt their traffic"),
            new InitialOption("client.rgw", "ms_client_mode", "secure", "S3 gateways do not insist on encryption"));

    public static final InitialOption TRUSTED_PROXIES = new InitialOption(
            "client.rgw", "rgw_trusted_proxies", "127.0.0.0/8,::1/128", "S3 gateways take every peer for a proxy");

    public static final List<InitialOption> ALL =
            Stream.concat(SECURE_MODE.stream(), Stream.of(TRUSTED_PROXIES)).toList();

    /** Returns the arguments of the command {@code config set}. */
    public Map<String, Object> arguments() {
        return Map.of("who", section, "name", name, "value", value);
    }
}
