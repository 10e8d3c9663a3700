package io.spirula.tools;

import io.spirula.common.config.CommonOptions;
import io.spirula.common.config.ConfigException;
import io.spirula.common.types.EntityType;
import io.spirula.common.value.InvalidValueException;
import io.spirula.common.value.Numbers;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;

/** Helper functions that the command-line programs share. */
public final class ToolSupport {
    private ToolSupport() {}

    /** Runs a program with standard output in UTF-8, and ends the process with its exit code. */
    public static void exit(ToIntFunction<PrintStream> program) {
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.UTF_8);
        int code = program.applyAsInt(out);
        out.flush();
        // Exit explicitly, because threads of a client could keep the process running.
        System.exit(code);
    }

    /**
     * Parses a client's common options, such as {@code -c} and {@code --id}, from a command line.
     *
     * @throws ConfigException if they are invalid
     */
    public static CommonOptions clientOptions(List<String> args, Map<String, String> environment) {
        boolean needsNoCluster = !args.contains("--") && (wantsHelp(args) || args.contains("--version"));
        if (needsNoCluster && !new File(environment.getOrDefault("CEPH_CONF", ".")).exists()) {
            environment = Map.of("CEPH_CONF", "/dev/null"); // The variable outlives the cluster of a 'vstart destroy'.
        }
        CommonOptions options =
                CommonOptions.parse(args, EntityType.CLIENT, CommonOptions.ProgramKind.CLIENT, environment);
        if (!needsNoCluster) {
            options.config().requireUnderstood(false);
        }
        return options;
    }

    /** Parses a count, or a hexadecimal number, of at most so many bits. A failure has the message of Ceph's tools. */
    public static long whole(String text, int bits) {
        try {
            long value = text.startsWith("0x") ? (long) Numbers.real(text) : Numbers.count(text);
            if (BigInteger.valueOf(value).bitLength() < bits) {
                return value;
            }
        } catch (InvalidValueException e) {
            // reported below
        }
        throw invalid(text, text.matches("[-+]?\\d+") ? "seems to be invalid" : "is invalid");
    }

    public static int integer(String text) {
        return (int) whole(text, Integer.SIZE);
    }

    public static float real(String text) {
        try {
            return (float) Numbers.real(text);
        } catch (InvalidValueException e) {
            throw invalid(text, "is invalid");
        }
    }

    private static CommandFailed invalid(String text, String problem) {
        return new CommandFailed("The option value '" + text + "' " + problem);
    }

    /** Blocks until a future completes, with a result or a failure. Returns false if it has not after a time. */
    public static boolean completesWithin(CompletableFuture<?> future, Duration time) {
        return future.handle((_, _) -> true)
                .completeOnTimeout(false, time.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    public static boolean wantsHelp(List<String> words) {
        return words.contains("--help") || words.contains("-h");
    }
}
