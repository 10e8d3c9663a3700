package io.spirula.simulator;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The objects whose faults have exceeded the fault model. Neither their contents nor the statistics of their PGs are
 * checked any more. All other checks go on.
 */
public final class ExcusedObjects {
    private final Set<ObjectId> objects = new TreeSet<>();

    public void add(ObjectId object) {
        objects.add(object);
    }

    public boolean isEmpty() {
        return objects.isEmpty();
    }

    public boolean contains(Bytes name) {
        return objects.stream().anyMatch(object -> object.name().equals(name));
    }

    /** Returns the PGs that have these objects now. */
    public List<PgId> pgs(OsdMap map) {
        return objects.stream()
                .flatMap(object -> Stream.ofNullable(map.pool(object.pool()))
                        .map(pool -> new PgId(object.pool(), pool.pgOf(object.hash()))))
                .toList();
    }
}
