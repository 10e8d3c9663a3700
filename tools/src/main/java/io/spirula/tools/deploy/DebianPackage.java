package io.spirula.tools.deploy;

import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A Debian package of Spirula.
 *
 * @param upgradesFrom the oldest version whose data this version reads, and beside whose daemons it runs
 * @param formats the OSD store formats that this version can open, in ascending order
 */
record DebianPackage(Path file, Version version, Version upgradesFrom, List<Integer> formats) {
    /**
     * Reads the control fields of a package file.
     *
     * @throws DeployException if the file is not a package of Spirula
     */
    static DebianPackage of(Path file, Host local) {
        if (!Files.isRegularFile(file)) {
            throw new DeployException("there is no file " + file);
        }
        Host.ScriptResult fields =
                local.run(HostScript.DESCRIBE_PACKAGE.with(file.toAbsolutePath().toString()));
        if (!fields.isOk() || !fields.out().matches("spirula \\S+ \\S+( [0-9]{1,9})+")) {
            throw new DeployException(file + " is not a package of Spirula 0.1.0 or later: "
                    + (fields.isOk() ? fields.out() : fields.error()));
        }
        String[] words = fields.out().split(" ");
        return new DebianPackage(
                file,
                VersionRules.parse(words[1], file.toString()),
                VersionRules.parse(words[2], file.toString()),
                Stream.of(words).skip(3).map(Integer::valueOf).toList());
    }
}
