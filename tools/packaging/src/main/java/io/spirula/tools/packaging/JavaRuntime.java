package io.spirula.tools.packaging;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The Java runtime that packages and the container image contain, with the modules that the jars need. */
final class JavaRuntime {
    /** Modules that no jar refers to: the JDK's diagnostic tools, and the lookup of monitors in DNS SRV records. */
    private static final String EXTRA = "jdk.jcmd,jdk.jfr,jdk.management,jdk.naming.dns";

    private JavaRuntime() {}

    /**
     * Creates the runtime in the directory {@code lib} of a distribution. {@code image.sh} launches this file from
     * source, so it must use no library.
     */
    public static void main(String[] args) throws IOException {
        make(Path.of(args[0]));
    }

    /** Creates {@code lib/runtime} for the jars in {@code lib}. */
    static void make(Path lib) throws IOException {
        List<String> jars = new ArrayList<>();
        String root = null;
        try (DirectoryStream<Path> found = Files.newDirectoryStream(lib, "*.jar")) {
            for (Path jar : found) {
                jars.add(jar.toString());
                if (jar.getFileName().toString().startsWith("spirula-tools-")) {
                    root = jar.toString();
                }
            }
        }
        String modules = ExternalTools.runJdkTool(
                "jdeps",
                "--multi-release",
                "25",
                "--ignore-missing-deps",
                "--print-module-deps",
                "-q",
                "--class-path",
                String.join(":", jars),
                String.valueOf(root));
        ExternalTools.runJdkTool(
                "jlink",
                "--add-modules",
                modules.strip() + "," + EXTRA,
                "--no-man-pages",
                "--no-header-files",
                "--output",
                lib.resolve("runtime").toString());
        archiveClasses(lib.resolve("runtime"));
        // jlink leaves out the vendor's notice, and the name and the sources of the build.
        for (String name : List.of("NOTICE", "release")) {
            Path file = Path.of(System.getProperty("java.home"), name);
            if (Files.exists(file)) {
                Files.copy(file, lib.resolve("runtime/legal", name));
            }
        }
    }

    /**
     * Creates the JDK's default CDS archive, which speeds up the start of the programs that have no AOT cache. jlink's
     * own option would also create archives for heaps that no program has.
     */
    private static void archiveClasses(Path runtime) throws IOException {
        ExternalTools.run(
                new ProcessBuilder(runtime.resolve("bin/java").toString(), "-Xshare:dump", "-XX:+UseG1GC", "-Xmx128m")
                        .inheritIO()
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD));
    }
}
