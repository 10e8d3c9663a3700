package io.spirula.tools.deploy;

import java.io.InputStream;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A Debian package of Spirula.
 *
 * @param upgradesFrom the oldest version beside whose daemons this version runs
 * @param formats the OSD store formats that this version can open, in ascending order
 * @param architecture Debian's name for the kind of processor, such as amd64
 * @param neededKib the space for a copy of the package and for its files
 */
record DebianPackage(
        Path file, Version version, Version upgradesFrom, List<Integer> formats, String architecture, long neededKib) {

    /**
     * Reads the control fields of a package file, and unpacks its files to see that they are whole.
     *
     * @throws DeployException if the file is damaged, or not a package of Spirula
     */
    static DebianPackage of(Path file) {
        if (!Files.isRegularFile(file)) {
            throw new DeployException("there is no file " + file);
        }
        String script = """
                dpkg-deb --fsys-tarfile "$0" > /dev/null && dpkg-deb --show --showformat "$1" "$0"
                """;
        String format =
                "${Package} ${Version} ${Spirula-Upgrades-From} ${Spirula-Store-Formats};${Architecture};${Installed-Size}";
        SshHost.Result fields = SshHost.execute(
                List.of("sh", "-c", script, file.toAbsolutePath().toString(), format), InputStream.nullInputStream());
        if (fields.code() != 0 || !fields.out().matches("spirula \\S+ \\S+( [0-9]{1,9})+;[\\w-]+;[0-9]{1,12}")) {
            throw new DeployException(file + " is damaged, or not a package of Spirula: "
                    + (fields.code() == 0 ? fields.out() : fields.error()));
        }
        String[] parts = fields.out().split(";", 3);
        String[] words = parts[0].split(" ");
        return new DebianPackage(
                file,
                VersionRules.parse(words[1], file.toString()),
                VersionRules.parse(words[2], file.toString()),
                Stream.of(words).skip(3).map(Integer::valueOf).toList(),
                parts[1],
                file.toFile().length() / 1024 + Long.parseLong(parts[2]));
    }
}
