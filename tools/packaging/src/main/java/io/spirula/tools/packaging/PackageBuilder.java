package io.spirula.tools.packaging;

import static io.spirula.tools.packaging.Distribution.architecture;
import static io.spirula.tools.packaging.ExternalTools.run;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spirula.osd.store.rocks.RocksExtentStoreFactory;
import io.spirula.tools.packaging.Addresses.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Packs the distribution as a tarball, as a Debian package and as a container image, and packs the Helm chart.
 *
 * <p>The Debian package has the distribution in {@code /usr/lib/spirula}, links to its commands in {@code /usr/bin},
 * and the files from {@code src/main/dist/debian}: systemd units, configuration files and maintainer scripts. It has no
 * file that Ceph's package ceph-common has; {@code shared-files.sh} provides those where they are missing.
 */
final class PackageBuilder {
    private static final String HOME = "usr/lib/spirula";
    private static final String CHART = "tools/packaging/helm/spirula";
    private static final String COMPOSE_FILE = "tools/packaging/compose.yaml";
    private static final List<String> COMMANDS_OF_CEPH_COMMON = List.of("ceph", "rados", "radosgw-admin", "rbd");

    private final Pom project;
    private final Addresses addresses;
    private final Path output;
    private final Path home;
    private final Path sources;
    private final String version;
    /** Whether the packages are for tests, where the time to compress them matters more than their size. */
    private final boolean isDraft;

    PackageBuilder(Pom project, Addresses addresses, Path output) {
        this.project = project;
        this.addresses = addresses;
        this.output = output;
        this.home = project.directory().resolve(Distribution.HOME);
        this.sources = project.directory().resolve(Distribution.SOURCES);
        this.version = project.value("version");
        this.isDraft = !TrainingLength.wasFull(home);
    }

    /** Returns the path of a file of the release, such as {@code spirula-0.1.0-linux-x86_64.tar.gz}. */
    Path file(String kind, String extension) {
        return output.resolve(String.join("-", "spirula", version, kind, architecture()) + extension);
    }

    void tarball() throws IOException {
        run(
                "tar",
                "--create",
                "--use-compress-program=gzip " + (isDraft ? "-1" : "-6"),
                "--exclude-tag-all=brief", // Briefly trained AOT caches would triple the time.
                "--warning=no-cachedir",
                "--sort=name",
                "--owner=root:0",
                "--group=root:0",
                "--mode=u=rwX,go=rX",
                "--transform=s,^spirula,spirula-" + version + ",S", // S: the targets of links stay as they are.
                "--file=" + file("linux", ".tar.gz"),
                "--directory=" + home.getParent(),
                home.getFileName().toString());
    }

    /** Writes the container image with {@code image.sh}, and returns that script's list of system packages. */
    List<String> image() throws IOException {
        Path list = output.resolve("system-packages");
        String tag = imageRepository() + ":" + version;
        ObjectNode labels = JsonNodeFactory.instance.objectNode();
        String prefix = "org.opencontainers.image.";
        labels.put(prefix + "title", "Spirula").put(prefix + "version", version);
        addresses.get(Address.URL).ifPresent(url -> labels.put(prefix + "url", url));
        addresses.get(Address.SCM_URL).ifPresent(url -> labels.put(prefix + "source", url));
        run(new ProcessBuilder("bash", sources + "/image.sh", home.toString(), tag, labels.toString(), list.toString())
                .inheritIO()
                .redirectOutput(file("image", ".tar").toFile()));
        List<String> packages = Files.readAllLines(list);
        Files.delete(list);
        return packages;
    }

    private String imageRepository() {
        return addresses.get(Address.IMAGE_REPOSITORY).orElse("spirula");
    }

    /** Writes the archive that {@code helm package} would, with this release's version and the name of its image. */
    void chart() throws IOException {
        Path root = Files.createTempDirectory(home.getParent(), "chart");
        try {
            Path chart = root.resolve("spirula");
            run("cp", "--recursive", project.directory().resolve(CHART).toString(), chart.toString());
            run("cp", home.resolve("LICENSE").toString(), chart.toString());
            setYamlValue(chart.resolve("Chart.yaml"), "version", version);
            setYamlValue(chart.resolve("Chart.yaml"), "appVersion", version);
            setYamlValue(chart.resolve("values.yaml"), "  repository", imageRepository());
            run(
                    "tar",
                    "--create",
                    "--use-compress-program=gzip -9n",
                    "--sort=name",
                    "--owner=root:0",
                    "--group=root:0",
                    "--mode=u=rwX,go=rX",
                    "--mtime=@" + project.timestamp().toEpochSecond(),
                    "--file=" + output.resolve("spirula-" + version + ".tgz"),
                    "--directory=" + root,
                    "spirula");
        } finally {
            run("rm", "-rf", root.toString());
        }
    }

    /** Writes the Compose file, with the name of this release's image. */
    void composeFile() throws IOException {
        Path file = Files.copy(project.directory().resolve(COMPOSE_FILE), output.resolve("compose.yaml"));
        setYamlValue(file, "  image", imageRepository() + ":" + version);
    }

