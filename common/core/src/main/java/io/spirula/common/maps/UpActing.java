package io.spirula.common.maps;

import io.spirula.crush.CrushMapper;
import java.util.List;

/**
 * The mapping of a placement group to OSDs.
 *
 * @param up the OSDs that the maps assign to the placement group, with {@link #NONE} for a missing shard of an
 *     erasure-coded one
 * @param upPrimary the primary of the up set, or -1 if there is none
 * @param acting the OSDs that currently serve the placement group
 * @param actingPrimary the OSD that handles the clients' requests, or -1 if there is none
 */
public record UpActing(List<Integer> up, int upPrimary, List<Integer> acting, int actingPrimary) {
    /** Stands for a missing shard in a list of OSDs. Ceph: CRUSH_ITEM_NONE. */
    public static final int NONE = CrushMapper.NONE;

    public static final UpActing NOWHERE = new UpActing(List.of(), -1, List.of(), -1);
}
