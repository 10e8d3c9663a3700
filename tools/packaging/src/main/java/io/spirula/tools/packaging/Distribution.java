package io.spirula.tools.packaging;

import io.spirula.common.store.DirectoryTreeDeleter;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the distribution at build time: {@code bin/} with a script for each command, {@code lib/} with the jars in
 * a fixed order and this platform's native libraries. {@code -Dspirula.aot=true} adds the AOT caches in
 * {@code lib/aot/}. {@code -Dspirula.runtime=true} adds a Java runtime in {@code lib/runtime}.
 *
 * <p>The argument is the checkout. The distribution gets the entries of this JVM's class path, except the first one,
 * which has this module's classes.
 */
public final class Distribution {
    /**
     * A command in {@code bin/}, with its main class.
     *
     * @param kind selects the JVM options in launch.sh: {@code short}, {@code client} or {@code daemon}
     */
    record LauncherScript(String name, String mainClass, String kind) {}

    static final List<LauncherScript> COMMANDS = List.of(
            new LauncherScript("ceph", "io.spirula.tools.ceph.CephCommand", "short"),
            new LauncherScript("rados", "io.spirula.tools.rados.RadosCommand", "client"),
            new LauncherScript("rbd", "io.spirula.tools.rbd.RbdCommand", "client"),
            new LauncherScript("crushtool", "io.spirula.tools.crush.CrushTool", "short"),
            new LauncherScript("monmaptool", "io.spirula.tools.monmaptool.MonMapTool", "short"),
            new LauncherScript("osdmaptool", "io.spirula.tools.osdmaptool.OsdMapTool", "short"),
            new LauncherScript("ceph-erasure-code-tool", "io.spirula.tools.erasure.ErasureCodeTool", "client"),
            new LauncherScript("ceph-mon", "io.spirula.tools.launch.MonCommand", "daemon"),
            new LauncherScript("ceph-monstore-tool", "io.spirula.tools.monstore.MonstoreTool", "client"),
            new LauncherScript("ceph-objectstore-tool", "io.spirula.tools.objectstore.ObjectstoreTool", "client"),
            new LauncherScript("ceph-osd", "io.spirula.tools.launch.OsdCommand", "daemon"),
            new LauncherScript("ceph-mds", "io.spirula.tools.launch.MdsCommand", "daemon"),
            new LauncherScript("radosgw", "io.spirula.tools.launch.RgwCommand", "daemon"),
            new LauncherScript("radosgw-admin", "io.spirula.tools.rgwadmin.RadosgwAdmin", "short"),
            new LauncherScript("spirula", "io.spirula.tools.deploy.Spirula", "short"),
            new LauncherScript("vstart", "io.spirula.tools.vstart.Vstart", "short"));

    /** The distribution's directory in the checkout. */
    static final String HOME = "tools/target/spirula";
    /** The directory in the checkout with the scripts, the licenses and the files of the Debian package. */
    static final String SOURCES = "tools/packaging/src/main/dist";

    /** The directory of the sample projects in {@code docs}. */
    static final String SAMPLES = "samples";

    private static final boolean IS_ARM = System.getProperty("os.arch").equals("aarch64");
    private static final String NETTY_ARCHITECTURE = IS_ARM ? "aarch_64" : "x86_64";

    private final Path home;
    private final Path lib;

    private Distribution(Path home) {
        this.home = home;
        this.lib = home.resolve("lib");
    }

