package io.spirula.tools.packaging;

import static io.spirula.tools.packaging.Distribution.architecture;

import io.spirula.osd.store.rocks.RocksExtentStoreFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Packs the distribution as a tarball, as a Debian package and as a container image. All are written next to the
 * distribution's directory.
 *
 * <p>The Debian package has the distribution in {@code /usr/lib/spirula}, links to its commands in {@code /usr/bin},
 * and the files from {@code src/main/dist/debian}: systemd units, configuration files and maintainer scripts.
 *
 * @param extra the files that only the Debian package has, below their final paths
 * @param version the version in Maven's form
 */
record PackageBuilder(Path home, Path extra, String version) {
    private static final String HOME = "usr/lib/spirula";

    void tarball() throws IOException, InterruptedException {
        String name = "spirula-" + version;
        run(
                "tar",
                "--create",
                "--use-compress-program=gzip " + (TrainingLength.IS_BRIEF ? "-1" : "-6"), // Tests do not mind the size.
                "--sort=name",
                "--owner=root:0",
                "--group=root:0",
                "--transform=s,^spirula," + name + ",S", // S: the targets of links stay as they are.
                "--file=" + home.resolveSibling(name + "-linux-" + architecture() + ".tar.gz"),
                "--directory=" + home.getParent(),
                home.getFileName().toString());
    }

    /** Writes the container image with {@code image.sh}. */
    void image(Path script) throws IOException, InterruptedException {
        Path archive = home.resolveSibling("spirula-" + version + "-image-" + architecture() + ".tar");
        run(new ProcessBuilder("bash", script.toString(), home.toString(), "spirula:" + version)
                .inheritIO()
                .redirectOutput(archive.toFile()));
    }

    void debian() throws IOException, InterruptedException {
        Path target = Objects.requireNonNull(home.getParent());
        Path root = Files.createTempDirectory(target, "debian");
        try {
            Files.createDirectories(root.resolve(HOME).getParent());
            run("chmod", "755", root.toString());
            run("cp", "--archive", "--link", home.toString(), root.resolve(HOME).toString());
            run("cp", "--recursive", extra + "/.", root.toString());
            run("chmod", "-R", "u=rwX,go=rX", root.toString());
            linkAll(root.resolve(HOME).resolve("bin"), root.resolve("usr/bin"));
            Path share = root.resolve(HOME).resolve("share");
            linkAll(
                    share.resolve("bash-completion/completions"),
                    root.resolve("usr/share/bash-completion/completions"));
            linkAll(share.resolve("zsh/site-functions"), root.resolve("usr/share/zsh/vendor-completions"));
            Path control = root.resolve("DEBIAN/control");
            Files.writeString(
                    control,
                    Files.readString(control)
                            .replace("@VERSION@", debianVersion(version))
                            .replace("@FORMATS@", RocksExtentStoreFactory.FORMAT)
                            .replace("@ARCHITECTURE@", architecture().equals("aarch64") ? "arm64" : "amd64"));
            run("dpkg-deb", "--build", "--root-owner-group", "-Zzstd", "-z6", root.toString(), target.toString());
        } finally {
            run("rm", "-rf", root.toString());
        }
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

    private static void run(String... command) throws IOException, InterruptedException {
        run(new ProcessBuilder(command).inheritIO());
    }

    private static void run(ProcessBuilder program) throws IOException, InterruptedException {
        int code = program.start().waitFor();
        if (code != 0) {
            throw new IOException(String.join(" ", program.command()) + " ended with code " + code);
        }
    }
}
