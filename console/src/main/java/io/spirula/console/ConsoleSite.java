package io.spirula.console;

import io.spirula.common.admin.http.BlockingHttpPort;
import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.common.command.Json;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Serves the console's static files, its libraries from their WebJars, and {@code /console.json}, which describes the
 * server. None of them needs a login.
 *
 * @param singleSignOn whether the login page offers single sign-on; called on the threads of requests
 */
public record ConsoleSite(Server server, BooleanSupplier singleSignOn) implements BlockingHttpPort.Handler {
    /** The daemon that serves the console. A gateway has only the S3 pages. */
    public enum Server {
        MANAGER,
        GATEWAY
    }

    private record WebJarFile(String artifact, String path) {}

    private static final Map<String, WebJarFile> LIBRARIES = Map.of(
            "/lib/bootstrap.css", new WebJarFile("bootstrap", "dist/css/bootstrap.min.css"),
            "/lib/bootstrap-icons.css", new WebJarFile("bootstrap-icons", "font/bootstrap-icons.min.css"),
            "/lib/fonts/bootstrap-icons.woff2", new WebJarFile("bootstrap-icons", "font/fonts/bootstrap-icons.woff2"),
            "/lib/marked.js", new WebJarFile("marked", "lib/marked.esm.js"),
            "/lib/preact.js", new WebJarFile("preact", "dist/preact.umd.js"),
            "/lib/preact-hooks.js", new WebJarFile("preact", "hooks/dist/hooks.umd.js"),
            "/lib/uplot.css", new WebJarFile("uplot", "dist/uPlot.min.css"),
            "/lib/uplot.js", new WebJarFile("uplot", "dist/uPlot.esm.js"));

    private static final Pattern NAME = Pattern.compile("(/[A-Za-z0-9-]{1,64}){1,4}\\.[a-z0-9]+");
    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "md", "text/plain; charset=utf-8",
            "svg", "image/svg+xml",
            "woff2", "font/woff2");

    /**
     * The Content-Security-Policy: pages load only this server's files, no script can parse text as HTML, and other
     * sites cannot embed the pages. Bootstrap's style sheet has images in data URLs.
     */
    private static final String POLICY = "default-src 'self'; img-src 'self' data: blob:; media-src 'self' blob:;"
            + " object-src 'none'; frame-src 'none'; frame-ancestors 'none'; base-uri 'none'; form-action 'self';"
            + " require-trusted-types-for 'script'";

    /** The ETags of the files that have been read, by their paths. The class path bounds their number. */
    private static final Map<String, String> TAGS = new ConcurrentHashMap<>();

    /** The address of the documentation site, or the empty string if the build had none. */
    private static final String DOCUMENTATION = documentationAddress();

    @Override
    public HttpServerResponse handle(HttpServerRequest request) {
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            return HttpServerResponse.error(405, "method_not_allowed", "files can only be read")
                    .with("Allow", "GET, HEAD");
        }
        String path = request.path().equals("/") ? "/index.html" : request.path();
        if (path.equals("/console.json")) {
            String name = server.name().toLowerCase(Locale.ROOT);
            var description = Json.object()
                    .put("server", name)
                    .put("sso", singleSignOn.getAsBoolean())
                    .put("documentation", DOCUMENTATION);
            return HttpServerResponse.json(200, description).with("Cache-Control", "no-store");
        }
        String type = TYPES.get(path.substring(path.lastIndexOf('.') + 1));
        String cached = request.header("If-None-Match");
        if (type != null && cached != null && cached.equals(TAGS.get(path))) {
            return new HttpServerResponse(304, headers(type, cached), new byte[0]);
        }
        byte[] content = type != null && NAME.matcher(path).matches() ? read(path) : null;
        if (type == null || content == null) {
            return HttpServerResponse.error(404, "not_found", "there is no " + path);
        }
        String tag = TAGS.computeIfAbsent(path, unused -> tag(content));
        return new HttpServerResponse(tag.equals(cached) ? 304 : 200, headers(type, tag), content);
    }

    private static String documentationAddress() {
        Properties addresses = new Properties();
        try (InputStream file = ConsoleSite.class.getResourceAsStream("addresses.properties")) {
            if (file != null) {
                addresses.load(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return addresses.getProperty("docs.url", "").strip();
    }

    private static String tag(byte[] content) {
        CRC32 checksum = new CRC32();
        checksum.update(content);
        return "\"" + content.length + "-" + checksum.getValue() + "\"";
    }

    private static Map<String, String> headers(String type, String tag) {
        return Map.of(
                "Content-Type",
                type,
                "Content-Security-Policy",
                POLICY,
                "X-Content-Type-Options",
                "nosniff",
                "Referrer-Policy",
                "same-origin",
                "Cache-Control",
                "no-cache",
                "ETag",
                tag);
    }

    private static byte @Nullable [] read(String path) {
        try {
            WebJarFile library = LIBRARIES.get(path);
            return resource(library == null ? "site" + path : locate(library));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the resource name of a library's file, which contains the version of its WebJar. */
    private static String locate(WebJarFile file) throws IOException {
        byte[] description = resource("/META-INF/maven/org.webjars.npm/" + file.artifact + "/pom.properties");
        if (description == null) {
            throw new IOException("the WebJar " + file.artifact + " is not on the class path");
        }
        Properties pom = new Properties();
        pom.load(new ByteArrayInputStream(description));
        return "/META-INF/resources/webjars/" + file.artifact + "/" + pom.getProperty("version") + "/" + file.path;
    }

    private static byte @Nullable [] resource(String name) throws IOException {
        try (InputStream file = ConsoleSite.class.getResourceAsStream(name)) {
            return file == null ? null : file.readAllBytes();
        }
    }
}
