package io.spirula.it.dashboard;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Shell;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds the documentation site in a copy of the sources, and reads it in Chromium, without a server. */
@SystemTest
@Tag(Tier.Nightly.SITE)
class SiteTest {
    private static final int PHONE_WIDTH = 375;
    private static final Pattern REMOTE_RESOURCE =
            Pattern.compile("<(script|link|img|iframe)\\b[^>]*=\"(https?:)?//|(url\\(|@import )['\"]?(https?:)?//");
    private static final String SAMPLE = """

            ## `--size` & K+M: what's "safe"?

            1. A step has [a link
               in two lines](../../pom.xml), and `[code](none.md)`.
               - Its list has a block:

                 ```text
                 [code](none.md)
                 ```

            ## `--size` & K+M: what's "safe"?
            """;

    @TempDir
    static Path temp;

    private static Path checkout;
    private static Path site;
    private static Browser browser;

    @BeforeAll
    static void buildTheSite() throws IOException {
        Shell shell = new Shell(Map.of());
        Prerequisites.check(shell.run("sh", "-c", "command -v micromamba").code() == 0, "micromamba is missing");
        checkout = Files.createDirectory(temp.resolve("a b"));
        String copy = "tar -C ../.. -c --exclude={target,.git,.toolchain,./cluster} . | tar -C \"$0\" -x";
        shell.run("bash", "-o", "pipefail", "-c", copy, checkout.toString()).ok();
        Files.writeString(checkout.resolve("docs/reference/glossary.md"), SAMPLE, APPEND);
        build("--repository", "https://example.org/code").ok();
        site = Files.move(checkout.resolve("target/site"), temp.resolve("site"));
        browser = Browser.start(Files.createDirectory(temp.resolve("profile")), 1280, 800);
    }

    @AfterEach
    void resetTheBrowser() {
        browser.resize(1280, 800);
        browser.dark(false);
        browser.evaluate("localStorage.clear()");
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
    }

    private static Shell.Result build(String... options) {
        List<String> command = new ArrayList<>(List.of(checkout + "/tools/site/build"));
        command.addAll(List.of(options));
        Map<String, String> toolchain = Map.of(
                "SPIRULA_TOOLCHAIN", "",
                "JAVA_HOME", System.getProperty("java.home"),
                "MAVEN_HOME", System.getProperty("maven.home", ""));
        return new Shell(toolchain).run(command, Duration.ofMinutes(20));
    }

    private static void open(String page) {
        browser.go(site.resolve(page).toUri().toString());
        browser.await("location.pathname.endsWith('/site/" + page + "') && document.readyState === 'complete'");
    }

    private static String element(String selector, String text) {
        return "[...document.querySelectorAll('%s')].find(e => e.textContent.trim() === '%s')"
                .formatted(selector, text);
    }

    /** Checks that a link leads to a page, and opens that page. */
    private static void follow(String selector, String text, String page) {
        assertThat(browser.evaluate(element(selector, text) + ".href").asText())
                .isEqualTo(site.resolve(page).toUri().toString());
        open(page);
    }

    private static void assertThatThePageFitsAPhone() {
        String widths = "[...document.querySelectorAll('html, #mdbook-content')].map(e => e.scrollWidth)";
        assertThat(browser.evaluate("Math.max(..." + widths + ")").asInt()).isBetween(1, PHONE_WIDTH);
    }

