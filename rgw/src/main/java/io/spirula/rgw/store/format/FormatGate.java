package io.spirula.rgw.store.format;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.stream.FutureFailures;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.RadosException;
import io.spirula.librados.ReadOperation;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreFormat;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The format of a store, as far as one driver knows it. The store records each format that it has reached as an omap
 * key of the object that all gateways watch, and as the marks of {@link ShardFence}. Either record replaces the other
 * one.
 */
public final class FormatGate {
    /** The reply to a notification. Gateways of release 0.1 send an empty one. */
    public static final Bytes REPLY = Bytes.of(StoreFormat.newest().release());

    private static final String PREFIX = "format/";
    private static final int MAX_FORMATS = 100;

    /** The time to wait for the gateways' replies. The watch of a gateway that has died ends sooner. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(15);

    private final AsyncIoCtx io;
    private final Bytes object;
    private final Set<StoreFormat> recorded = EnumSet.noneOf(StoreFormat.class);
    private volatile StoreFormat format = StoreFormat.V0_1;

    /** Creates a gate that assumes the oldest format. {@code object} is the one that all gateways watch. */
    public FormatGate(AsyncIoCtx io, Bytes object) {
        this.io = io;
        this.object = object;
    }

    /** Returns the newest format that the store is known to have. Any thread may call this. */
    public StoreFormat format() {
        return format;
    }

    /** Permits this driver to write a format from now on. */
    public void raise(StoreFormat reached) {
        if (!format.includes(reached)) {
            format = reached;
        }
    }

    /** Reads the record, and returns whether it exists. Fails with a {@link StoreException} for an unknown format. */
    public CompletableFuture<Boolean> load() {
        ReadOperation read = new ReadOperation();
        var keys = read.omap(Bytes.EMPTY, Bytes.of(PREFIX), MAX_FORMATS);
        return io.operate(object, read)
                .thenAccept(
                        result -> result.get(keys).entries().values().forEach(name -> recorded.add(parse(name.utf8()))))
                .exceptionallyCompose(FutureFailures.on(RadosException.NotFound.class, CompletableFuture::allOf))
                .thenApply(x -> {
                    recorded.forEach(this::raise);
                    return !recorded.isEmpty();
                });
    }

    private static StoreFormat parse(String release) {
        return Stream.of(StoreFormat.values())
                .filter(known -> known.release().equals(release))
                .findFirst()
                .orElseThrow(() -> new StoreException("the S3 gateway's store has the format "
                        + LogRateLimiter.printable(release) + ", but this release knows only the formats up to "
                        + StoreFormat.newest().release() + ": install a newer release"));
    }

    /** Returns whether the record is known to have the present format. */
    public boolean isRecorded() {
        return recorded.contains(format);
    }

    /** Adds a format to the record. Nothing is ever removed, so a slow gateway cannot lower the format. */
    public CompletableFuture<Void> record(StoreFormat reached) {
        return io.setOmap(object, Map.of(Bytes.of(PREFIX + reached.release()), Bytes.of(reached.release())))
                .thenRun(() -> recorded.add(reached));
    }

    /** Fails with a {@link StoreException} that names the running gateways of release 0.1, if there are any. */
    public CompletableFuture<Void> requireNoOldGateway() {
        return io.notify(object, Bytes.EMPTY, REPLY_TIMEOUT).thenCompose(answers -> {
            Map<Long, String> old = new TreeMap<>();
            answers.replies().stream()
                    .filter(reply -> reply.payload().isEmpty())
                    .forEach(reply -> old.put(
                            reply.watcher().client(),
                            "client." + reply.watcher().client()));
            return old.isEmpty()
                    ? CompletableFuture.allOf()
                    : io.listWatchers(object).thenAccept(watchers -> {
                        watchers.forEach(
                                each -> old.replace(each.client().number(), each.client() + " at " + each.addr()));
                        throw new StoreException(
                                "gateways of release 0.1 are running, so the upgrade was not finalized:"
                                        + " upgrade or stop " + String.join(", ", old.values()));
                    });
        });
    }
}
