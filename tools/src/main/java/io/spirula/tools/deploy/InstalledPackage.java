package io.spirula.tools.deploy;

import java.lang.module.ModuleDescriptor.Version;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The Spirula package that is installed on a host, and the store formats of the host's OSDs.
 *
 * @param isComplete false if an installation was interrupted
 * @param downgradesTo the oldest version that reads the data which this version writes
 * @param formats the format of each OSD's store, by the OSD's id
 */
record InstalledPackage(Version version, boolean isComplete, Version downgradesTo, SortedMap<String, Integer> formats) {
    /**
     * Parses the output of {@link HostScript#DESCRIBE_INSTALLATION}. Leaves out stores of OSDs that are not in
     * {@code osds}, such as those of removed OSDs.
     *
     * @throws DeployException if the output does not begin with a version
     */
    static InstalledPackage of(String host, String output, List<String> osds) {
        List<String> fields =
                List.of(output.lines().findFirst().orElse("").strip().split(" "));
        Version version = VersionRules.parse(fields.getFirst(), host);
        Version downgradesTo = fields.size() > 2 ? VersionRules.parse(fields.get(2), host) : version;
        SortedMap<String, Integer> formats = new TreeMap<>();
        output.lines()
                .skip(1)
                .map(line -> line.split(" ", 2))
                .filter(words -> osds.contains(words[0]))
                .forEach(words -> formats.put(words[0], Integer.parseInt(words[1])));
        return new InstalledPackage(version, fields.contains("installed"), downgradesTo, formats);
    }

    /** Returns whether the host has this release's version, completely installed. */
    boolean is(DebianPackage release) {
        return isComplete && version.equals(release.version());
    }
}
