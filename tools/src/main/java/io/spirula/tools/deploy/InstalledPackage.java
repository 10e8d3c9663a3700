package io.spirula.tools.deploy;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The Spirula package that is installed on a host, and the store formats of the host's OSDs.
 *
 * @param isComplete false if an installation was interrupted
 * @param formats the format of each OSD's store, by the OSD's id
 */
record InstalledPackage(String version, boolean isComplete, SortedMap<String, Integer> formats) {
    /**
     * Parses the output of {@link HostScript#DESCRIBE_INSTALLATION}. Leaves out stores of OSDs that are not in
     * {@code osds}, such as those of removed OSDs.
     */
    static InstalledPackage of(String output, List<String> osds) {
        List<String[]> lines = output.lines().map(line -> line.split(" ", 2)).toList();
        SortedMap<String, Integer> formats = new TreeMap<>();
        lines.stream()
                .skip(1)
                .filter(words -> osds.contains(words[0]))
                .forEach(words -> formats.put(words[0], Integer.parseInt(words[1])));
        return new InstalledPackage(lines.getFirst()[0], lines.getFirst()[1].equals("installed"), formats);
    }
}
