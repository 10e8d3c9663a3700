package io.spirula.it.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.spirula.common.encoding.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** An HTTP request in a form that any mutation leaves readable: no version, no lengths, and plain line feeds. */
public record TextRequest(String method, String target, Map<String, List<String>> headers, String body) {
    public static TextRequest parse(String text) {
        String[] parts = halves(text, "\n\n");
        // Servers read the head as ISO 8859-1.
        String[] head = halves(new String(Bytes.of(parts[0]).toArray(), ISO_8859_1), "\n");
        Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        head[1].lines()
                .map(line -> halves(line, ":"))
                .forEach(header -> headers.computeIfAbsent(header[0], name -> new ArrayList<>())
                        .add(header[1].strip()));
        String[] start = halves(head[0], " ");
        return new TextRequest(start[0], start[1], headers, parts[1]);
    }

    public String path() {
        return halves(target, "?")[0];
    }

    public String query() {
        return halves(target, "?")[1];
    }

    private static String[] halves(String text, String separator) {
        int at = text.indexOf(separator);
        return at < 0
                ? new String[] {text, ""}
                : new String[] {text.substring(0, at), text.substring(at + separator.length())};
    }
}
