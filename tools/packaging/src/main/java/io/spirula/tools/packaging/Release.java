package io.spirula.tools.packaging;

import io.spirula.common.store.DirectoryTreeDeleter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.cyclonedx.model.Component;

/**
 * Writes {@code target/release}: the packages of the {@link Distribution}, the Helm chart, the Maven artifacts, the
 * SBOMs and, as the last file, {@code SHA256SUMS}. The argument is the checkout. The module {@code tools/release} runs
 * this program when all published modules are built.
 */
public final class Release {
    private Release() {}

    public static void main(String[] args) throws IOException {
        Path checkout = Path.of(args[0]).toAbsolutePath().normalize();
        Path home = checkout.resolve(Distribution.HOME);
        Path output = checkout.resolve("target/release");
        Pom project = Pom.read(checkout);
        Addresses addresses = Addresses.read(checkout.resolve(Addresses.FILE));
        DirectoryTreeDeleter.delete(output);
        Files.createDirectories(output);

        Progress.report("writing the Maven artifacts and their Javadoc");
        new MavenRepository(project, addresses, output.resolve("maven")).write();
        PackageBuilder packages = new PackageBuilder(project, addresses, output);
        Progress.report("packing the tarball");
        packages.tarball();
        Progress.report("packing the Debian package");
        packages.debian();
        Progress.report("packing the Helm chart");
        packages.chart();
        packages.composeFile();
        Progress.report("writing the container image and the SBOMs");
        Sbom sbom = new Sbom(project, addresses);
        sbom.addDistribution(home);
        sbom.write(Component.Type.APPLICATION, packages.file("linux", ".cdx.json"));
        sbom.addSystemPackages(packages.image());
        sbom.write(Component.Type.CONTAINER, packages.file("image", ".cdx.json"));

        List<String> obstacles = obstaclesToPublishing(addresses, home);
        if (!obstacles.isEmpty()) {
            Files.write(output.resolve("BEFORE-PUBLISHING.txt"), obstacles);
        }
        Progress.report("computing the checksums");
        List<String> checksums = new ArrayList<>();
        for (Path file : filesBelow(output)) {
            checksums.add(digest("SHA-256", file) + "  " + output.relativize(file));
        }
        Files.write(output.resolve("SHA256SUMS"), checksums);
        Progress.done();
    }

    private static List<String> obstaclesToPublishing(Addresses addresses, Path home) {
        List<String> found = new ArrayList<>();
        if (!addresses.missing().isEmpty()) {
            found.add("Set " + String.join(", ", addresses.missing()) + " in " + Addresses.FILE + ".");
        }
        if (!TrainingLength.wasFull(home)) {
            found.add("The AOT caches are not fully trained: build with ./release, without -D options.");
        }
        // A JDK from a system package links to the system's trust store, and jlink copies that store.
        if (Files.isSymbolicLink(Path.of(System.getProperty("java.home"), "lib/security/cacerts"))) {
            found.add("The Java runtime trusts the CAs of the build machine, also its private ones: build with"
                    + " SPIRULA_TOOLCHAIN=archives.");
        }
        return found;
    }

    /** Returns the regular files of a directory tree, in the order of their paths. */
    static List<Path> filesBelow(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                    .sorted()
                    .toList();
        }
    }

    /** Returns the digest of a file in hexadecimal digits. */
    static String digest(String algorithm, Path file) throws IOException {
        try {
            MessageDigest digest = MessageDigest.getInstance(algorithm);
            Files.copy(file, new DigestOutputStream(OutputStream.nullOutputStream(), digest));
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalArgumentException(algorithm, e);
        }
    }
}
