package io.spirula.rgw.lifecycle;

import io.spirula.rgw.message.S3Error;
import org.jspecify.annotations.Nullable;

/** The setting that keeps objects of less than 128 KiB from transitions, unless a rule selects objects by size. */
public enum TransitionMinimumSize {
    /** Objects of any size are transitioned, as in Ceph. */
    NONE,
    /** Objects below 128 KiB are never transitioned. */
    ALL_CLASSES,
    /** Objects below 128 KiB are transitioned only to GLACIER and DEEP_ARCHIVE. */
    BY_CLASS;

    /**
     * The name of the S3 header with the minimum object size for transitions. The bucket stores the header's value
     * under the same name.
     */
    public static final String HEADER = "x-amz-transition-default-minimum-object-size";

    private static final long BYTES = 128 << 10;

    /** Reads the header's value. Fails with InvalidRequest. */
    public static TransitionMinimumSize of(@Nullable String value) {
        return switch (value) {
            case null -> NONE;
            case "all_storage_classes_128K" -> ALL_CLASSES;
            case "varies_by_storage_class" -> BY_CLASS;
            default -> throw S3Error.INVALID_REQUEST.exception("The value of " + HEADER + " is not known.");
        };
    }

    /** Returns whether an object may move to a storage class. */
    boolean allows(long sizeBytes, String storageClass) {
        return sizeBytes >= BYTES
                || this == NONE
                || this == BY_CLASS && (storageClass.equals("GLACIER") || storageClass.equals("DEEP_ARCHIVE"));
    }
}
