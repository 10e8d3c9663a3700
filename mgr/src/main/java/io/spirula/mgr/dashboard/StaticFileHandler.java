package io.spirula.mgr.dashboard;

import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.admin.http.HttpServerResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Serves the dashboard's static files (HTML, CSS, JavaScript) from the resources of this package. */
final class StaticFileHandler {
    private static final Pattern NAME = Pattern.compile("/[a-z-]+\\.(html|css|js|svg)");
    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "svg", "image/svg+xml");

    /**
     * The Content-Security-Policy: pages load only this server's files, and other sites cannot embed them in a frame.
     */
    private static final String POLICY =
            "default-src 'self'; frame-ancestors 'none'; base-uri 'none'; form-action 'self'";

    private StaticFileHandler() {}

    static HttpServerResponse answer(HttpServerRequest request) {
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            return new ApiError(405, "method_not_allowed", "files can only be read")
                    .response()
                    .with("Allow", "GET, HEAD");
        }
        String path = request.path().equals("/") ? "/index.html" : request.path();
        if (!NAME.matcher(path).matches()) {
            return ApiError.notFound("there is no " + path).response();
        }
        try (InputStream file = StaticFileHandler.class.getResourceAsStream("site" + path)) {
            if (file == null) {
                return ApiError.notFound("there is no " + path).response();
            }
            Map<String, String> headers = new TreeMap<>();
            headers.put("Content-Type", TYPES.getOrDefault(path.substring(path.lastIndexOf('.') + 1), "text/plain"));
            headers.put("Content-Security-Policy", POLICY);
            headers.put("X-Content-Type-Options", "nosniff");
            headers.put("Referrer-Policy", "no-referrer");
            headers.put("Cache-Control", "no-cache");
            return new HttpServerResponse(200, headers, file.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
