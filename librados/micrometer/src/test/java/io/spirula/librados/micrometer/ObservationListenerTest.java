package io.spirula.librados.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.common.KeyValue;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import io.spirula.librados.OperationListener.Outcome;
import io.spirula.librados.OperationListener.Request;
import io.spirula.librados.RadosException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ObservationListenerTest {
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final ObservationRegistry registry = ObservationRegistry.create();
    private final ObservationListener listener = new ObservationListener(registry);
    private final List<Observation.Context> stopped = new ArrayList<>();

    ObservationListenerTest() {
        registry.observationConfig()
                .observationHandler(
                        DefaultMeterObservationHandler.builder(meters).build())
                .observationFilter(context -> {
                    stopped.add(context);
                    return context;
                });
    }

    private Consumer<Outcome> read(String object) {
        return listener.started(new Request("read", "data", Bytes.EMPTY, Bytes.of(object), 0));
    }

    @Test
    void timersAreByResultAndNotByObject() {
        read("a").accept(new Outcome(null, Duration.ZERO, 5, 1, 0));
        read("b").accept(new Outcome(null, Duration.ZERO, 7, 2, 1));
        read("c").accept(new Outcome(RadosException.of(Errno.ENOENT, "c"), Duration.ZERO, 0, 1, 2));

        assertThat(meters.get("rados.operation").timers())
                .map(timer -> timer.getId().getTag("rados.result") + " " + timer.count())
                .containsExactlyInAnyOrder("OK 2", "ENOENT 1");
    }

    @Test
    void anOperationBelongsToItsCallerAlsoIfItEndsLater() {
        Observation caller = Observation.start("request", registry);
        List<Consumer<Outcome>> ends = new ArrayList<>();
        caller.scoped(() -> {
            ends.add(read("a"));
        });
        ends.getFirst().accept(new Outcome(null, Duration.ZERO, 5, 1, 3));

        assertThat(stopped.getFirst().getParentObservation()).isSameAs(caller);
        assertThat(stopped.getFirst().getHighCardinalityKeyValues())
                .contains(KeyValue.of("rados.object", "a"), KeyValue.of("rados.osd", "3"));
    }
}
