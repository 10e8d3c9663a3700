package io.spirula.tools.deploy;

import io.spirula.common.env.LogRateLimiter;
import java.lang.module.ModuleDescriptor.Version;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which versions may meet in a cluster. The program that runs an upgrade is usually older than the package, so
 * the limits come from the packages' control fields.
 */
record VersionRules(Deployment deployment) {
    private static final int NAMES_SHOWN = 5;
    private static final Pattern VERSION = Pattern.compile("\\d{1,9}(\\.\\d{1,9}){0,3}([-~][A-Za-z0-9.]{1,40}){0,3}");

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
     * Checks that a package can be installed host by host. If that is a downgrade, stores its limit in the cluster,
     * because the newer version's data stays when its package is gone, and lets the hosts' dpkg accept the package.
     *
     * @throws DeployException if the package cannot work with a host, a running daemon or the cluster's data
     */
    void admit(DebianPackage release, Map<String, InstalledPackage> hosts) {
        Version target = release.version();
        SortedMap<Version, List<String>> present = new TreeMap<>();
        hosts.forEach((name, installed) -> present.computeIfAbsent(installed.version(), _ -> new ArrayList<>())
                .add(name));
        RunningVersions.ofAll(deployment).forEach((version, daemons) -> {
            if (present.putIfAbsent(version, daemons) == null && version.compareTo(target) > 0) {
                throw refusal(
                        "no host has the package of the newer version " + describe(version, daemons),
                        "stop those daemons, or upgrade to their version");
            }
        });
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
        if (target.compareTo(present.lastKey()) < 0) {
            Version current = present.lastKey();
            admitDowngrade(target, current, hosts.values());
            String script = HostScript.ADMIT_DOWNGRADE.with(target.toString());
            hosts.keySet().forEach(name -> deployment.run(deployment.host(name), name, "accept " + target, script));
        }
    }

    private void admitDowngrade(Version target, Version current, Collection<InstalledPackage> installed) {
        Version limit = Stream.concat(
                        installed.stream().map(InstalledPackage::downgradesTo),
                        deployment.downgradeLimit().map(text -> parse(text, "the cluster's downgrade limit")).stream())
                .max(Comparator.naturalOrder())
                .orElseThrow();
        if (target.compareTo(limit) < 0) {
            throw refusal(
                    "version " + target + " can't read the data that version " + current + " has written",
                    "this cluster can go back to " + limit + " at most");
        }
        deployment.limitDowngrades(limit.toString());
    }

    /**
     * Checks that a joining host has a version that a monitor runs. No other host is asked, because the new one may
     * replace a host that is lost.
     *
     * @throws DeployException if the host has another version or an incomplete package
     */
    void admitHost(String name, Host host) {
        String description =
                deployment.run(host, name, "read the package's version", HostScript.DESCRIBE_INSTALLATION.with());
        InstalledPackage installed = InstalledPackage.of(name, description, List.of());
        if (!installed.isComplete()) {
            throw refusal("the package on " + name + " is not completely installed", "install it again");
        }
        SortedMap<Version, List<String>> monitors = RunningVersions.ofMonitors(deployment);
        if (!monitors.isEmpty() && !monitors.containsKey(installed.version())) {
            throw refusal(
                    name + " has version " + installed.version() + " and the cluster has " + describe(monitors),
                    "install " + monitors.lastKey() + " there");
        }
    }

    /** Prints the daemons that an upgrade has not reached, because no package of a host has restarted them. */
    void reportOthersThan(Version target) {
        try {
            SortedMap<Version, List<String>> others = RunningVersions.ofAll(deployment);
            others.remove(target);
            if (!others.isEmpty()) {
                deployment
                        .out()
                        .println("some daemons still report version " + describe(others)
                                + ": upgrade and restart those that you have started yourself");
            }
        } catch (DeployException e) {
            deployment.out().println("the daemons' versions are unknown: " + e.getMessage());
        }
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
