package io.spirula.common.optracker;

import io.spirula.common.command.Json;
import java.util.List;

/** A request that the op tracker lists, for example in {@code dump_ops_in_flight}. Ceph: TrackedOp. */
public interface TrackedOp {
    OpTimeline timeline();

    /** Returns the request's current description. */
    OpDescription about();

    /**
     * The description of a request, which the op history keeps after the request has finished. It does not contain the
     * payload.
     */
    interface OpDescription {
        String description();

        /** Returns the address of the request's sender, by which commands filter requests. */
        String address();

        /** Returns the {@code type_data} section of the request's entry in op tracker dumps. */
        Json typeData(boolean finished, List<Object> events);
    }
}
