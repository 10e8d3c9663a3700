package io.spirula.rgw.rotation;

import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.rgw.keyring.KeyPurpose;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.ObjectStorage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A gateway's periodic work on the key ring: it follows changes, and completes the upgrade from release 0.1. */
public final class KeyRingUpkeep {
    public static final Duration PERIOD = Duration.ofSeconds(5);

    /** The time between two searches for a master key, which a restore can bring back. */
    private static final Duration SEARCH_PERIOD = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(KeyRingUpkeep.class);

    private final GatewayMetadata metadata;
    private final ObjectStorage storage;
    private final Clock clock;
    private final Reactor reactor;
    private final Supplier<CompletableFuture<List<KeyZone>>> zonesIfMaster;
    private long nextSearchNanos;
    private boolean hasEncryptedRecords;

    /**
     * Creates the upkeep for the main reactor.
     *
     * @param zonesIfMaster returns all zones, or none if another zone is the master
     */
    public KeyRingUpkeep(
            GatewayMetadata metadata,
            ObjectStorage storage,
            Clock clock,
            Reactor reactor,
            Supplier<CompletableFuture<List<KeyZone>>> zonesIfMaster) {
        this.metadata = metadata;
        this.storage = storage;
        this.clock = clock;
        this.reactor = reactor;
        this.zonesIfMaster = zonesIfMaster;
        nextSearchNanos = reactor.clock().nanoTime();
    }

    /** Does one round. Neither a damaged record nor a zone that is away holds up the other task. */
    public CompletableFuture<Void> run() {
        return metadata.keyRing()
                .store()
                .read()
                .thenCompose(x -> CompletableFuture.allOf(encryptRecords(), replaceMasterKey()));
    }

    /** Creates the first keys, or replaces the master key by the ring if all zones are ready for it. */
    public CompletableFuture<Void> replaceMasterKey() {
        if (reactor.clock().nanoTime() - nextSearchNanos < 0) {
            return CompletableFuture.allOf();
        }
        return zonesIfMaster
                .get()
                .thenCompose(zones -> zones.isEmpty()
                        ? CompletableFuture.completedFuture(List.<String>of())
                        : new KeyRotation(metadata.keyRing(), zones, reactor, LOG::info).replaceMasterKey())
                .thenAccept(waiting -> nextSearchNanos =
                        reactor.clock().nanoTime() + (waiting.isEmpty() ? SEARCH_PERIOD.toNanos() : 0));
    }

    private CompletableFuture<Void> encryptRecords() {
        return hasEncryptedRecords
                ? CompletableFuture.allOf()
                : new KeyRotation(
                                metadata.keyRing(),
                                List.of(new KeyZone.Local("of this gateway", metadata, storage, clock)),
                                reactor,
                                LOG::debug)
                        .scanAll(KeyPurpose.SECRETS, KeyUseScan.Mode.REWRAP, List.of())
                        .thenRun(() -> hasEncryptedRecords = true);
    }
}