    /** Replaces the value in the only line that starts with a key, and keeps the file's comments. */
    private static void setYamlValue(Path file, String key, String value) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(file));
        List<String> found =
                lines.stream().filter(line -> line.startsWith(key + ": ")).toList();
        if (found.size() != 1) {
            throw new IOException(file + " must have one line with the key " + key.strip());
        }
        lines.set(lines.indexOf(found.getFirst()), key + ": " + value);
        Files.write(file, lines);
    }

    void debian() throws IOException {
        Path root = Files.createTempDirectory(home.getParent(), "debian");
        try {
            Files.createDirectories(root.resolve(HOME).getParent());
            run("cp", "--archive", "--link", home.toString(), root.resolve(HOME).toString());
            run("cp", "--recursive", sources + "/debian/.", root.toString());
            debianDocuments(Files.createDirectories(root.resolve("usr/share/doc/spirula")));
            linkAll(root.resolve(HOME).resolve("bin"), root.resolve("usr/bin"));
            Path share = root.resolve(HOME).resolve("share");
            linkAll(
                    share.resolve("bash-completion/completions"),
                    root.resolve("usr/share/bash-completion/completions"));
            linkAll(share.resolve("zsh/site-functions"), root.resolve("usr/share/zsh/vendor-completions"));
            for (String command : COMMANDS_OF_CEPH_COMMON) {
                Files.delete(root.resolve("usr/bin").resolve(command));
                Files.delete(
                        root.resolve("usr/share/bash-completion/completions").resolve(command));
            }
            // Ceph's radosgw-admin cannot manage this gateway. Root's PATH has /usr/sbin before /usr/bin.
            Files.createSymbolicLink(
                    Files.createDirectories(root.resolve("usr/sbin")).resolve("radosgw-admin"),
                    Path.of("../lib/spirula/bin/radosgw-admin"));
            Files.delete(root.resolve(HOME).resolve("install.sh"));
            Path control = root.resolve("DEBIAN/control");
            Files.writeString(
                    control,
                    Files.readString(control)
                            .replace("@MAINTAINER@", maintainer() + addresses.enclose("\nHomepage: ", Address.URL, ""))
                            .replace("@SIZE@", Long.toString(sizeKib(root)))
                            .replace("@VERSION@", debianVersion(version))
                            .replace("@FORMATS@", RocksExtentStoreFactory.FORMAT)
                            .replace("@ARCHITECTURE@", architecture().equals("aarch64") ? "arm64" : "amd64"));
            run("chmod", "-R", "u=rwX,go=rX", root.toString());
            run(
                    "dpkg-deb",
                    "--build",
                    "--root-owner-group",
                    "-Zzstd",
                    isDraft ? "-z1" : "-z6",
                    root.toString(),
                    output.toString());
        } finally {
            run("rm", "-rf", root.toString());
        }
    }

    private String maintainer() {
        return project.value("developers/developer/name") + addresses.enclose(" <", Address.MAINTAINER_EMAIL, ">");
    }

    private static long sizeKib(Path root) throws IOException {
        long size = 0;
        for (Path file : Release.filesBelow(root)) {
            size += Math.ceilDiv(Files.size(file), 1024);
        }
        return size;
    }

    /** Writes the files that Debian's policy asks for in {@code /usr/share/doc}. */
    private void debianDocuments(Path directory) throws IOException {
        Files.writeString(directory.resolve("copyright"), """
                %s
                On Debian, the Apache License is in /usr/share/common-licenses/Apache-2.0, and
                the GNU GPL is in /usr/share/common-licenses/GPL-2. Relative paths in this file
                start at /%s.

                %s""".formatted(
                Files.readString(home.resolve("NOTICE")), HOME, Files.readString(home.resolve(LicenseFiles.INDEX))));
        String date = DateTimeFormatter.ofPattern("EEE, dd MMM uuuu HH:mm:ss Z", Locale.US)
                .format(project.timestamp());
        Path changelog = Files.writeString(
                directory.resolve("changelog"), """
                spirula (%s) stable; urgency=medium

                  * NEWS.gz describes this release.

                 -- %s  %s
                """.formatted(debianVersion(version), maintainer(), date));
        Path news = Files.copy(project.directory().resolve("CHANGELOG.md"), directory.resolve("NEWS"));
        run("gzip", "-9n", changelog.toString(), news.toString());
    }

    /** Creates a relative link in one directory to each file of another. */
    private static void linkAll(Path originals, Path links) throws IOException {
        Files.createDirectories(links);
        try (var files = Files.list(originals)) {
            for (Path file : files.toList()) {
                Files.createSymbolicLink(links.resolve(file.getFileName()), links.relativize(file));
            }
        }
    }

    /**
     * Converts a Maven version to a Debian version. A snapshot becomes {@code 0.1.0~SNAPSHOT}, which Debian sorts
     * before the release {@code 0.1.0}.
     */
    static String debianVersion(String maven) {
        return maven.replace('-', '~');
    }
}
