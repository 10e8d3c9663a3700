package io.spirula.common.daemon;

import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.LogRateLimiter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The description of one crash of a daemon, for {@code ceph crash post}. Source of the fields:
 * global/signal_handler.cc, generate_crash_dump.
 *
 * @param message the exception, signal or other cause
 * @param backtrace the frames of the crashed thread, innermost first; empty if they are unknown
 */
record CrashReport(Instant time, String message, List<String> backtrace) {
    private static final int FRAMES_MAX = 40;
    private static final int CAUSES_MAX = 4;
    private static final int FRAME_CHARS_MAX = 200;
    private static final int ERROR_FILE_LINES_MAX = 200;
    private static final Pattern NATIVE_FRAME = Pattern.compile("[CV] +\\[(\\S+)] *(.*)");
    private static final Pattern JAVA_FRAME = Pattern.compile("[Jj][^(]* ([^ (]+)\\(");
    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'").withZone(ZoneOffset.UTC);

    /** Describes an exception with its causes, and with the frames of the innermost cause. */
    static CrashReport of(Instant time, Throwable error) {
        List<Throwable> chain = Stream.iterate(error, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .toList();
        String message = chain.stream().map(Throwable::toString).collect(Collectors.joining("; caused by "));
        // In this format, the manager leaves the line numbers out of the crash's signature.
        List<String> frames = Stream.of(chain.getLast().getStackTrace())
                .map(f -> "(" + f.getClassName() + "." + f.getMethodName() + ") [line:" + f.getLineNumber() + "]")
                .toList();
        return new CrashReport(time, message, frames);
    }

    /**
     * Describes a crash from the JVM's fatal error log (hs_err_pidN.log). Takes only its heading and the frames,
     * because the rest has the environment and parts of the memory, which may contain keys.
     */
    static CrashReport ofErrorFile(Path file) throws IOException {
        List<String> lines;
        try (Stream<String> all = Files.lines(file, StandardCharsets.ISO_8859_1)) {
            lines = all.limit(ERROR_FILE_LINES_MAX).toList();
        }
        String message = lines.stream()
                .takeWhile(line -> line.startsWith("#") && !line.startsWith("# JRE version"))
                .map(line -> line.substring(1).strip())
                .filter(line -> !line.isEmpty())
                .collect(Collectors.joining(" "));
        List<String> frames = lines.stream()
                .dropWhile(line -> !line.startsWith("Native frames:"))
                .skip(1)
                .takeWhile(line -> !line.isBlank())
                .map(CrashReport::inCephFormat)
                .toList();
        Instant time = Files.getLastModifiedTime(file).toInstant();
        return new CrashReport(time, message.isEmpty() ? "the JVM has crashed" : message, frames);
    }

    /**
     * Converts a frame of a fatal error log to {@code (function+offset) [place]}. The manager computes a crash's
     * signature from the functions, so they must be free of addresses and compilation ids.
     */
    private static String inCephFormat(String frame) {
        Matcher inLibrary = NATIVE_FRAME.matcher(frame);
        if (inLibrary.matches()) {
            String place = inLibrary.group(1);
            return "(" + (inLibrary.group(2).isEmpty() ? place : inLibrary.group(2)) + ") [" + place + "]";
        }
        Matcher inJava = JAVA_FRAME.matcher(frame);
        return inJava.lookingAt() ? "(" + inJava.group(1) + ") [java]" : frame;
    }

    /** Returns a new crash id. Ids sort by the time of the crash. */
    String newId() {
        return STAMP.format(time) + "_" + UUID.randomUUID();
    }

    /** @param process the fields that describe the daemon and its host, such as {@code entity_name} */
    Bytes toJson(String id, Map<String, String> process) {
        Json json = Json.object().put("crash_id", id).put("timestamp", STAMP.format(time));
        process.forEach(json::put);
        List<String> frames = backtrace.stream()
                .limit(FRAMES_MAX)
                .map(frame -> LogRateLimiter.printable(frame.substring(0, Math.min(frame.length(), FRAME_CHARS_MAX))))
                .toList();
        return Json.render(
                json.put("assert_msg", LogRateLimiter.printable(message)).put("backtrace", frames), "json");
    }
}
