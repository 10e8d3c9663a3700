package io.spirula.tools.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * A jar in the distribution's directory {@code lib}.
 *
 * @param classifier Maven's classifier, such as {@code linux-x86_64}
 */
record BundledJar(Path file, Library library, Optional<String> classifier) {
    private static final Pattern NAME = Pattern.compile("(.+?)-(\\d.*?)(?:-(linux-\\w+))?\\.jar");

    /**
     * Returns the jars of a distribution, in the order of their names.
     *
     * @param table the file {@code libraries.tsv}
     * @throws IOException if the table lacks a jar or an artifact that is shaded into a jar
     */
    static List<BundledJar> list(Path home, Path table) throws IOException {
        List<Library> known = Library.readTable(table);
        List<BundledJar> jars = new ArrayList<>();
        String[] names = Files.readString(home.resolve("lib/classpath")).strip().split(":");
        for (String name : new TreeSet<>(List.of(names))) {
            Matcher parts = NAME.matcher(name);
            if (!parts.matches()) {
                throw new IOException("the name of " + name + " has no version");
            }
            String artifact = parts.group(1);
            Library library = artifact.startsWith("spirula-")
                    ? Library.own(artifact)
                    : known.stream()
                            .filter(row -> row.artifact().equals(artifact))
                            .findFirst()
                            .orElseThrow(() -> new IOException(name + " has no license: add it to " + table));
            Path file = home.resolve("lib").resolve(name);
            Map<String, String> versions = declaredVersions(file);
            versions.remove(library.name());
            for (String shaded : versions.keySet()) {
                if (library.embedded().stream().noneMatch(row -> row.name().equals(shaded))) {
                    throw new IOException(shaded + " in " + name + " has no license: add it to " + table);
                }
            }
            versions.put(library.name(), parts.group(2));
            jars.add(new BundledJar(file, library.withVersions(versions), Optional.ofNullable(parts.group(3))));
        }
        return jars;
    }

    /** Returns the versions of the Maven artifacts that have left a descriptor in a jar, by their coordinates. */
    private static Map<String, String> declaredVersions(Path jar) throws IOException {
        Map<String, String> versions = new TreeMap<>();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : zip.stream().toList()) {
                if (entry.getName().endsWith("/pom.properties")) {
                    Properties pom = new Properties();
                    pom.load(zip.getInputStream(entry));
                    versions.put(pom.get("groupId") + ":" + pom.get("artifactId"), pom.getProperty("version", ""));
                }
            }
        }
        return versions;
    }
}
