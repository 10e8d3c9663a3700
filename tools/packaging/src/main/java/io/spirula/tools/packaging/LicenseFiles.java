package io.spirula.tools.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Writes the distribution's LICENSE and NOTICE, and the licenses of its libraries in {@code share/licenses}. */
final class LicenseFiles {
    static final String DIRECTORY = "share/licenses";
    static final String TABLE = DIRECTORY + "/libraries.tsv";
    static final String INDEX = DIRECTORY + "/README.txt";

    private static final Pattern LEGAL_FILE = Pattern.compile("(?i).*(licen[cs]e|notice|copying)[^/]*(?<!\\.class)");
    private static final String INTRODUCTION = """
            Spirula's distribution bundles the software below. Indented entries are parts
            of the library above them. share/licenses/texts has the text of each license,
            and share/licenses/ARTIFACT a library's own license files and notices. Maven
            Central has the libraries' sources. Spirula removes signatures and unused
            native libraries from some jars, and changes no code.

            The Java runtime in lib/runtime, if there is one, is a build of OpenJDK under
            the GNU GPL, version 2, with the Classpath Exception. Its licenses and notices
            are in lib/runtime/legal, where the file 'release' names the build.

            The container image also has files of an operating system. Their packages,
            with the source packages and versions, are listed in /var/lib/dpkg/status.d,
            and their licenses are in /usr/share/doc.
            """;

    private LicenseFiles() {}

    /**
     * Writes the files for a distribution that has its jars.
     *
     * @throws IOException if a library has no license, or a license has no text
     */
    static void write(Path checkout, Path home) throws IOException {
        Path sources = checkout.resolve(Distribution.SOURCES).resolve("licenses");
        Path directory = home.resolve(DIRECTORY);
        Distribution.copyTree(sources, directory);
        Files.copy(checkout.resolve("LICENSE"), home.resolve("LICENSE"));
        Files.copy(checkout.resolve("NOTICE"), home.resolve("NOTICE"));
        Files.copy(checkout.resolve("LICENSE"), directory.resolve("texts/Apache-2.0.txt"));
        StringBuilder index = new StringBuilder(INTRODUCTION);
        for (BundledJar jar : BundledJar.list(home, sources.resolve("libraries.tsv"))) {
            if (!jar.library().group().equals("io.spirula")) {
                index.append('\n').append(describe(jar.library(), directory));
                extractLegalFiles(jar.file(), directory.resolve(jar.library().artifact()));
            }
        }
        Files.writeString(home.resolve(INDEX), index);
    }

    private static String describe(Library library, Path directory) throws IOException {
        String text = "texts/" + library.license() + ".txt";
        if (!Files.exists(directory.resolve(text))) {
            throw new IOException("the license of " + library.name() + " has no text: add " + Distribution.SOURCES
                    + "/licenses/" + text);
        }
        StringBuilder entry = new StringBuilder("%s (%s)\n  Copyright (c) %s\n"
                .formatted((library.name() + " " + library.version()).strip(), library.license(), library.copyright()));
        for (Library part : library.embedded()) {
            entry.append(describe(part, directory).indent(4));
        }
        return entry.toString();
    }

    private static void extractLegalFiles(Path jar, Path directory) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : zip.stream().toList()) {
                String name = entry.getName().substring(entry.getName().lastIndexOf('/') + 1);
                if (LEGAL_FILE.matcher(name).matches()) {
                    // Files of the same name in several directories of the jar are concatenated.
                    Files.write(
                            Files.createDirectories(directory).resolve(name),
                            zip.getInputStream(entry).readAllBytes(),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.APPEND);
                }
            }
        }
    }
}
