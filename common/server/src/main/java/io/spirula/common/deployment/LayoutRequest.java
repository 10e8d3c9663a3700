package io.spirula.common.deployment;

import io.spirula.common.maps.OsdMap;
import java.util.List;
import java.util.Optional;

/**
 * The manager's order to the gateways to move the S3 data to another pool. It is {@linkplain S3Pools#published
 * published} in the OSD map, and so is the gateways' answer.
 *
 * @param number rises with each order
 */
public record LayoutRequest(long number, String pool) {
    /** The key of the request. */
    public static final String KEY = "layout_request";

    /** The key of the number of the last request after which all retired pools were closed and listed empty. */
    public static final String DONE_KEY = "layout_done";

    /** The key that exists while old data must not move. */
    public static final String PAUSED_KEY = "layout_paused";

    /** The key in the application metadata of a pool to be emptied, with the number of the first such request. */
    public static final String RETIRED_KEY = "retired";

    /** Returns the last request, which may be done. */
    public static Optional<LayoutRequest> last(OsdMap map) {
        return Optional.ofNullable(S3Pools.published(map).get(KEY))
                .filter(text -> text.matches("[0-9]{1,18}:.+"))
                .map(text -> text.split(":", 2))
                .map(words -> new LayoutRequest(Long.parseLong(words[0]), words[1]));
    }

    /** Returns the request on which the gateways have to work. */
    public static Optional<LayoutRequest> pending(OsdMap map) {
        return last(map)
                .filter(request -> !Long.toString(request.number)
                        .equals(S3Pools.published(map).get(DONE_KEY)));
    }

    public static boolean isPaused(OsdMap map) {
        return S3Pools.published(map).containsKey(PAUSED_KEY);
    }

    /** Returns the names of the pools that the manager deletes once a request is done. */
    public static List<String> retiredBy(OsdMap map, LayoutRequest request) {
        return map.pools().entrySet().stream()
                .filter(pool -> Optional.ofNullable(
                                pool.getValue().applications().get("rgw"))
                        .map(keys -> keys.get(RETIRED_KEY))
                        .filter(since -> since.matches("[0-9]{1,18}") && Long.parseLong(since) <= request.number)
                        .isPresent())
                .map(pool -> String.valueOf(map.poolName(pool.getKey())))
                .filter(name -> !name.equals(request.pool))
                .toList();
    }

    /** Returns whether the gateways have closed a retired pool, and have found it empty. */
    public static boolean hasEmptied(OsdMap map, String pool) {
        return pending(map).isEmpty()
                && last(map).filter(done -> retiredBy(map, done).contains(pool)).isPresent();
    }

    @Override
    public String toString() {
        return number + ":" + pool;
    }
}
