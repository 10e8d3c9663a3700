package io.spirula.rgw.imports.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.aws.AwsCredentials;
import io.spirula.common.aws.AwsRequestSigner;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.store.MemoryStore;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests two imports that share only their store. Each look at the clock takes 25 seconds. */
@Timeout(60)
class ImportLockTest implements Clock {
    private final NettyReactor reactor = NettyReactor.start("gateway");
    private final GatewayStorageLayer gateway = GatewayStorageLayer.open(
                    new MemoryStore(), this, new Random(1), Duration.ZERO, EncryptionSettings.DEFAULT)
            .join();
    private final Bucket bucket = Objects.requireNonNull(gateway.buckets()
            .create(new Bucket("", "bkt", "", "anna", Instant.EPOCH, Versioning.OFF, false, Bytes.EMPTY, Map.of()))
            .join());
    private final ImportContext context = new ImportContext(
            new SourceServer(
                    URI.create("http://unused"),
                    new AwsRequestSigner(new AwsCredentials("A", "S"), "", "s3"),
                    Duration.ZERO,
                    true),
            gateway.metadata(),
            gateway.storage(),
            gateway.keys(),
            gateway.ids(),
            () -> {
                throw new AssertionError("a lock imports no configuration");
            },
            reactor,
            Runnable::run,
            new S3Import.Options(new User("anna", "Anna"), "", 1, S3Import.TagCheck.LISTING, false, false));
    private final ImportReport report = newReport();
    private final ImportLock first = new ImportLock(context, report);
    private final ImportLock second = new ImportLock(context, newReport());
    private long nanos;
    private boolean firstRenews;

    private static ImportReport newReport() {
        return new ImportReport("bkt", new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8));
    }

    @Override
    public Instant now() {
        return Instant.EPOCH;
    }

    @Override
    public long nanoTime() {
        if (firstRenews) {
            assertThat(first.renew()).isTrue();
        }
        nanos += TimeUnit.SECONDS.toNanos(25);
        return nanos;
    }

    @AfterEach
    void close() {
        first.close();
        second.close();
        reactor.close();
    }

    @Test
    void aLockThatIsRenewedIsNotTakenOver() {
        first.acquire(bucket);
        firstRenews = true;
        assertThatThrownBy(() -> second.acquire(bucket)).hasMessage("another import of the bucket is running");
    }

    @Test
    void aStalledImportLosesItsLockAndStops() {
        synchronized (first) { // This keeps its timer from renewing the lock.
            first.acquire(bucket);
            second.acquire(bucket);
        }
        assertThat(first.renew()).isFalse();
        assertThatThrownBy(report::requireRunning).hasMessageContaining("taken over");
        first.close();
        assertThat(second.renew()).isTrue();
    }
}
