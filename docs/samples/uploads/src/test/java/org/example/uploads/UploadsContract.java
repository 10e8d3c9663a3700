package org.example.uploads;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.spirula.librados.Rados;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;

/** The application must pass this test on every kind of cluster. */
abstract class UploadsContract {
    /** Returns the ceph.conf of a running cluster. */
    abstract Path conf() throws Exception;

    @Test
    void aFileIsUploadedDownloadedAndDeleted() throws Exception {
        Path conf = conf();
        try (Rados rados = Rados.builder().conf(conf).connect()) {
            rados.createPool("files");
        }
        byte[] content = new byte[(10 << 20) + 1];
        new Random(1).nextBytes(content);

        String[] args = {
            "--server.address=127.0.0.1", "--server.port=0", "--uploads.ceph-conf=" + conf, "--uploads.pool=files"
        };
        try (var app = SpringApplication.run(UploadsApplication.class, args);
                var http = HttpClient.newHttpClient()) {
            URI files =
                    URI.create("http://127.0.0.1:" + app.getEnvironment().getProperty("local.server.port") + "/files");
            var upload = expect(201, http, HttpRequest.newBuilder(files).POST(BodyPublishers.ofByteArray(content)));
            URI file = files.resolve(upload.headers().firstValue("Location").orElseThrow());

            var download = expect(200, http, HttpRequest.newBuilder(file));
            assertArrayEquals(content, download.body());
            assertEquals(
                    content.length,
                    download.headers().firstValueAsLong("Content-Length").orElseThrow());
            assertEquals(
                    "attachment",
                    download.headers().firstValue("Content-Disposition").orElseThrow());

            // The actuator answers 404 if no operation with these tags has been recorded.
            URI metric = files.resolve("/actuator/metrics/rados.operation?tag=rados.pool:files&tag=rados.result:OK");
            expect(200, http, HttpRequest.newBuilder(metric));

            expect(204, http, HttpRequest.newBuilder(file).DELETE());
            expect(404, http, HttpRequest.newBuilder(file));
        }
    }

    private static HttpResponse<byte[]> expect(int status, HttpClient http, HttpRequest.Builder request)
            throws Exception {
        var response = http.send(request.build(), BodyHandlers.ofByteArray());
        assertEquals(status, response.statusCode(), response::toString);
        return response;
    }
}