    private static List<Path> filesWith(Pattern content) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(site)) {
            for (Path file : files.filter(one -> one.toString().matches(".*\\.(html|css|svg)"))
                    .toList()) {
                if (content.matcher(Files.readString(file)).find()) {
                    found.add(site.relativize(file));
                }
            }
        }
        return found;
    }

    @Test
    void theNavigationLeadsByTitlesToTheJavadoc() {
        open("index.html");
        follow("nav a", "The Java API", "reference/java-api.html");
        follow("main a", "librados", "api/io/spirula/librados/package-summary.html");
        follow("a", "Documentation", "index.html");
        browser.evaluate(element("nav span > span", "Work on the code") + ".click()");
        browser.await("document.querySelector('nav a[href$=\"CONTRIBUTING.html\"]').checkVisibility()");
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void theSearchFindsAHealthCheck() {
        open("index.html");
        browser.evaluate("document.getElementById('mdbook-search-toggle').click()");
        browser.await("document.activeElement.type === 'search' && !!window.search.index");
        browser.type("OSD_NEARFULL");
        browser.press(Browser.Key.SPACE); // The search begins when a key is released.
        browser.await("!!document.querySelector('#mdbook-searchresults a[href*=\"health-checks.html\"]')");
    }

    @Test
    void theSearchFindsTheEndOfANameAndLeadsOnlyToPages() {
        browser.go(site.resolve("index.html").toUri() + "?search=down_out_interval");
        browser.await("!!document.querySelector('#mdbook-searchresults a[href*=\"options.html\"]')");
        String links = "[...search.doc_urls, ...[...document.querySelectorAll('nav a[href]')].map(a => a.href)]";
        assertThat(browser.evaluate(links + ".map(link => decodeURI(new URL(link, location).pathname))"))
                .isNotEmpty()
                .allSatisfy(page ->
                        assertThat(Path.of(page.asText())).startsWith(site).isRegularFile());
    }

    @Test
    void diagramsFollowTheColorSchemeAndPaperHasOnlyTheContent() {
        open("ARCHITECTURE.html");
        String filter = "getComputedStyle(document.querySelector('.mermaid')).filter";
        browser.await("!!document.querySelector('.mermaid svg') && " + filter + " === 'none'");
        browser.dark(true);
        browser.await(filter + ".includes('invert')");
        browser.evaluate("document.getElementById('mdbook-theme-navy').click()");
        browser.call("Emulation.setEmulatedMedia", Map.of("media", "print"));
        browser.await(filter + " === 'none'");
        browser.await("getComputedStyle(document.querySelector('.flowchart-link')).stroke === 'rgb(51, 51, 51)'");
        browser.await("![...document.querySelectorAll('nav, #mdbook-menu-bar')].some(e => e.checkVisibility())");
        browser.await("document.getElementById('mdbook-page-wrapper').getBoundingClientRect().left === 0");
    }

    @Test
    void chartsAndTablesScrollOnAPhone() {
        browser.resize(PHONE_WIDTH, 667);
        open("reference/benchmarks.html");
        browser.await("12 * document.querySelector('main img').width / 720 >= 9");
        assertThatThePageFitsAPhone();
    }

    @Test
    void everyDiagramIsDrawnAndReadableOnAPhone() throws IOException {
        browser.resize(PHONE_WIDTH, 667);
        List<Path> pages = filesWith(Pattern.compile("class=\"language-mermaid"));
        assertThat(pages).isNotEmpty();
        for (Path page : pages) {
            open(page.toString());
            browser.await("!!document.querySelector('.mermaid svg') && !document.querySelector('.mermaid:empty')");
            assertThat(browser.text()).as("%s", page).doesNotContain("Unsupported markdown");
            browser.await("[...document.querySelectorAll('.mermaid > svg')]"
                    + ".every(svg => 16 * svg.clientWidth / svg.viewBox.baseVal.width >= 9)");
            assertThatThePageFitsAPhone();
        }
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void nothingIsLoadedFromAnotherServer() throws IOException {
        assertThat(filesWith(REMOTE_RESOURCE)).isEmpty();
    }

    @Test
    void anchorsAndNestedBlocksAreThoseOfGitHub() {
        assertThat(site.resolve("reference/glossary.html"))
                .content()
                .contains("id=\"--size--km-whats-safe\"", "id=\"--size--km-whats-safe-1\"")
                .contains("href=\"https://example.org/code/blob/HEAD/pom.xml\"", "<code>[code](none.md)</code>");
        open("reference/glossary.html");
        browser.await("document.querySelector('main ol ul pre code').textContent === '[code](none.md)\\n'");
    }

    @Test
    void eachBrokenLinkFailsTheBuild() throws IOException {
        String rados = "../../librados/src/main/java/io/spirula/librados/Rados.java";
        Files.writeString(checkout.resolve("docs/reference/glossary.md"), """

                [1](no-page.md) [2](options.md#no-heading) [3](#not-here) [4](../../SECURITY.md#no-section)
                ![5](../images/no-picture.svg) [6](../../osd/NoSource.java) [7](%s#noMethod)
                [This link works.](%s#method-summary)
                """.formatted(rados, rados), APPEND);
        Shell.Result result = build();
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.err())
                .contains("no-page.html", "options.html#no-heading", "glossary.html#not-here", "no-picture.svg")
                .contains("SECURITY.html#no-section", "NoSource.java", "api/io/spirula/librados/Rados.html#noMethod")
                .contains(" 7 Errors", "the site has broken links");
    }
}
