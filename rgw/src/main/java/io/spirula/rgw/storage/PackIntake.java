package io.spirula.rgw.storage;

import io.spirula.rgw.pack.PackEntry;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The receiver of a gateway's new small versions. Any reactor may call it, except for {@link #awaitRoom}. */
public interface PackIntake {
    /** The intake of a process without a packer. The gateways find the marks of its versions. */
    PackIntake NONE = new PackIntake() {
        @Override
        public void add(String bucketId, Unpacked version) {}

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

    /**
     * A version that has its body in the index.
     *
     * @param weight its {@link PackEntry#weight}
     */
    record Unpacked(VersionName name, String storageClass, int weight) {
        private static final int FIXED_BYTES = 200;

        public static Unpacked of(VersionName name, ObjectVersion version) {
            int texts = Stream.of(version.headers(), version.attributes())
                    .flatMap(map -> map.entrySet().stream())
                    .mapToInt(entry -> 2 * Integer.BYTES
                            + entry.getKey().length()
                            + entry.getValue().length())
                    .sum();
            return new Unpacked(
                    name,
                    version.storageClass(),
                    PackEntry.weight(name.key(), FIXED_BYTES + version.acl().size() + texts, (int) version.size()));
        }
    }

    void add(String bucketId, Unpacked version);

    /** Reports that a small version has been replaced or deleted before it was packed. */
    void removed(String bucketId, String storageClass);

    /** Returns whether the backlog for the pool of a storage class is below its limit. */
    boolean hasRoom(String storageClass);

    /** Waits on the main reactor until there is room. Returns false if there is none after some seconds. */
    CompletableFuture<Boolean> awaitRoom(String storageClass);
}
