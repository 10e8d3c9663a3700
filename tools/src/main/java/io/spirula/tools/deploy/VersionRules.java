package io.spirula.tools.deploy;

import io.spirula.common.env.LogRateLimiter;
import io.spirula.mgr.plan.HostReport;
import io.spirula.osd.store.rocks.RocksExtentStoreFactory;
import java.lang.module.ModuleDescriptor.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which versions may meet in a cluster. The program that runs an upgrade is usually older than the package, so
 * the limits come from the packages' control fields.
 */
final class VersionRules {
    private static final int NAMES_SHOWN = 5;
    private static final Pattern VERSION = Pattern.compile("\\d{1,9}(\\.\\d{1,9}){0,3}([-~][A-Za-z0-9.]{1,40}){0,3}");

    private VersionRules() {}

    /**
     * Parses a version in Maven's or Debian's spelling. A version such as {@code 0.2.0~rc1} precedes its release. A
     * suffix after a plus sign is refused, because Debian and {@link Version} disagree on its order.
     *
     * @param owner the package, host or daemon that has the version, for the message
     * @throws DeployException if the text is not a version
     */
    static Version parse(String text, String owner) {
        if (!VERSION.matcher(text).matches()) {
            throw new DeployException(owner + " has the unknown version '" + LogRateLimiter.printable(text) + "'");
        }
        return Version.parse(text.replace('~', '-'));
    }

    /**
     * Checks that the hosts can restart into a package one after the other.
     *
     * @param hosts what the servers run, by the names of their hosts
     * @param earlierLimit the result of this method at the last downgrade, because that version's data stays
     * @return for a downgrade, the oldest version that reads the cluster's data
     * @throws DeployException if the package cannot work with a host or the cluster's data
     */
    static Optional<Version> admit(
            DebianPackage release, Map<String, HostReport.Release> hosts, Optional<String> earlierLimit) {
        Version target = release.version();
        if (!release.formats().contains(Integer.valueOf(RocksExtentStoreFactory.FORMAT))) {
            throw refusal(
                    "version " + target + " can't open the OSDs' stores",
                    "see 'Going back' in docs/operate/upgrade.md");
        }
        SortedMap<Version, List<String>> present = new TreeMap<>();
        hosts.forEach((name, programs) -> present.computeIfAbsent(
                        parse(HostReport.Release.version(programs.running()), name), _ -> new ArrayList<>())
                .add(name));
        Version oldest = present.firstKey();
        if (!oldest.equals(target) && oldest.compareTo(release.upgradesFrom()) < 0) {
            throw refusal(
                    "version " + target + " can't work with version "
                            + describe(oldest, present.firstEntry().getValue()),
                    "it needs " + release.upgradesFrom()
                            + " or later everywhere, or a stop of all daemons (docs/operate/upgrade.md)");
        }
        if (present.size() > 1 && !present.containsKey(target)) {
            throw refusal(
                    "an upgrade is unfinished, with the versions " + describe(present),
                    "bring all to one of these versions before " + target);
        }
        if (target.compareTo(present.lastKey()) >= 0) {
            return Optional.empty();
        }
        Version limit = Stream.concat(
                        hosts.values().stream().map(HostReport.Release::downgradesTo), earlierLimit.stream())
                .map(text -> parse(text, "the cluster's downgrade limit"))
                .max(Comparator.naturalOrder())
                .orElseThrow();
        if (target.compareTo(limit) < 0) {
            throw refusal(
                    "version " + target + " can't read the data that version " + present.lastKey() + " has written",
                    "this cluster can go back to " + limit + " at most");
        }
        return Optional.of(limit);
    }

    private static String describe(SortedMap<Version, List<String>> owners) {
        return owners.entrySet().stream()
                .map(each -> describe(each.getKey(), each.getValue()))
                .collect(Collectors.joining(" and "));
    }

    private static String describe(Version version, List<String> owners) {
        int shown = Math.min(owners.size(), NAMES_SHOWN);
        String rest = shown < owners.size() ? " and " + (owners.size() - shown) + " more" : "";
        return version + " (" + String.join(", ", owners.subList(0, shown)) + rest + ")";
    }

    private static DeployException refusal(String reason, String advice) {
        return new DeployException(reason + ", so nothing was changed: " + advice);
    }
}
