package io.spirula.common.deployment;

import io.spirula.common.mgrlink.MonitorStateSnapshot;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The record of a host in maintenance. The manager keeps it in the config-key store, servers stop and start their
 * daemons by it, and the monitors name the host in the cluster's health.
 *
 * @param ownsFlag whether the manager has set the host's flag noout, and so has to clear it
 * @param daemons the names of the daemons that ran before, such as {@code osd.1}, which have to return
 */
public record HostMaintenance(Phase phase, boolean ownsFlag, List<String> daemons) {
    public static final String RECORDS = "maintenance/";

    /** The start of the records' keys, which end with the host's name. */
    public static final String KEYS = MonitorStateSnapshot.HOSTS_PREFIX + RECORDS;

    private static final String NOOUT = "noout";

    /** The phases, in their order. */
    public enum Phase {
        /** An interrupted command of release 0.2 has left the record. The daemons run. */
        REQUESTED,
        /** The daemons must not run. */
        ENTERED,
        /** The daemons are starting. */
        LEAVING
    }

    /** Reads the result of {@link #encode}. Returns nothing for any other text. */
    public static Optional<HostMaintenance> parse(String text) {
        List<String> words = List.of(text.split(" ", -1));
        return Stream.of(Phase.values())
                .filter(phase -> words.size() >= 2 && phase.name().equalsIgnoreCase(words.getFirst()))
                .map(phase -> new HostMaintenance(phase, words.get(1).equals(NOOUT), words.subList(2, words.size())))
                .findFirst();
    }

    public String encode() {
        return Stream.concat(Stream.of(phase.name().toLowerCase(Locale.ROOT), ownsFlag ? NOOUT : "-"), daemons.stream())
                .collect(Collectors.joining(" "));
    }

    public HostMaintenance in(Phase next) {
        return new HostMaintenance(next, ownsFlag, daemons);
    }
}
