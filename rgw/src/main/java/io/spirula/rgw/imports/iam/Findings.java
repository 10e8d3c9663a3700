package io.spirula.rgw.imports.iam;

import java.util.ArrayList;
import java.util.List;

/** The parts of an export that are not carried over, in the order in which they were found. */
public final class Findings {
    private static final int LINE_CHARS_MAX = 1000;

    private final List<String> lines = new ArrayList<>();
    private int errors;

    /** Adds something that the gateway lacks, or does differently. */
    void warning(String subject, String text) {
        add("WARNING", subject, text);
    }

    /** Adds something that the administrator can correct for a further run. */
    void error(String subject, String text) {
        add("ERROR", subject, text);
        errors++;
    }

    private void add(String level, String subject, String text) {
        String line = (level + ": " + subject + ": " + text).replaceAll("[\\p{Cc}\\p{Cf}]", " ");
        lines.add(line.length() > LINE_CHARS_MAX ? line.substring(0, LINE_CHARS_MAX) + "..." : line);
    }

    public List<String> lines() {
        return List.copyOf(lines);
    }

    public boolean hasErrors() {
        return errors > 0;
    }
}
