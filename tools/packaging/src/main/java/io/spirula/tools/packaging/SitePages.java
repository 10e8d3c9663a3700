package io.spirula.tools.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns the Markdown documents, which are written for GitHub, into the sources of mdBook.
 *
 * <p>The index of the documents defines the site. Each row of its tables is a page, also if the file is outside of
 * {@code docs}, and its headings are the groups of the navigation. A link to a source of the public API leads to its
 * Javadoc. A link to any other file leads to the repository, or only names the file if the repository has no address.
 */
final class SitePages {
    /** The site's directory with the Javadoc. */
    static final String JAVADOC = "api";

    private static final Pattern ROW = Pattern.compile("\\| \\[.*?]\\((?<target>[^)#]+\\.md)\\).*");
    private static final Pattern JAVA_SOURCE = Pattern.compile("/src/main/java/(.*)\\.java$");
    private static final String CODE_BLOCK = "^ *```(?s:.*?)^ *```";
    private static final String CODE_SPAN = "`[^`]*`";
    private static final String LINK_TEXT = "(?:" + CODE_SPAN + "|!\\[[^]]*]|[^\\[\\]`])*+"; // It may have an image.
    private static final String RELATIVE_LINK =
            "\\[(?<text>" + LINK_TEXT + ")]\\((?!\\w+:)(?<file>[^)#\\s]+)(?<anchor>#[^)\\s]*)?\\)";

    /** Code is matched, too, so that nothing in it is taken for a link. */
    private static final Pattern CODE_OR_LINK =
            Pattern.compile(String.join("|", CODE_BLOCK, CODE_SPAN, RELATIVE_LINK), Pattern.MULTILINE);

    private final Path checkout;
    private final Path docs;
    private final Path javadoc;
    private final Optional<String> repository;
    private final Set<Path> pages = new LinkedHashSet<>();
    private final List<String> navigation = new ArrayList<>();

    /**
     * @param javadoc the directory with the finished Javadoc
     * @param repository the address of the repository's web page
     */
    SitePages(Path checkout, Path javadoc, Optional<String> repository) throws IOException {
        this.checkout = checkout;
        this.docs = checkout.resolve("docs");
        this.javadoc = javadoc;
        this.repository = repository;
        readIndex(docs.resolve("README.md"));
    }

    private void readIndex(Path index) throws IOException {
        pages.add(index);
        navigation.add("[Home](" + location(index) + ")");
        String indent = "";
        for (String line : Files.readAllLines(index)) {
            Matcher row = ROW.matcher(line);
            if (line.startsWith("## ")) {
                navigation.add("\n" + line.substring(1) + "\n");
                indent = "";
            } else if (line.startsWith("### ")) {
                navigation.add("- [" + line.substring(4) + "]()");
                indent = "  ";
            } else if (row.matches()) {
                Path page = docs.resolve(row.group("target")).normalize();
                pages.add(page);
                navigation.add(indent + "- [" + titleOf(page) + "](" + location(page) + ")");
            }
        }
    }

    private static String titleOf(Path page) throws IOException {
        return Files.readAllLines(page).stream()
                .filter(line -> line.startsWith("# "))
                .findFirst()
                .orElseThrow(() -> new IOException(page + " has no title"))
                .substring(2);
    }

    /** Writes the pages, the pictures and mdBook's table of contents into a new directory. */
    void write(Path directory) throws IOException {
        for (Path page : pages) {
            String text = rewriteLinks(page, Files.readString(page));
            Files.writeString(withParents(directory.resolve(location(page))), text);
        }
        for (Path file : Release.filesBelow(docs)) {
            if (isDocument(file) && !file.toString().endsWith(".md")) {
                Files.copy(file, withParents(directory.resolve(location(file))));
            }
        }
        Files.write(directory.resolve("SUMMARY.md"), navigation);
    }

    private String rewriteLinks(Path page, String text) {
        return CODE_OR_LINK.matcher(text).replaceAll(match -> Matcher.quoteReplacement(rewrite(page, match)));
    }

    private String rewrite(Path page, MatchResult match) {
        if (match.group("file") == null) {
            return match.group();
        }
        Path target = page.resolveSibling(match.group("file")).normalize();
        String text = rewriteLinks(page, match.group("text"));
        String anchor = Objects.requireNonNullElse(match.group("anchor"), "");
        if (isOnSite(target) || !Files.exists(target)) { // The check of the site's links reports a missing file.
            Path directory = checkout.resolve(location(page)).resolveSibling("");
            return "[" + text + "](" + directory.relativize(checkout.resolve(location(target))) + anchor + ")";
        }
        Path path = checkout.relativize(target);
        return repository
                .map(url -> "[" + text + "](" + url.replaceFirst("/$", "") + "/blob/HEAD/" + path + anchor + ")")
                .orElse("<abbr title=\"" + path + " in the source code\">" + text + "</abbr>");
    }

    private boolean isOnSite(Path file) {
        return pages.contains(file) || isDocument(file) || javadocOf(file).isPresent();
    }

    /** Returns whether a file is a page or a picture in {@code docs}. The sample projects there are source code. */
    private boolean isDocument(Path file) {
        return file.startsWith(docs)
                && !file.startsWith(docs.resolve(Distribution.SAMPLES))
                && Files.isRegularFile(file);
    }

    /** Returns the path of a file of the checkout on the site. */
    private String location(Path file) {
        String path = file.startsWith(docs) ? docs.relativize(file).toString() : "project/" + checkout.relativize(file);
        return javadocOf(file).map(page -> JAVADOC + "/" + page).orElse(path.replaceFirst("README\\.md$", "index.md"));
    }

    /** Returns the Javadoc's page for the source of a class or a package, if there is one. */
    private Optional<String> javadocOf(Path file) {
        return JAVA_SOURCE
                .matcher(checkout.relativize(file).toString())
                .results()
                .map(source -> source.group(1).replace("package-info", "package-summary") + ".html")
                .filter(page -> Files.exists(javadoc.resolve(page)))
                .findFirst();
    }

    private static Path withParents(Path file) throws IOException {
        Files.createDirectories(file.resolveSibling(""));
        return file;
    }
}
