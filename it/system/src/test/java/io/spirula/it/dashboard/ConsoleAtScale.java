package io.spirula.it.dashboard;

import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.it.bench.LargeBucket;
import io.spirula.rgw.store.file.FileStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Measures a standalone gateway's console in Chromium. {@code it/longrun/console-objects} starts this program. */
public final class ConsoleAtScale {
    private static final int SMALL_KEYS = 1000;
    private static final int ROUNDS = 11;
    private static final String KEY = "console-at-scale";

    /** Opens a page, and returns the milliseconds until its table is laid out. */
    private static final String TIME = """
        page => new Promise(resolve => {
          const start = performance.now();
          new MutationObserver((_, observer) => {
            if (document.querySelector('main[data-page^="/buckets/"] tbody tr')?.offsetHeight) {
              observer.disconnect();
              resolve(performance.now() - start);
            }
          }).observe(document.body, { childList: true, subtree: true });
          location.hash = '/buckets/' + page;
        })""";

    private final Browser browser;
    private final ConsoleUser user;

    private ConsoleAtScale(Browser browser) {
        this.browser = browser;
        user = new ConsoleUser(browser);
    }

    /**
     * The arguments are the path of radosgw, an empty directory, the MiB to upload, and the keys of the large bucket.
     */
    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args[1]);
        Path data = directory.resolve("store");
        try (NettyReactor reactor = NettyReactor.start("fill");
                FileStore store = FileStore.open(data, reactor, true)) {
            LargeBucket.create(reactor, store, "small", SMALL_KEYS);
            LargeBucket.create(reactor, store, "large", Integer.parseInt(args[3]));
        }
        Process gateway = new ProcessBuilder(
                        args[0],
                        "--standalone",
                        data.toString(),
                        "--rgw-frontends=endpoint=127.0.0.1:0",
                        "--rgw-console-port=0",
                        "--access-key=" + KEY,
                        "--secret-key=" + KEY)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (Browser browser = Browser.start(directory.resolve("profile"), ConsoleUser.WIDTH, ConsoleUser.HEIGHT)) {
            String line = CompletableFuture.supplyAsync(() -> gateway.inputReader(StandardCharsets.UTF_8)
                            .lines()
                            .filter(each -> each.startsWith("console "))
                            .findFirst()
                            .orElseThrow())
                    .get(5, TimeUnit.MINUTES);
            browser.go(line.substring(line.indexOf("http")));
            ConsoleAtScale run = new ConsoleAtScale(browser);
            run.user.logIn(KEY, KEY);
            double worst = Math.max(run.compare("the top folder", ""), run.compare("100 keys", "data/0000/"));
            run.transfer(directory, Integer.parseInt(args[2]));
            check(worst <= 2, "the large bucket's first page takes more than twice as long");
            check(browser.errors().isEmpty(), "errors in the browser: " + browser.errors());
        } finally {
            gateway.destroyForcibly().waitFor();
        }
    }

    /** Returns the median time of a page of the large bucket, divided by that of the small one. */
    private double compare(String title, String prefix) {
        double[] small = new double[ROUNDS];
        double[] large = new double[ROUNDS];
        for (int i = 0; i < ROUNDS; i++) {
            // Each round starts at another position before all keys, so the gateway's cache of pages does not answer.
            String query = "?prefix=" + prefix + "&page=start-after=" + i;
            small[i] = millis("small" + query);
            large[i] = millis("large" + query);
        }
        System.out.printf("%s, first time: small %.0f ms, large %.0f ms%n", title, small[0], large[0]);
        Arrays.sort(small);
        Arrays.sort(large);
        System.out.printf("%s, median: small %.0f ms, large %.0f ms%n", title, small[ROUNDS / 2], large[ROUNDS / 2]);
        return large[ROUNDS / 2] / small[ROUNDS / 2];
    }

    private double millis(String page) {
        user.open("/sites");
        return browser.evaluate("(" + TIME + ")(" + ConsoleUser.literal(page) + ")")
                .asDouble();
    }

    private void transfer(Path directory, int mib) throws IOException {
        Path source = directory.resolve("film.bin");
        try (OutputStream out = Files.newOutputStream(source)) {
            for (int i = 0; i < mib; i++) {
                out.write(piece(i));
            }
        }
        user.open("/buckets/small");
        browser.selectFiles("input[type=file][multiple]", source);
        await("uploaded", mib, () -> user.canPress("Download film.bin"));
        Files.delete(source);

        Path copy = directory.resolve("downloads/film.bin");
        browser.call(
                "Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", directory + "/downloads"));
        user.press("Download film.bin");
        await("downloaded", mib, () -> copy.toFile().length() == (long) mib << 20);
        try (InputStream in = Files.newInputStream(copy)) {
            for (int i = 0; i < mib; i++) {
                check(Arrays.equals(in.readNBytes(1 << 20), piece(i)), "the download differs in MiB " + i);
            }
        }
        System.out.println("the download is equal to the file");
    }

    private static byte[] piece(int number) {
        byte[] bytes = new byte[1 << 20];
        new SplittableRandom(number).nextBytes(bytes);
        return bytes;
    }

    private void await(String verb, int mib, BooleanSupplier done) {
        long start = System.nanoTime();
        while (!done.getAsBoolean()) {
            String page = browser.text();
            check(
                    System.nanoTime() - start < (120 + 2L * mib) * 1_000_000_000L && !page.contains("failed"),
                    "not " + verb + ": " + page);
            LockSupport.parkNanos(250_000_000);
        }
        System.out.printf("%d MiB %s in %.1f s%n", mib, verb, (System.nanoTime() - start) / 1e9);
    }

    private static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }
}
