package io.spirula.it.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Operates the console with the keyboard alone, and finds controls by the names that a screen reader announces. If the
 * system property {@code screenshots} names a directory, each inspected page is saved there, wide and narrow.
 */
final class ConsoleUser {
    static final int WIDTH = 1280;
    static final int HEIGHT = 800;
    private static final int TABS_MAX = 300;
    private static final String SCREENSHOTS = System.getProperty("screenshots", "");

    /** Finds a control by selector and name: in the topmost dialog, or else in the page and then around it. */
    private static final String FIND = """
            ((selector, name) => {
              const dialog = [...document.querySelectorAll('dialog[open]')].at(-1);
              return (dialog ? [dialog] : [...document.querySelectorAll('main'), document])
                .flatMap(scope => [...scope.querySelectorAll(selector)])
                .find(e => (e.ariaLabel ?? (e.labels?.[0] ?? e).textContent).trim() === name
                  && e.checkVisibility() && !e.disabled && e.ariaDisabled !== 'true');
            })""";

    /** Runs axe-core. The navigation is the same on all pages, so it is checked once for each theme. */
    private static final String AXE = """
            axe.run(document.querySelector('dialog[open]') ?? ((nav, theme) => {
              const isChecked = nav.checkedTheme === theme;
              nav.checkedTheme = theme;
              return isChecked ? { exclude: [nav] } : document;
            })(document.querySelector('.sidebar') ?? {}, document.documentElement.dataset.bsTheme),
            { resultTypes: ['violations'], preload: false })
              .then(result => result.violations.filter(v => ['serious', 'critical'].includes(v.impact))
                .map(v => `${v.id}: ${v.nodes[0].html} ${v.nodes[0].failureSummary}`))""";

    private final Browser browser;
    private final List<String> findings = new ArrayList<>();

    ConsoleUser(Browser browser) {
        this.browser = browser;
    }

    /** Returns a text as a JavaScript literal. */
    static String literal(String text) {
        return TextNode.valueOf(text).toString();
    }

    /** Logs in on the login page, with an account or an access key. */
    void logIn(String name, String secret) {
        browser.await("document.activeElement?.name === 'username'");
        browser.type(name);
        browser.press(Browser.Key.TAB);
        browser.type(secret);
        browser.press(Browser.Key.ENTER);
        browser.await("document.querySelector('main')?.ariaBusy === 'false'");
    }

    /** Opens a page, such as {@code /pools?a=b}, and waits for its data. */
    void open(String address) {
        browser.evaluate("location.hash = " + literal(address));
        awaitPage(address);
    }

    void awaitPage(String address) {
        browser.await("""
                ((main, [path, query]) => main?.ariaBusy === 'false' && main.dataset.page === path
                  && main.dataset.query === `${new URLSearchParams(query)}`
                )(document.querySelector('main'), %s.split('?'))""".formatted(literal(address)));
    }

    /** Tabs to a button or a link, and presses Enter. */
    void press(String name) {
        tabTo("button, a[href], summary", name);
        browser.press(Browser.Key.ENTER);
    }

    /** Presses a button of a dialog, and waits until that dialog has closed. */
    void submit(String name) {
        tabTo("dialog button", name);
        String dialog =
                browser.evaluate("document.activeElement.closest('dialog').id").toString();
        browser.press(Browser.Key.ENTER);
        browser.await("!document.getElementById(" + dialog + ")");
    }

    /** Tabs to a text field, and replaces its text. */
    void fill(String label, String text) {
        tabTo("input, textarea", label);
        browser.evaluate("document.activeElement.select()");
        browser.type(text);
    }

    /** Tabs to a checkbox, and presses the space bar. */
    void toggle(String label) {
        tabTo("input", label);
        browser.press(Browser.Key.SPACE);
    }

    /** Tabs to a list, and selects an option by its text with the arrow keys. */
    void choose(String label, String option) {
        tabTo("select", label);
        int wanted = browser.evaluate("[...document.activeElement].findIndex(o => o.text === " + literal(option) + ")")
                .asInt();
        assertThat(wanted).as("the index of %s in %s", option, label).isNotNegative();
        int steps = wanted
                - browser.evaluate("document.activeElement.selectedIndex").asInt();
        for (int i = 0; i < Math.abs(steps); i++) {
            browser.press(steps > 0 ? Browser.Key.DOWN : Browser.Key.UP);
        }
    }

    /** Returns whether the page has an enabled button or link with a name. */
    boolean canPress(String name) {
        return browser.evaluate("!!" + find("button, a[href]", name)).asBoolean();
    }

    void awaitText(String text) {
        browser.await("document.body?.innerText.includes(" + literal(text) + ")");
    }

    /** Waits until the page does not show a text. Toasts and dialogs do not count. */
    void awaitNoText(String text) {
        browser.await("!document.querySelector('main').innerText.includes(" + literal(text) + ")");
    }

    private static String find(String selector, String name) {
        return FIND + "(" + literal(selector) + ", " + literal(name) + ")";
    }

    private void tabTo(String selector, String name) {
        String direction = "(e => e && (e === document.activeElement ? 'here'"
                + " : document.activeElement.compareDocumentPosition(e) & Node.DOCUMENT_POSITION_PRECEDING"
                + " ? 'before' : 'after'))(" + find(selector, name) + ")";
        for (int i = 0; i < TABS_MAX; i++) {
            switch (browser.evaluate(direction).asText()) {
                case "here" -> {
                    return;
                }
                case "before" -> browser.press(Browser.Key.SHIFT_TAB);
                case "after" -> browser.press(Browser.Key.TAB);
                default -> browser.await("!!" + find(selector, name));
            }
        }
        throw new AssertionError("the Tab key does not reach '" + name + "'");
    }

    /**
     * Checks the page or its open dialog with axe-core, and checks that it fits a phone. {@link #assertNoProblems}
     * reports the findings.
     */
    void inspect(String name) {
        try {
            if (!browser.evaluate("'axe' in window").asBoolean()) {
                try (InputStream axe = Objects.requireNonNull(getClass().getResourceAsStream("/axe.min.js"))) {
                    browser.evaluate(new String(axe.readAllBytes(), StandardCharsets.UTF_8) + ";0");
                }
            }
            var violations = browser.evaluate(AXE);
            assertThat(violations.isArray()).as("axe-core has run").isTrue();
            violations.forEach(violation -> findings.add(name + ": " + violation.asText()));
            save(name);
            browser.resize(390, HEIGHT);
            if (!browser.evaluate("document.documentElement.scrollWidth <= 390").asBoolean()) {
                findings.add(name + ": the page is wider than a phone");
            }
            save(name + "-narrow");
            browser.resize(WIDTH, HEIGHT);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void save(String name) throws IOException {
        if (!SCREENSHOTS.isEmpty()) {
            browser.evaluate("document.querySelectorAll('#toasts button').forEach(b => b.click())");
            Files.write(Files.createDirectories(Path.of(SCREENSHOTS)).resolve(name + ".png"), browser.screenshot());
        }
    }

    /**
     * Fails if there were findings, script errors or failed requests since the last call.
     *
     * @param expectedStatuses the HTTP statuses with which requests were meant to fail
     */
    void assertNoProblems(int... expectedStatuses) {
        List<String> problems = new ArrayList<>(browser.errors());
        for (int status : expectedStatuses) {
            problems.removeIf(error -> error.contains("responded with a status of " + status));
        }
        problems.addAll(findings);
        findings.clear();
        browser.forgetErrors();
        assertThat(problems).isEmpty();
    }
}
