package io.spirula.it.dashboard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.spirula.it.tier.SystemTier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens the pages of the dashboard in Chromium, with a living cluster behind them. With the system property
 * {@code screenshots} set to a directory, it writes the pictures of docs/operate/management-api.md there.
 */
@SystemTier
class DashboardTest {
    private static final String SCREENSHOTS = System.getProperty("screenshots", "");

    @TempDir
    private Path directory;

    private static void save(Browser browser, String name) throws IOException {
        if (!SCREENSHOTS.isEmpty()) {
            Files.write(Path.of(SCREENSHOTS, name + ".png"), browser.screenshot());
        }
    }

    /** Writes for a minute, so that the plots of a picture show something. */
    private static void load(ManagedCluster cluster, Browser browser) {
        byte[] photo = new byte[400_000];
        long end = System.nanoTime() + (SCREENSHOTS.isEmpty() ? 0 : 60_000_000_000L);
        for (int i = 0; System.nanoTime() < end; i++) {
            cluster.rados().ioCtx("photos").writeFull("photo" + i % 500, photo);
            cluster.rados().ioCtx("photos").read("photo" + i % 50);
            LockSupport.parkNanos(20_000_000L + 15_000_000L * (i / 100 % 4));
        }
        browser.resize(1200, 1150);
    }

    private static void open(Browser browser, String page) {
        browser.evaluate("location.hash = '" + page + "'");
        browser.await("document.querySelector('main').dataset.page === '" + page + "'");
    }

    /** Returns the condition that the overview shows a figure. */
    private static String figure(String title, String value) {
        return "[...document.querySelectorAll('.cards .card')].some(c => c.innerText.startsWith('" + title + "\\n')"
                + " && c.querySelector('.figure').textContent === '" + value + "')";
    }

    private static void logIn(Browser browser, String url) {
        browser.go(url);
        browser.await("document.querySelector('main')?.dataset.page === 'login'");
        browser.evaluate("document.querySelector('[name=username]').value = '" + ManagedCluster.ADMIN + "';"
                + "document.querySelector('[name=password]').value = '" + ManagedCluster.PASSWORD + "';"
                + "document.querySelector('form button').click()");
        browser.await("document.querySelector('main').dataset.page === 'overview'");
    }

    @Test
    void thePagesShowTheFiguresOfTheClusterWithoutAnError() throws IOException {
        try (ManagedCluster cluster = ManagedCluster.start(3);
                Browser browser = Browser.start(directory, 1200, 900)) {
            cluster.rados().createPool("photos");
            cluster.run("{\"prefix\":\"osd pool application enable\",\"pool\":\"photos\",\"app\":\"rgw\"}", "");
            for (int i = 0; i < 20; i++) {
                cluster.rados()
                        .ioCtx("photos")
                        .writeFull("photo" + i, "x".repeat(100_000).getBytes(StandardCharsets.UTF_8));
            }
            logIn(browser, cluster.url());
            browser.await(figure("OSDs up", "3 of 3"));
            browser.await(figure("Monitors", "3 of 3"));
            browser.await(figure("Objects", "20"));
            browser.await("document.querySelectorAll('svg.plot').length === 4");
            // The browser reports the answer 401 by which the page learns that nobody has logged in.
            assertEquals(
                    List.of(),
                    browser.errors().stream().filter(e -> !e.contains("401")).toList());
            browser.forgetErrors();

            cluster.cluster().stopOsd(2);
            browser.await("document.body.innerText.includes('1 osds down')");
            browser.await("document.body.innerText.includes('systemctl restart')");
            load(cluster, browser);
            save(browser, "dashboard-overview");
            open(browser, "osds");
            browser.await("[...document.querySelectorAll('tbody tr')].some(r => /osd.2\\s+down/.test(r.innerText))");
            browser.resize(1200, 400);
            save(browser, "dashboard-osds");
            open(browser, "groups");
            browser.await("document.body.innerText.includes('undersized')");
            save(browser, "dashboard-groups");
            open(browser, "pools");
            browser.await(
                    "[...document.querySelectorAll('tbody tr')].some(r => /photos\\s+3 copies/.test(r.innerText))");
            save(browser, "dashboard-pools");
            open(browser, "files");
            browser.await("document.body.innerText.includes('There is no file system')");
            open(browser, "log");
            browser.await("document.body.innerText.includes('(PG_DEGRADED)')");
            save(browser, "dashboard-log");
            cluster.cluster().startOsd(2);

            browser.resize(390, 800);
            browser.dark(true);
            open(browser, "overview");
            browser.await(figure("OSDs up", "3 of 3"));
            browser.await(figure("PGs clean", "8 of 8"));
            assertTrue(browser.evaluate("document.documentElement.scrollWidth <= innerWidth")
                    .asBoolean());
            save(browser, "dashboard-phone");
            browser.evaluate("document.getElementById('logout').click()");
            browser.await("document.querySelector('main').dataset.page === 'login'");
            assertEquals(List.of(), browser.errors());
        }
    }
}
