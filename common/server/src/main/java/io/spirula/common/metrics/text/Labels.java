package io.spirula.common.metrics.text;

/**
 * The labels of a Prometheus sample.
 *
 * @param text the labels with escaped values, such as {@code ceph_daemon="osd.0"}
 */
public record Labels(String text) {
    public static final Labels NONE = new Labels("");

    /** Creates labels from alternating names and values. */
    public static Labels of(String... namesAndValues) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            text.append(i == 0 ? "" : ",").append(namesAndValues[i]).append("=\"");
            String value = namesAndValues[i + 1];
            text.append(value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n"));
            text.append('"');
        }
        return new Labels(text.toString());
    }

    /** Returns these labels and another one. */
    Labels and(String name, String value) {
        String more = of(name, value).text;
        return new Labels(text.isEmpty() ? more : text + "," + more);
    }
}
