package io.spirula.rgw.storage;

import io.spirula.common.stream.ReactorLink;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Holds new small versions back while too many wait for a pack. The packer runs on the gateway's main reactor. */
public final class PackAdmission {
    private final PackAdmission main;
    private final ReactorLink toMain;
    private volatile PackIntake intake = PackIntake.NONE;

    /** @param main the instance on the main reactor; null for that one itself */
    PackAdmission(@Nullable PackAdmission main, ReactorLink toMain) {
        this.main = main == null ? this : main;
        this.toMain = toMain;
    }

    /** Registers the receiver of the new small versions of all reactors. */
    public void packThrough(PackIntake receiver) {
        main.intake = receiver;
    }

    public PackIntake intake() {
        return main.intake;
    }

    /** Waits until the index may take another small version of a storage class. Returns false after some seconds. */
    public CompletableFuture<Boolean> awaitRoom(String storageClass) {
        return intake().hasRoom(storageClass)
                ? CompletableFuture.completedFuture(true)
                : toMain.call(() -> intake().awaitRoom(storageClass));
    }
}