    public static void main(String[] args) throws Exception {
        Path checkout = Path.of(args[0]).toAbsolutePath().normalize();
        Distribution distribution = new Distribution(checkout.resolve(HOME));
        Progress.report("assembling the distribution");
        Files.deleteIfExists(distribution.lib.resolve("jdk"));
        DirectoryTreeDeleter.delete(distribution.home);
        List<String> classPath = List.of(System.getProperty("java.class.path").split(File.pathSeparator));
        distribution.jars(classPath.subList(1, classPath.size()));
        distribution.scripts(checkout.resolve(SOURCES));
        systemFiles(Pom.read(checkout), distribution.home);
        // 'ceph health detail' links to the runbook in these documents.
        copyDocuments(checkout, distribution.home.resolve("share/docs"));
        LicenseFiles.write(checkout, distribution.home);
        // ./quickstart takes this file as the sign that the distribution can run.
        Files.writeString(distribution.lib.resolve("jdk"), System.getProperty("java.home") + "\n");
        if (Boolean.getBoolean("spirula.runtime")) {
            Progress.report("linking the Java runtime");
            JavaRuntime.make(distribution.lib);
        }
        if (Boolean.getBoolean("spirula.aot")) {
            new AotCacheTrainer(distribution.home, Progress::report).make();
        }
        Progress.done();
    }

    private void jars(List<String> classPath) throws IOException {
        Files.createDirectories(lib.resolve("native"));
        List<String> names = new ArrayList<>();
        for (String entry : classPath) {
            Path jar = Path.of(entry);
            String name = jar.getFileName().toString();
            if (!name.endsWith(".jar")) {
                throw new IOException(
                        entry + " is not a jar: build the distribution with 'mvn -DskipTests package' from the root");
            }
            String linux = "linux/" + (IS_ARM ? "aarch64/" : "amd64/");
            if (name.startsWith("rocksdbjni-")) {
                withoutNatives(jar, IS_ARM ? "librocksdbjni-linux-aarch64.so" : "librocksdbjni-linux64.so");
            } else if (name.startsWith("zstd-jni-")) {
                withoutNatives(jar, linux + "lib" + name.replace(".jar", ".so"));
            } else if (name.startsWith("lz4-java-")) {
                withoutNatives(jar, null); // The OSDs use only its pure Java code.
            } else if (name.matches("bc\\w+-jdk18on-.*")) {
                withoutSignature(jar);
            } else if (name.startsWith("netty-") && name.contains("-linux-") && !name.contains(NETTY_ARCHITECTURE)) {
                continue;
            } else if (name.startsWith("netty-tcnative-boringssl-")) {
                withoutNatives(jar, "META-INF/native/libnetty_tcnative_linux_" + NETTY_ARCHITECTURE + ".so");
            } else {
                Files.copy(jar, lib.resolve(name), StandardCopyOption.COPY_ATTRIBUTES);
            }
            names.add(name);
        }
        Files.writeString(lib.resolve("classpath"), String.join(":", names) + "\n");
    }

    /**
     * Copies a jar into the distribution without its native libraries. The library {@code wanted}, if any, is extracted
     * to {@code lib/native}. The jar's loader finds it there, and need not unpack it into a temporary directory at each
     * start.
     */
    private void withoutNatives(Path jar, @Nullable String wanted) throws IOException {
        Path target = lib.resolve(jar.getFileName());
        boolean isFound = wanted == null;
        try (ZipFile in = new ZipFile(jar.toFile());
                OutputStream file = Files.newOutputStream(target);
                ZipOutputStream out = new ZipOutputStream(file)) {
            for (ZipEntry entry : in.stream().toList()) {
                String name = entry.getName();
                if (name.equals(wanted)) {
                    Files.copy(
                            in.getInputStream(entry),
                            lib.resolve("native").resolve(Path.of(name).getFileName()));
                    isFound = true;
                } else if (!name.matches(".*\\.(so|jnilib|dylib|dll)")) {
                    ZipEntry copy = new ZipEntry(name);
                    copy.setTime(entry.getTime());
                    out.putNextEntry(copy);
                    in.getInputStream(entry).transferTo(out);
                    out.closeEntry();
                }
            }
        }
        if (!isFound) {
            throw new IOException(jar + " has no " + wanted + " for this platform");
        }
    }

