import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParser;
import javax.xml.parsers.SAXParserFactory;
import org.xml.sax.Attributes;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/**
 * Prints the summary of {@code ./run-tests} from Surefire's reports: where the time went, and the results. The
 * arguments are the command that repeats a test, the requested classes with spaces between them, the checkout, and the
 * modules' directories. Each line of the standard input is a further failure. The exit code is 1 if there is a failure,
 * or if no test has run.
 */
final class TestSummary extends DefaultHandler {
    private static final int FAILURES_SHOWN = 20;
    private static final int MODULES_SHOWN = 8;
    private static final int CLASSES_SHOWN = 20;
    private static final int REASON_CHARS = 160;

    private final SAXParser parser = SAXParserFactory.newDefaultInstance().newSAXParser();
    private final List<String> failures = new ArrayList<>();
    private final Set<String> failedClasses = new TreeSet<>();
    private final Map<String, Set<String>> skippedClassesByReason = new TreeMap<>();
    private final Map<String, Double> secondsByModule = new TreeMap<>();
    private final Map<String, Double> secondsByClass = new TreeMap<>();
    /** The tests that have a result, as CLASS#METHOD. */
    private final Set<String> reported = new HashSet<>();

    private final StringBuilder text = new StringBuilder();
    private int passed;
    private int skipped;
    private String module = "";
    private String className = "";
    private String testName = "";
    private boolean hasPassed;

    private TestSummary() throws ParserConfigurationException, SAXException {}

    public static void main(String[] args) throws Exception {
        TestSummary summary = new TestSummary();
        for (String directory : List.of(args).subList(3, args.length)) {
            String module = Path.of(args[2]).relativize(Path.of(directory)).toString();
            summary.read(module, Path.of(directory, "target/surefire-reports"));
            summary.read("system tests", Path.of(directory, "target/surefire-reports/system"));
        }
        new String(System.in.readAllBytes()).lines().forEach(summary.failures::add);
        summary.requireResults(args[1]);
        summary.print(args[0]);
        System.exit(summary.failures.isEmpty() ? 0 : 1);
    }

    private void read(String moduleName, Path reports) throws IOException {
        module = moduleName;
        if (!Files.isDirectory(reports)) {
            return;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(reports, "{TEST-*.xml,HUNG-*.txt}")) {
            for (Path file : files) {
                try {
                    if (file.toString().endsWith(".xml")) {
                        parser.parse(file.toFile(), this);
                    } else {
                        failures.add(Files.readAllLines(file).getFirst() + "; thread dump: " + file);
                    }
                } catch (SAXException | IOException e) {
                    failures.add("cannot read " + file + ": " + e.getMessage());
                }
            }
        }
    }

    /** Keeps a misspelled method, or a run that has skipped everything, from passing. */
    private void requireResults(String requested) {
        if (!failures.isEmpty()) {
            return;
        }
        for (String word : requested.isEmpty() ? new String[0] : requested.split(" ")) {
            String[] parts = word.split("#", 2);
            String type = parts[0].replaceAll("\\.java$", "").replaceAll(".*[./]", "");
            for (String method : (parts.length < 2 ? "*" : parts[1]).split("\\+")) {
                Pattern wanted = Pattern.compile(glob(type) + "(\\$.*)?#" + glob(method));
                if (reported.stream().noneMatch(wanted.asMatchPredicate())) {
                    failures.add("there is no test " + type + "#" + method);
                }
            }
        }
        if (passed == 0 && failures.isEmpty()) {
            failures.add("no test has run");
        }
    }

    private static String glob(String name) {
        return Pattern.quote(name).replaceAll("[*?]", "\\\\E.*\\\\Q");
    }

    @Override
    public void startElement(String uri, String localName, String element, Attributes attributes) {
        text.setLength(0);
        if (element.equals("testsuite") && attributes.getValue("time") instanceof String time) {
            double seconds = Double.parseDouble(time);
            secondsByModule.merge(module, seconds, Double::sum);
            secondsByClass.merge(attributes.getValue("name").replace("io.spirula.", ""), seconds, Double::sum);
        } else if (element.equals("testcase")) {
            String nestedName = attributes.getValue("classname").replaceAll(".*\\.", "");
            className = nestedName.replaceAll("\\$.*", "");
            testName = attributes.getValue("name");
            hasPassed = true;
            reported.add(nestedName + "#" + testName.replaceAll("(?s)\\W.*", ""));
        } else if (attributes.getValue("message") instanceof String message) {
            text.append(message).append("\n\tat ");
        }
    }

    @Override
    public void characters(char[] chars, int start, int length) {
        if (text.length() < 2 * REASON_CHARS) {
            text.append(chars, start, length);
        }
    }

    @Override
    public void endElement(String uri, String localName, String element) {
        if (element.equals("skipped")) {
            hasPassed = false;
            skipped++;
            skippedClassesByReason
                    .computeIfAbsent(reason(), _ -> new TreeSet<>())
                    .add(className);
        } else if (element.equals("failure") || element.equals("error")) {
            hasPassed = false;
            failures.add(className + "." + testName + ": " + reason());
            failedClasses.add(className);
        } else if (element.equals("testcase") && hasPassed) {
            passed++;
        }
    }

    /** Returns the current element's message in one line, without the stack trace. */
    private String reason() {
        String line = text.toString()
                .replaceAll("(?s)\n\tat .*|\\S*TestAbortedException: |Assumption failed: ", "")
                .replaceAll("\\s+", " ")
                .strip();
        return line.length() > REASON_CHARS ? line.substring(0, REASON_CHARS) + " ..." : line;
    }

    private void print(String command) {
        printSlowest("Slowest modules (several classes run at a time):", secondsByModule, MODULES_SHOWN);
        printSlowest("Slowest classes:", secondsByClass, CLASSES_SHOWN);
        System.out.println("Passed:   " + passed);
        System.out.println("Failed:   " + failures.size());
        failures.stream().limit(FAILURES_SHOWN).forEach(failure -> System.out.println("  " + failure));
        if (failures.size() > FAILURES_SHOWN) {
            System.out.println("  and " + (failures.size() - FAILURES_SHOWN) + " more");
        }
        if (!failedClasses.isEmpty()) {
            System.out.println("  repeat them with: " + command + " " + String.join(" ", failedClasses));
        }
        System.out.println("Skipped:  " + skipped);
        skippedClassesByReason.forEach(
                (reason, classes) -> System.out.println("  " + String.join(", ", classes) + ": " + reason));
    }

    private static void printSlowest(String title, Map<String, Double> seconds, int most) {
        if (seconds.size() > 1) {
            System.out.println(title);
            seconds.entrySet().stream()
                    .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                    .limit(most)
                    .forEach(entry -> System.out.printf("%6.0f s  %s%n", entry.getValue(), entry.getKey()));
        }
    }
}
