package io.spirula.it.dashboard;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spirula.it.support.Prerequisites;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Debian's Chromium without a window, controlled by its DevTools protocol. */
final class Browser implements AutoCloseable {
    private static final String PROGRAM = "chromium";
    private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("browser.timeout", 60));
    private static final ObjectMapper JSON = new ObjectMapper();

    /**
     * Runs a program without routing sockets. Chromium would abort its requests with ERR_NETWORK_CHANGED whenever
     * another test's container changes the host's interfaces, and it has no switch against that.
     */
    private static final String WITHOUT_NETWORK_CHANGES = """
            import errno, os, socket, sys
            from seccomp import ALLOW, EQ, ERRNO, Arg, SyscallFilter
            calls = SyscallFilter(ALLOW)
            routing = Arg(0, EQ, socket.AF_NETLINK), Arg(2, EQ, socket.NETLINK_ROUTE)
            calls.add_rule(ERRNO(errno.EAFNOSUPPORT), 'socket', *routing)
            calls.load()
            os.execvp(sys.argv[1], sys.argv[1:])
            """;

    /** A key, with its name and code in keyboard events, the text that it types, and DevTools' modifier bits. */
    enum Key {
        TAB("Tab", 9, "", 0),
        SHIFT_TAB("Tab", 9, "", 8),
        ENTER("Enter", 13, "\r", 0),
        ESCAPE("Escape", 27, "", 0),
        SPACE(" ", 32, " ", 0),
        UP("ArrowUp", 38, "", 0),
        DOWN("ArrowDown", 40, "", 0);

        private final Map<String, Object> event;

        Key(String name, int code, String text, int modifiers) {
            event = Map.of("key", name, "windowsVirtualKeyCode", code, "text", text, "modifiers", modifiers);
        }
    }

    private final Process process;
    private final WebSocket socket;
    private final AtomicInteger lastId = new AtomicInteger();
    private final Map<Integer, CompletableFuture<JsonNode>> waiting = new ConcurrentHashMap<>();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private String session = "";

    private Browser(Process process, URI address) {
        this.process = process;
        socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(address, new Receiver())
                .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    /**
     * Starts the browser with an empty page. Skips the test if Chromium is not installed, or fails if CI=true.
     *
     * @param profile an empty directory for the browser's data
     */
    static Browser start(Path profile, int width, int height) throws IOException {
        Prerequisites.installed("chromium python3-seccomp", PROGRAM, "/usr/share/doc/python3-seccomp");
        Process process = new ProcessBuilder(
                        "/usr/bin/python3",
                        "-c",
                        WITHOUT_NETWORK_CHANGES,
                        PROGRAM,
                        "--headless=new",
                        "--no-sandbox",
                        "--disable-gpu",
                        "--disable-software-rasterizer",
                        "--disable-extensions",
                        "--disable-smooth-scrolling",
                        "--force-prefers-reduced-motion",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--no-first-run",
                        "--ignore-certificate-errors",
                        "--hide-scrollbars",
                        "--remote-debugging-port=0",
                        "--user-data-dir=" + profile,
                        "--window-size=" + width + "," + height,
                        "about:blank")
                .redirectErrorStream(true)
                .start();
        BufferedReader output =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        CompletableFuture<URI> address = new CompletableFuture<>();
        Thread.ofPlatform().daemon().start(() -> readOutput(output, address));
        try {
            Browser browser = new Browser(
                    process,
                    address.orTimeout(3 * PATIENCE.toSeconds(), TimeUnit.SECONDS)
                            .join());
            browser.open(width, height);
            return browser;
        } catch (RuntimeException | AssertionError e) {
            kill(process);
            throw e;
        }
    }

    /** Reads Chromium's output to its end, and reports the address of DevTools. */
    private static void readOutput(BufferedReader output, CompletableFuture<URI> address) {
        try (output) {
            String last = "";
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                last = line;
                if (line.startsWith("DevTools listening on ")) {
                    address.complete(URI.create(line.substring(22)));
                }
            }
            address.completeExceptionally(new IOException("Chromium ended without a DevTools address: " + last));
        } catch (IOException e) {
            address.completeExceptionally(e);
        }
    }

    private void open(int width, int height) {
        JsonNode target = call("Target.createTarget", Map.of("url", "about:blank"));
        JsonNode attached = call(
                "Target.attachToTarget",
                Map.of("targetId", target.path("targetId").asText(), "flatten", true));
        session = attached.path("sessionId").asText();
        call("Runtime.enable", Map.of());
        call("Log.enable", Map.of());
        call("Page.enable", Map.of());
        call("Emulation.setFocusEmulationEnabled", Map.of("enabled", true));
        resize(width, height);
    }

    void resize(int width, int height) {
        call(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", width < 600));
    }

    void dark(boolean on) {
        Map<String, String> scheme = Map.of("name", "prefers-color-scheme", "value", on ? "dark" : "light");
        call("Emulation.setEmulatedMedia", Map.of("features", List.of(scheme)));
    }

    void go(String url) {
        call("Page.navigate", Map.of("url", url));
    }

    void press(Key key) {
        // Only the space bar acts when it is released.
        for (String type : key == Key.SPACE ? List.of("keyDown", "keyUp") : List.of("keyDown")) {
            Map<String, Object> event = new HashMap<>(key.event);
            event.put("type", type);
            call("Input.dispatchKeyEvent", event);
        }
    }

    /** Types a text into the control that has the focus. */
    void type(String text) {
        call("Input.insertText", Map.of("text", text));
    }

    /** Selects files, or one directory, in the file input that a CSS selector finds. */
    void selectFiles(String selector, Path... files) {
        JsonNode input = call(
                "Runtime.evaluate", Map.of("expression", "document.querySelector(" + JSON.valueToTree(selector) + ")"));
        List<String> names = Arrays.stream(files).map(Path::toString).toList();
        call(
                "DOM.setFileInputFiles",
                Map.of("objectId", input.at("/result/objectId").asText(), "files", names));
    }

    /** Evaluates an expression in the page and returns its value. */
    JsonNode evaluate(String expression) {
        JsonNode reply =
                call("Runtime.evaluate", Map.of("expression", expression, "returnByValue", true, "awaitPromise", true));
        return reply.path("result").path("value");
    }

    /** Waits until an expression is true in the page. */
    void await(String expression) {
        long end = System.nanoTime() + PATIENCE.toNanos();
        for (int attempt = 1; !evaluate(expression).asBoolean(); attempt++) {
            if (System.nanoTime() > end) {
                throw new AssertionError(
                        "not true after " + PATIENCE + ": " + expression + "\nerrors: " + errors + "\npage: " + text());
            }
            LockSupport.parkNanos(50_000_000L * Math.min(attempt, 10));
        }
    }

    /** Returns the text that the page shows. */
    String text() {
        return evaluate("document.body.innerText").asText();
    }

    /** Returns the JavaScript errors and the failed requests of all pages so far. */
    List<String> errors() {
        return List.copyOf(errors);
    }

    void forgetErrors() {
        errors.clear();
    }

    /** Returns a picture of the page in the format PNG. */
    byte[] screenshot() {
        JsonNode reply = call("Page.captureScreenshot", Map.of("format", "png"));
        return Base64.getDecoder().decode(reply.path("data").asText());
    }

    /** Calls a method of the DevTools protocol and returns its result. */
    JsonNode call(String method, Map<String, ?> parameters) {
        int id = lastId.incrementAndGet();
        ObjectNode message = JSON.createObjectNode().put("id", id).put("method", method);
        message.set("params", JSON.valueToTree(parameters));
        if (!session.isEmpty()) {
            message.put("sessionId", session);
        }
        CompletableFuture<JsonNode> reply = new CompletableFuture<>();
        waiting.put(id, reply);
        socket.sendText(message.toString(), true).join();
        JsonNode answer =
                reply.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
        if (answer.has("error")) {
            throw new AssertionError(method + ": " + answer.path("error"));
        }
        return answer.path("result");
    }

    private void received(JsonNode message) {
        CompletableFuture<JsonNode> reply = waiting.remove(message.path("id").asInt());
        JsonNode parameters = message.path("params");
        if (reply != null) {
            reply.complete(message);
        } else if (message.path("method").asText().equals("Runtime.exceptionThrown")) {
            errors.add(parameters.path("exceptionDetails").toString());
        } else if (message.path("method").asText().equals("Log.entryAdded")
                && parameters.path("entry").path("level").asText().equals("error")) {
            JsonNode entry = parameters.path("entry");
            errors.add(entry.path("text").asText() + " " + entry.path("url").asText());
        }
    }

    private final class Receiver implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence data, boolean last) {
            text.append(data);
            if (last) {
                try {
                    received(JSON.readTree(text.toString()));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                text.setLength(0);
            }
            from.request(1);
            return null;
        }
    }

    @Override
    public void close() {
        socket.abort();
        kill(process);
    }

    private static void kill(Process process) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        process.onExit().join();
    }
}