    /**
     * Copies a signed jar into the distribution without its signature. The JVM would verify a signed jar at each start,
     * and would keep its classes out of the AOT cache.
     */
    private void withoutSignature(Path jar) throws IOException {
        try (FileSystem copy = FileSystems.newFileSystem(Files.copy(jar, lib.resolve(jar.getFileName())))) {
            try (DirectoryStream<Path> signatures =
                    Files.newDirectoryStream(copy.getPath("META-INF"), "*.{SF,RSA,DSA,EC}")) {
                for (Path signature : signatures) {
                    Files.delete(signature);
                }
            }
            Path manifest = copy.getPath(JarFile.MANIFEST_NAME);
            FileTime time = Files.getLastModifiedTime(manifest);
            String mainSection = Files.readString(manifest).split("\r?\n\r?\n", 2)[0]; // The others have digests.
            Files.setLastModifiedTime(Files.writeString(manifest, mainSection + "\r\n"), time);
        }
    }

    /** Returns the processor's architecture as Linux names it. */
    static String architecture() {
        return IS_ARM ? "aarch64" : "x86_64";
    }

    /** Writes a completion script for each command, to a path that ends with the command's name. */
    private void completion(Path template, String pathPrefix) throws IOException {
        String script = Files.readString(template);
        for (LauncherScript command : COMMANDS) {
            Path target = home.resolve(pathPrefix + command.name());
            Files.createDirectories(target.resolveSibling("."));
            Files.writeString(target, script.replace("@PROGRAM@", command.name()));
        }
    }

    /**
     * Adds {@code install.sh}, and what it installs: the Debian package's units and scripts, and in place of dpkg's
     * database a file with the version and its limits.
     */
    static void systemFiles(Pom project, Path home) throws IOException {
        Path sources = project.directory().resolve(SOURCES);
        Path system = home.resolve("share/system");
        Files.copy(sources.resolve("install.sh"), home.resolve("install.sh"), StandardCopyOption.COPY_ATTRIBUTES);
        copyTree(sources.resolve("debian"), system);
        Path control = system.resolve("DEBIAN/control");
        String version = PackageBuilder.debianVersion(project.value("version"));
        Files.write(
                system.resolve("release"),
                Files.readAllLines(control).stream()
                        .filter(line -> line.matches("(Version|Spirula-(Upgrades-From|Downgrades-To)): .*"))
                        .map(line -> line.replace("@VERSION@", version))
                        .toList());
        Files.delete(control);
    }

    static void copyTree(Path sources, Path target) throws IOException {
        Files.createDirectories(target.getParent());
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file : files.toList()) {
                Files.copy(file, target.resolve(sources.relativize(file)));
            }
        }
    }

    /** Copies the documents without the sample projects, whose directories may hold the output of a build. */
    private static void copyDocuments(Path checkout, Path target) throws IOException {
        try (Stream<Path> entries = Files.list(checkout.resolve("docs"))) {
            for (Path entry : entries.filter(entry -> !entry.endsWith(SAMPLES)).toList()) {
                copyTree(entry, target.resolve(entry.getFileName()));
            }
        }
    }

    private void scripts(Path sources) throws IOException {
        for (String script : List.of("launch.sh", "jdk.sh", "container.sh")) {
            Files.copy(sources.resolve(script), lib.resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
        }
        completion(sources.resolve("completion/complete.bash"), "share/bash-completion/completions/");
        completion(sources.resolve("completion/complete.zsh"), "share/zsh/site-functions/_");
        String template = Files.readString(sources.resolve("command.sh"));
        Path bin = Files.createDirectories(home.resolve("bin"));
        for (LauncherScript command : COMMANDS) {
            Path script = bin.resolve(command.name());
            Files.writeString(
                    script,
                    template.replace("@MAIN_CLASS@", command.mainClass())
                            .replace("@PROGRAM@", command.name())
                            .replace("@KIND@", command.kind()));
            Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }
}
