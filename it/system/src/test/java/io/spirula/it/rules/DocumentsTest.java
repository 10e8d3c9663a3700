package io.spirula.it.rules;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the links, the index, the line lengths and the terms of the Markdown documents. */
class DocumentsTest {
    private static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path DOCS = CHECKOUT.resolve("docs");
    private static final Path INDEX = DOCS.resolve("README.md");

    private static final Pattern LINK = Pattern.compile("]\\((?!\\w+:)([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("#+ (.*)");
    private static final Pattern NAMED_PAGE = Pattern.compile("(?<![\\w-])docs/[\\w/-]+\\.md(#[\\w-]+)?");
    private static final Pattern CONSOLE_LINK = Pattern.compile("[\"#]/docs/(\\w+/[\\w-]+)(?:\\?at=([\\w-]+))?");
    private static final Pattern AVOIDED = Pattern.compile("(?i)\\b(stock|(mend|heed)(s|ed|ing)?)\\b");

    private static final Pattern FILE_NAME_AS_TEXT = Pattern.compile("\\.md(#[\\w-]+)?`?]\\(");

    /** A row of a table, or a line with a single long link. */
    private static final Pattern UNBREAKABLE = Pattern.compile("\\s*(\\|.*|\\S+)");

    private final List<Path> files = filesBelow(CHECKOUT);
    private final List<Path> documents =
            files.stream().filter(file -> file.toString().endsWith(".md")).toList();

    DocumentsTest() throws IOException {}

    @Test
    void everyRelativeLinkAndAnchorResolves() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path document : documents) {
            for (Line line : prose(document)) {
                for (String link : line.links()) {
                    if (!resolves(link.startsWith("#") ? document : directoryOf(document), link)) {
                        broken.add(line + ": " + link);
                    }
                }
            }
        }
        assertThat(documents).contains(INDEX);
        assertThat(broken).isEmpty();
    }

    @Test
    void theIndexListsEveryPageOnce() throws IOException {
        List<Path> listed = indexRows().stream()
                .map(row -> row.links().getFirst())
                .map(link -> DOCS.resolve(link).normalize())
                .filter(page -> page.startsWith(DOCS))
                .toList();
        assertThat(listed)
                .containsExactlyInAnyOrderElementsOf(documents.stream()
                        .filter(page -> page.startsWith(DOCS) && !page.equals(INDEX))
                        .toList());
    }

    @Test
    void theIndexNamesEachPageByItsTitle() throws IOException {
        for (Line row : indexRows()) {
            String title = prose(DOCS.resolve(row.links().getFirst())).getFirst().text;
            assertThat(row.text).as("%s", row).startsWith("| [" + title.substring("# ".length()) + "](");
        }
    }

    @Test
    void noLinkShowsAFileNameInPlaceOfATitle() throws IOException {
        assertThat(linesOf(documents))
                .filteredOn(line -> FILE_NAME_AS_TEXT.matcher(line.text).find())
                .isEmpty();
    }

    @Test
    @Tag(Tier.CI)
    void everyPageThatASourceOrScriptNamesExists() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path file : files) {
            // Unlike readString, this accepts binary files.
            String text = new String(Files.readAllBytes(file), UTF_8);
            for (MatchResult page : NAMED_PAGE.matcher(text).results().toList()) {
                if (!resolves(CHECKOUT, page.group())) {
                    broken.add(CHECKOUT.relativize(file) + ": " + page.group());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void everyGuideThatTheConsoleLinksToExists() throws IOException {
        List<String> links = new ArrayList<>();
        for (Path file : files) {
            if (file.toString().matches(".*/src/main/.*/(mgr/advice/.*\\.java|console/site/.*\\.js)")) {
                CONSOLE_LINK
                        .matcher(Files.readString(file))
                        .results()
                        .forEach(link ->
                                links.add(link.group(1) + ".md" + (link.group(2) == null ? "" : "#" + link.group(2))));
            }
        }
        assertThat(links)
                .isNotEmpty()
                .allMatch(link -> link.matches("(concepts|operate|reference|tutorials|use)/.*"), "is served");
        for (String link : links) {
            assertThat(resolves(DOCS, link)).as(link).isTrue();
        }
    }

    @Test
    void linesEndAtColumn120() throws IOException {
        List<Line> tooLong = linesOf(documents).stream()
                .filter(line -> line.text.length() > 120)
                .filter(line -> !UNBREAKABLE.matcher(line.text).matches())
                .toList();
        assertThat(tooLong).isEmpty();
    }

    @Test
    @Tag(Tier.CI)
    void noDocumentReplacesATechnicalTermWithAnEverydayWord() throws IOException {
        List<Line> found = linesOf(documents).stream()
                .filter(line -> AVOIDED.matcher(line.text).find())
                .toList();
        assertThat(found)
                .as("write 'upstream Ceph', 'fix' or 'repair', and 'honor'")
                .isEmpty();
    }

    private record Line(Path document, int number, String text) {
        List<String> links() {
            return LINK.matcher(text).results().map(link -> link.group(1)).toList();
        }

        @Override
        public String toString() {
            return CHECKOUT.relativize(document) + ":" + number;
        }
    }

    private static List<Line> indexRows() throws IOException {
        return prose(INDEX).stream().filter(line -> line.text.startsWith("| [")).toList();
    }

    private static List<Line> linesOf(List<Path> pages) throws IOException {
        List<Line> lines = new ArrayList<>();
        for (Path page : pages) {
            lines.addAll(prose(page));
        }
        return lines;
    }

    /** Returns the lines of a document that are outside of fenced code blocks. */
    private static List<Line> prose(Path document) throws IOException {
        List<Line> prose = new ArrayList<>();
        List<String> lines = Files.readAllLines(document);
        boolean isCode = false;
        for (int i = 0; i < lines.size(); i++) {
            isCode ^= lines.get(i).stripLeading().startsWith("```");
            if (!isCode) {
                prose.add(new Line(document, i + 1, lines.get(i)));
            }
        }
        return prose;
    }

    private static boolean resolves(Path base, String link) throws IOException {
        String[] parts = link.split("#", 2);
        Path target = base.resolve(parts[0]).normalize();
        return parts.length == 1
                ? Files.exists(target)
                : Files.isRegularFile(target) && anchors(target).contains(parts[1]);
    }

    /** Returns the anchors that GitHub derives from a document's headings. A repeated heading gets a number. */
    private static Set<String> anchors(Path document) throws IOException {
        Set<String> anchors = new HashSet<>();
        for (Line line : prose(document)) {
            var heading = HEADING.matcher(line.text);
            if (heading.matches()) {
                String name = heading.group(1)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\w -]", "")
                        .replace(' ', '-');
                String anchor = name;
                for (int repeat = 1; !anchors.add(anchor); repeat++) {
                    anchor = name + "-" + repeat;
                }
            }
        }
        return anchors;
    }

    private static Path directoryOf(Path file) {
        return Objects.requireNonNull(file.getParent());
    }

    /** Returns all files but those in dot directories, in build output and in the cluster of {@code ./quickstart}. */
    private static List<Path> filesBelow(Path directory) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.sorted().toList()) {
                String name = directory.relativize(entry).toString();
                if (Files.isRegularFile(entry)) {
                    found.add(entry);
                } else if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)
                        && !name.matches("\\..*|target|__pycache__")
                        && !entry.equals(CHECKOUT.resolve("cluster"))) {
                    found.addAll(filesBelow(entry));
                }
            }
        }
        return found;
    }
}
