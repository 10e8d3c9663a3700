package io.spirula.tools.packaging;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;

/** The Java runtime that packages and the container image contain, with the modules that the jars need. */
final class JavaRuntime {
    /** Modules that no jar refers to: the JDK's diagnostic tools, and the lookup of monitors in DNS SRV records. */
    private static final String EXTRA = "jdk.jcmd,jdk.jfr,jdk.management,jdk.naming.dns";

    private JavaRuntime() {}

    /**
     * Creates the runtime in the directory {@code lib} of a distribution. {@code image.sh} launches this file from
     * source, so it must use nothing but the JDK.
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
        String modules = run(
                "jdeps",
                "--multi-release",
                "25",
                "--ignore-missing-deps",
                "--print-module-deps",
                "-q",
                "--class-path",
                String.join(":", jars),
                String.valueOf(root));
        run(
                "jlink",
                "--add-modules",
                modules.strip() + "," + EXTRA,
                "--no-man-pages",
                "--no-header-files",
                "--output",
                lib.resolve("runtime").toString());
        archiveClasses(lib.resolve("runtime"));
    }

    /**
     * Creates the JDK's default CDS archive, which speeds up the start of the programs that have no AOT cache. jlink's
     * own option would also create archives for heaps that no program has.
     */
    private static void archiveClasses(Path runtime) throws IOException {
        Process java = new ProcessBuilder(
                        runtime.resolve("bin/java").toString(), "-Xshare:dump", "-XX:+UseG1GC", "-Xmx128m")
                .inheritIO()
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        if (java.onExit().join().exitValue() != 0) {
            throw new IOException("java -Xshare:dump ended with code " + java.exitValue());
        }
    }

    private static String run(String tool, String... arguments) throws IOException {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        int code = ToolProvider.findFirst(tool).orElseThrow().run(writer, writer, arguments);
        if (code != 0) {
            throw new IOException(tool + " failed: " + output);
        }
        return output.toString();
    }
}
