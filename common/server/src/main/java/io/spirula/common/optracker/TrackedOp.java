package io.spirula.common.optracker;

import io.spirula.common.command.Json;
import java.util.List;

/** A request whose progress commands can show. Ceph: TrackedOp. */
public interface TrackedOp {
    OpTimeline timeline();

    /** Returns the request's current description. */
    About about();

    /** The description of a request, which is kept after the request. It does not contain the payload. */
    interface About {
        String description();

        /** Returns the address of the request's sender, by which commands filter requests. */
        String address();

        /** Returns the details of the request that commands show in addition to its times. */
        Json typeData(boolean finished, List<Object> events);
    }
}
