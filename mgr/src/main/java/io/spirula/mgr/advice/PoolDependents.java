package io.spirula.mgr.advice;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.pool.PgPool;
import java.util.ArrayList;
import java.util.List;

/** Says what the deletion of a pool would break. */
public final class PoolDependents {
    private PoolDependents() {}

    /** Returns a sentence for each service that uses a pool. */
    public static List<String> of(OsdMap map, FsMap fileSystems, long id) {
        PgPool pool = map.pool(id);
        String name = String.valueOf(map.poolName(id));
        List<String> effects = new ArrayList<>();
        fileSystems.fileSystems().values().stream()
                .filter(fs -> fs.usesPool(id))
                .forEach(fs -> effects.add("The pool has the " + (fs.metadataPool() == id ? "directories" : "file data")
                        + " of the file system " + fs.name() + ". The monitors refuse to delete it while that is so."));
        if (pool != null && pool.applications().containsKey("rgw")) {
            effects.add(ofGateway(name));
        }
        if (pool != null && pool.applications().containsKey("rbd")) {
            effects.add(
                    "All images in the pool are lost. So is the data of each image in another pool that has this one"
                            + " as its data pool, or is a clone of an image in it.");
        }
        return effects;
    }

    private static String ofGateway(String pool) {
        return switch (pool) {
            case "default.rgw.buckets.index" ->
                "The pool has the index of every S3 bucket. No bucket could be listed or read any more, and the newest"
                        + " small objects would be lost.";
            case "default.rgw.meta" ->
                "The pool has the S3 users, their keys and the list of buckets. All S3 requests would fail, those of"
                        + " this console, too.";
            case "default.rgw.control", "default.rgw.log", ".rgw.root" ->
                "The S3 gateways keep their own state in the pool. They need it to serve all buckets, or to recover"
                        + " their users and buckets after a loss.";
            default ->
                "The S3 gateways store objects in the pool. The buckets would go on listing these objects, but"
                        + " nobody could read them.";
        };
    }
}
