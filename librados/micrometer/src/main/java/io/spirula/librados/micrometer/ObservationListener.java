package io.spirula.librados.micrometer;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.spirula.common.types.Errno;
import io.spirula.librados.OperationListener;
import io.spirula.librados.RadosException;
import java.util.function.Consumer;

/**
 * Turns each operation into an observation named {@code rados.operation}, whose parent is the current observation of
 * the calling thread. The keys of low cardinality are {@code rados.op}, {@code rados.pool} and {@code rados.result}.
 *
 * <pre>{@code
 * Rados.builder().listener(new ObservationListener(registry)).connect();
 * }</pre>
 */
public final class ObservationListener implements OperationListener {
    private static final String RESULT = "rados.result";

    private final ObservationRegistry registry;

    /**
     * Creates a listener.
     *
     * @param registry the application's registry. Its handlers stop observations on the client's reactor, and must not
     *     block.
     */
    public ObservationListener(ObservationRegistry registry) {
        this.registry = registry;
    }

    @Override
    public Consumer<Outcome> started(Request request) {
        Observation observation = Observation.createNotStarted("rados.operation", registry)
                .contextualName("rados " + request.name())
                .lowCardinalityKeyValue("rados.op", request.name())
                .lowCardinalityKeyValue("rados.pool", request.pool())
                .lowCardinalityKeyValue(RESULT, "UNKNOWN")
                .highCardinalityKeyValue("rados.namespace", request.namespace().toString())
                .highCardinalityKeyValue("rados.object", request.object().toString())
                .highCardinalityKeyValue("rados.bytes.sent", Long.toString(request.sentBytes()))
                .start();
        return outcome -> stop(observation, outcome);
    }

    private static void stop(Observation observation, Outcome outcome) {
        RadosException error = outcome.error();
        if (error != null) {
            observation.error(error);
        }
        observation
                .lowCardinalityKeyValue(RESULT, error == null ? "OK" : Errno.nameOf(error.errno()))
                .highCardinalityKeyValue("rados.osd", Integer.toString(outcome.osd()))
                .highCardinalityKeyValue("rados.attempts", Integer.toString(outcome.attempts()))
                .highCardinalityKeyValue("rados.bytes.received", Long.toString(outcome.receivedBytes()))
                .stop();
    }
}
