package io.spirula.osd.peering;

import io.spirula.common.maps.OsdInfo;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.OsdXInfo;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.osd.layout.RedundancyScheme;
import java.util.ArrayList;
import java.util.List;

/**
 * The simulation's OSD map of a few OSDs and one PG. Each change returns the map of the next epoch.
 *
 * @param cutOff the OSD that runs although nobody hears it, or -1. All others that do not answer have crashed.
 */
record SimulatedMap(
        int epoch,
        List<Integer> order,
        List<Integer> upFroms,
        List<Integer> upThrus,
        List<Boolean> ups,
        List<Integer> temp,
        List<Integer> lost,
        int size,
        int minSize,
        int cutOff) {

    static SimulatedMap first(int osds, int size, int minSize) {
        List<Integer> order = new ArrayList<>();
        List<Integer> ones = new ArrayList<>();
        List<Integer> zeros = new ArrayList<>();
        List<Boolean> ups = new ArrayList<>();
        for (int i = 0; i < osds; i++) {
            order.add(i);
            ones.add(1);
            zeros.add(0);
            ups.add(true);
        }
        return new SimulatedMap(1, order, ones, ones, ups, List.of(), zeros, size, minSize, -1);
    }

    SimulatedMap withUp(int osd, boolean isUp) {
        return new SimulatedMap(
                epoch + 1,
                order,
                isUp ? set(upFroms, osd, epoch + 1) : upFroms,
                upThrus,
                set(ups, osd, isUp),
                temp,
                lost,
                size,
                minSize,
                cutOff);
    }

    SimulatedMap withUpThru(int osd, int thru) {
        List<Integer> thrus = set(upThrus, osd, Math.max(thru, upThrus.get(osd)));
        return new SimulatedMap(epoch + 1, order, upFroms, thrus, ups, temp, lost, size, minSize, cutOff);
    }

    SimulatedMap withTemp(List<Integer> acting) {
        return new SimulatedMap(
                epoch + 1, order, upFroms, upThrus, ups, List.copyOf(acting), lost, size, minSize, cutOff);
    }

    SimulatedMap withOrder(List<Integer> newOrder) {
        return new SimulatedMap(
                epoch + 1, List.copyOf(newOrder), upFroms, upThrus, ups, temp, lost, size, minSize, cutOff);
    }

    SimulatedMap withLost(int osd) {
        return new SimulatedMap(
                epoch + 1, order, upFroms, upThrus, ups, temp, set(lost, osd, epoch + 1), size, minSize, cutOff);
    }

    /** Returns the same map, in which an OSD does not count as dead when it is down. */
    SimulatedMap withCutOff(int osd) {
        return new SimulatedMap(epoch, order, upFroms, upThrus, ups, temp, lost, size, minSize, osd);
    }

    SimulatedMap withSizes(int newSize, int newMinSize) {
        return new SimulatedMap(epoch + 1, order, upFroms, upThrus, ups, temp, lost, newSize, newMinSize, cutOff);
    }

    private static <T> List<T> set(List<T> list, int index, T value) {
        List<T> copy = new ArrayList<>(list);
        copy.set(index, value);
        return List.copyOf(copy);
    }

    List<Integer> up() {
        return order.stream().limit(size).filter(this::isUp).toList();
    }

    List<Integer> acting() {
        List<Integer> alive = temp.stream().filter(this::isUp).toList();
        return alive.isEmpty() ? up() : alive;
    }

    int actingPrimary() {
        return acting().isEmpty() ? -1 : acting().getFirst();
    }

    boolean exists(int osd) {
        return osd >= 0 && osd < ups.size();
    }

    boolean isUp(int osd) {
        return exists(osd) && ups.get(osd);
    }

    PgOsdMapView view() {
        return view(RedundancyScheme.REPLICATED);
    }

    /** Returns this map as peering gets it. */
    PgOsdMapView view(RedundancyScheme redundancy) {
        List<OsdMapEntry> rows = new ArrayList<>();
        for (int osd = 0; osd < ups.size(); osd++) {
            boolean isDead = !isUp(osd) && osd != cutOff;
            rows.add(OsdMapEntry.NONE
                    .withState(OsdState.EXISTS | (isUp(osd) ? OsdState.UP : 0))
                    .withInfo(new OsdInfo(0, 0, upFroms.get(osd), upThrus.get(osd), 0, lost.get(osd)))
                    .withXInfo(OsdXInfo.NONE.withDeadEpoch(isDead ? epoch : 0)));
        }
        PgPool pool = PgPool.builder()
                .size(size)
                .minSize(minSize)
                .pgNum(1)
                .pgNumPending(1)
                .build();
        UpActing members = new UpActing(up(), up().isEmpty() ? -1 : up().getFirst(), acting(), actingPrimary());
        OsdMap map = OsdMap.builder().epoch(epoch).osds(rows).build();
        return new PgOsdMapView(map, SimulatedOsd.PG.pg(), pool, members, redundancy);
    }
}
