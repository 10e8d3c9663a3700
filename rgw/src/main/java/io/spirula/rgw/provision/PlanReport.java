package io.spirula.rgw.provision;

import java.util.ArrayList;
import java.util.List;

/** The differences between one declaration and the stored record. No text contains a secret. */
public final class PlanReport {
    private final String subject;
    private final List<String> lines = new ArrayList<>();
    private int changes;

    PlanReport(String subject) {
        this.subject = subject;
    }

    /** Adds a change, such as {@code attach the policy readonly}. */
    public void change(String text) {
        lines.add(subject + ": " + text);
        changes++;
    }

    /** Adds a change if two states differ, and returns the later one. */
    public <T> T change(T before, T after, String text) {
        if (!before.equals(after)) {
            change(text);
        }
        return after;
    }

    /** Adds a note, such as a difference that stays because its removal would delete something. */
    public void note(String text) {
        lines.add(subject + ": note: " + text);
    }

    public int changes() {
        return changes;
    }

    /** Returns the changes and the notes, each of which begins with the record's kind and name. */
    public List<String> lines() {
        return lines.stream().map(line -> line.replaceAll("\\p{Cntrl}", " ")).toList();
    }
}
