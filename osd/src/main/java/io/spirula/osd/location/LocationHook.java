package io.spirula.osd.location;

import io.spirula.osd.OsdException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Runs the program that {@code crush_location_hook} names. */
public interface LocationHook {
    /** The hook of an OSD that cannot run programs. */
    LocationHook NONE = (command, timeout) ->
            CompletableFuture.failedFuture(new OsdException("crush_location_hook is not available here"));

    /**
     * Runs a program and completes with its output, or with an OsdException that states the reason in one line. Any
     * thread may complete the stage.
     */
    CompletionStage<String> run(List<String> command, Duration timeout);
}
