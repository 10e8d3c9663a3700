package io.spirula.rgw.s3.object;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.store.StorageClassPlacement;
import java.util.Set;

/** The storage classes that uploads may name: Amazon's, and those that an administrator has defined. */
public final class StorageClasses {
    public static final String STANDARD = "STANDARD";

    private static final Set<String> KNOWN = Set.of(
            STANDARD,
            "REDUCED_REDUNDANCY",
            "STANDARD_IA",
            "ONEZONE_IA",
            "INTELLIGENT_TIERING",
            "GLACIER",
            "GLACIER_IR",
            "DEEP_ARCHIVE");

    private StorageClasses() {}

    /** Returns the storage class of an upload. Fails with InvalidStorageClass if there is none of this name. */
    public static String of(RequestContext call) {
        String name = call.headers().get("x-amz-storage-class", STANDARD);
        return name.isEmpty() ? STANDARD : check(call, name);
    }

    /** Returns {@code name}. Fails with InvalidStorageClass if there is no class of this name. */
    public static String check(RequestContext call, String name) {
        if (!exists(call.placement(), name)) {
            throw S3Error.INVALID_STORAGE_CLASS.exception();
        }
        return name;
    }

    /** Returns whether clients take the objects of a class for offline until they are restored. */
    public static boolean isArchive(String name) {
        return name.equals("GLACIER") || name.equals("DEEP_ARCHIVE");
    }

    public static boolean exists(StorageClassPlacement placement, String name) {
        return KNOWN.contains(name) || placement.pools().containsKey(name);
    }
}
