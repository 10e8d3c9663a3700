package io.spirula.rgw.pack;

import java.util.concurrent.CompletableFuture;

/** The receiver of a gateway's new small versions. Any reactor may call it, except for {@link #awaitRoom}. */
public interface PackIntake {
    /** The intake of a process without a packer. The gateways find the notes of its versions. */
    PackIntake NONE = new PackIntake() {
        @Override
        public void add(String bucketId, PackNote.Unpacked version) {}

        @Override
        public void removed(String bucketId, String storageClass) {}

        @Override
        public boolean hasRoom(String storageClass) {
            return true;
        }

        @Override
        public CompletableFuture<Boolean> awaitRoom(String storageClass) {
            return CompletableFuture.completedFuture(true);
        }
    };

    void add(String bucketId, PackNote.Unpacked version);

    /** Reports that a small version has been replaced or deleted before it was packed. */
    void removed(String bucketId, String storageClass);

    /** Returns whether the backlog for the pool of a storage class is below its limit. */
    boolean hasRoom(String storageClass);

    /** Waits on the main reactor until there is room. Returns false if there is none after some seconds. */
    CompletableFuture<Boolean> awaitRoom(String storageClass);
}
