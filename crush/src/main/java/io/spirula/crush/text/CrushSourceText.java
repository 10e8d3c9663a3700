package io.spirula.crush.text;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The source text of a CRUSH map, joined into one line without comments and redundant white space. Maps positions back
 * to the original lines for error messages.
 */
public final class CrushSourceText {
    private static final Pattern SPACE = Pattern.compile("\\s+");

    private final StringBuilder joined = new StringBuilder();
    /**
     * Maps each offset in the joined text at which a source line begins to that line's number. If empty lines make
     * several lines begin at one offset, the last line is recorded.
     */
    private final NavigableMap<Integer, Integer> lineAt = new TreeMap<>();

    private final List<String> lines;

    public CrushSourceText(String text) {
        // Lines end only at '\n', as for C++'s getline. Text after the last '\n' is a line unless it is empty.
        String[] lines = text.split("\n", -1);
        int count = lines[lines.length - 1].isEmpty() ? lines.length - 1 : lines.length;
        this.lines = List.of(lines).subList(0, count);
        for (int i = 0; i < count; i++) {
            append(lines[i], i + 1);
        }
    }

    private void append(String line, int number) {
        int comment = line.indexOf('#');
        String stripped = consolidated(comment < 0 ? line : line.substring(0, comment));
        if (!stripped.isEmpty() && joined.length() > 0 && joined.charAt(joined.length() - 1) != ' ') {
            joined.append(' ');
        }
        lineAt.put(joined.length(), number);
        joined.append(stripped);
    }

    private static String consolidated(String line) {
        return SPACE.splitAsStream(line).filter(word -> !word.isEmpty()).collect(Collectors.joining(" "));
    }

    public List<CrushStatement> parse(String fileName) {
        CrushTextParser grammar = new CrushTextParser(joined.toString());
        List<CrushStatement> statements = grammar.statements();
        if (!grammar.atEnd()) {
            throw new CrushCompileException(fileName + ":" + errorAt(grammar.position()));
        }
        return statements;
    }

    private String errorAt(int position) {
        Map.Entry<Integer, Integer> start = lineAt.floorEntry(position);
        String line = lines.get(start.getValue() - 1);
        int column = Math.min(position - start.getKey(), line.length());
        return start.getValue() + " error: parse error at '" + line.substring(column) + "'";
    }
}
