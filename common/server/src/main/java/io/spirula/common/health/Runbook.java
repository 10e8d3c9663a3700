package io.spirula.common.health;

import java.util.Locale;

/** Finds the entries of docs/operate/health-checks.md, which explains each health check. */
public final class Runbook {
    private Runbook() {}

    /** Returns the anchor of a health check's entry, such as {@code osd_down}. Similar checks share an entry. */
    public static String anchor(String code) {
        return code.replaceFirst("^OSD_.+_DOWN$", "OSD_DOWN") // The code may have any type of CRUSH bucket.
                .replaceFirst("_(FRONT|BACK|MANY)$", "")
                .toLowerCase(Locale.ROOT);
    }
}
