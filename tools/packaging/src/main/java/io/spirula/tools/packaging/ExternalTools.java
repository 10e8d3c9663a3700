package io.spirula.tools.packaging;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.spi.ToolProvider;

/** Runs programs of the build machine and tools of the JDK, and turns their failures into exceptions. */
final class ExternalTools {
    private ExternalTools() {}

    static void run(String... command) throws IOException {
        run(new ProcessBuilder(command).inheritIO());
    }

    static void run(ProcessBuilder program) throws IOException {
        int code = program.start().onExit().join().exitValue();
        if (code != 0) {
            throw new IOException(String.join(" ", program.command()) + " ended with code " + code);
        }
    }

    /** Runs a tool of the JDK in this JVM, and returns its output. */
    static String runJdkTool(String tool, String... arguments) throws IOException {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        int code = ToolProvider.findFirst(tool).orElseThrow().run(writer, writer, arguments);
        if (code != 0) {
            throw new IOException(tool + " failed: " + output);
        }
        return output.toString();
    }
}
