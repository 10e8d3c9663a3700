package io.spirula.mgr.orch;

import io.spirula.mgr.plan.ClusterCommand;
import java.util.List;

/**
 * An operator's order that has passed its checks.
 *
 * @param changes the changes of records and maps, which the monitors commit together
 * @param answer the text for the operator
 * @param drained the OSDs whose data the others must be able to take; otherwise the order is refused
 */
record Order(List<ClusterCommand> changes, String answer, List<Integer> drained) {
    static Order of(String answer, ClusterCommand... changes) {
        return new Order(List.of(changes), answer, List.of());
    }

    static Order of(String answer, List<ClusterCommand> changes) {
        return new Order(changes, answer, List.of());
    }
}
