package io.spirula.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.spirula.common.config.ConfigException;
import io.spirula.host.disk.DiskSet;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The package's helper, which does as root the few things that a server may not. Its script describes the requests.
 *
 * @param socket null if the server is not the package's service
 */
record Helper(@Nullable Path socket) {
    /** The longest requests create a file system, or check one. */
    private static final Duration DEADLINE = Duration.ofMinutes(30);

    private static final int ANSWER_BYTES_MAX = 16 << 20;

    static Helper of(ServerOptions options) {
        return new Helper(options.helper());
    }

    boolean exists() {
        return socket != null;
    }

    /**
     * Sends a request, and returns the lines of the answer.
     *
     * @throws ConfigException if the helper refuses, fails or is missing
     */
    List<String> ask(String... words) {
        if (socket == null) {
            throw new ConfigException("that needs root, which only the package's service 'spirula' can ask for:"
                    + " give this server a directory that its user owns");
        }
        if (Stream.of(words).anyMatch(word -> word.contains("\n"))) {
            throw new ConfigException("an argument for the helper has a line break");
        }
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            FutureTask<String> exchange = new FutureTask<>(() -> {
                Channels.newOutputStream(channel).write((String.join("\n", words) + "\n").getBytes(UTF_8));
                channel.shutdownOutput();
                return new String(Channels.newInputStream(channel).readNBytes(ANSWER_BYTES_MAX), UTF_8);
            });
            Thread.ofVirtual().start(exchange);
            List<String> lines =
                    exchange.get(DEADLINE.toSeconds(), TimeUnit.SECONDS).lines().toList();
            if (lines.isEmpty() || !lines.getLast().equals("ok")) {
                throw new ConfigException(
                        lines.isEmpty()
                                ? "the helper has failed: see 'journalctl -u spirula-helper@*'"
                                : String.join("; ", lines));
            }
            return lines.subList(0, lines.size() - 1);
        } catch (IOException | ExecutionException | TimeoutException e) {
            throw new ConfigException("the helper at " + socket + " does not answer: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ConfigException("interrupted", e);
        }
    }

    /** Stops and disables the units of the separate daemons that a server with a home runs from now on. */
    void takeOver(DiskSet disks) {
        if (exists() && disks.isHome()) {
            ask("take-over", disks.membership().orElseThrow().host());
        }
    }
}
