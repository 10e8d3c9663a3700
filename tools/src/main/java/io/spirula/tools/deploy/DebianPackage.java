package io.spirula.tools.deploy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A Debian package of Spirula.
 *
 * @param formats the OSD store formats that this version can open, in ascending order; empty if the package does not
 *     declare them
 */
record DebianPackage(Path file, String version, List<Integer> formats) {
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
        if (!fields.isOk() || !fields.out().matches("spirula \\S+( [0-9]{1,9})*")) {
            throw new DeployException(
                    file + " is not a package of Spirula: " + (fields.isOk() ? fields.out() : fields.error()));
        }
        String[] words = fields.out().split(" ");
        return new DebianPackage(
                file, words[1], Stream.of(words).skip(2).map(Integer::valueOf).toList());
    }
}
