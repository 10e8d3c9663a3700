package io.spirula.tools.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A piece of software in the distribution, with its license.
 *
 * @param name Maven's {@code group:artifact}, or a plain name for code that is no Maven artifact
 * @param version the version, or the empty string if it is unknown
 * @param license an SPDX id
 * @param copyright the years and the holders
 * @param embedded third-party code that is shaded, ported or statically linked into the library
 */
record Library(String name, String version, String license, String copyright, List<Library> embedded) {
    static Library own(String artifact) {
        return new Library("io.spirula:" + artifact, "", "Apache-2.0", "The Spirula authors", List.of());
    }

    /** Reads {@code libraries.tsv}, which has no versions. */
    static List<Library> readTable(Path file) throws IOException {
        List<Library> libraries = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith("#")) {
                continue;
            }
            String[] cells = line.strip().split("\t+");
            if (cells.length != 3) {
                throw new IOException(file + " needs a name, a license and a copyright in the row '" + line + "'");
            }
            (line.startsWith(" ") ? libraries.getLast().embedded : libraries)
                    .add(new Library(cells[0], "", cells[1], cells[2], new ArrayList<>()));
        }
        return libraries;
    }

    /** Returns the Maven group, or the empty string. */
    String group() {
        return name.substring(0, Math.max(0, name.indexOf(':')));
    }

    String artifact() {
        return name.substring(name.indexOf(':') + 1);
    }

    /** Returns this library and its embedded ones with the versions that a map has for their names. */
    Library withVersions(Map<String, String> versions) {
        List<Library> parts =
                embedded.stream().map(part -> part.withVersions(versions)).toList();
        return new Library(name, versions.getOrDefault(name, ""), license, copyright, parts);
    }
}
