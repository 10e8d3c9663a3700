package io.spirula.it.fuzz;

import io.spirula.common.admin.http.BlockingHttpPort;
import io.spirula.common.admin.http.PrometheusScrapeHandler;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.metrics.text.PrometheusTextWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.List;
import java.util.stream.Stream;

/** The fuzz target for the HTTP server of the metrics and the dashboard. It must answer or close the connection. */
final class HttpServerTarget {
    private HttpServerTarget() {}

    static FuzzTarget create() {
        List<Bytes> seeds = Stream.of(
                        "GET /metrics?a=%20 HTTP/1.1\r\nHost: a\r\nAccept-Encoding: gzip\r\nContent-Length: 1\r\n\r\na",
                        "GET / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\n\r\n",
                        "HEAD /metrics HTTP/1.0\r\n\r\n")
                .map(Bytes::of)
                .toList();
        try {
            BlockingHttpPort server = BlockingHttpPort.listen(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    null,
                    request -> PrometheusScrapeHandler.answer(request, PrometheusTextWriter::new));
            return new FuzzTarget(List.of(), seeds, input -> send(server.address(), input), server::close);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean send(InetSocketAddress server, Bytes input) {
        try (Socket socket = new Socket(server.getAddress(), server.getPort())) {
            socket.setSoTimeout(60_000);
            try {
                socket.getOutputStream().write(input.toArray());
                socket.shutdownOutput();
                return Bytes.wrap(socket.getInputStream().readAllBytes()).startsWith(Bytes.of("HTTP/1.1 200"));
            } catch (SocketException reset) {
                return false;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
