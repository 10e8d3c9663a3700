package io.spirula.osd.store.rocks;

import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.extent.ExtentStore;
import io.spirula.osd.store.extent.StoreOptions;
import io.spirula.osd.store.simulated.SimulatedDevices;
import io.spirula.osd.store.simulated.SimulatedWorkers;
import java.time.Duration;
import java.util.Random;

/** Runs the contract test on the real store with simulated devices and threads. */
class SimulatedStoreTest extends ObjectStoreContract {
    private static final StoreOptions OPTIONS = new StoreOptions(1 << 20, 0, 1 << 20, 3, Long.MAX_VALUE);

    private final SimulatedDevices devices = new SimulatedDevices(new Random(1), 1 << 30, false, OPTIONS, () -> false);
    private SimulatedWorkers workers = new SimulatedWorkers(reactor, () -> Duration.ZERO);

    @Override
    ObjectStore open() {
        workers = new SimulatedWorkers(reactor, () -> Duration.ZERO);
        return ExtentStore.open(devices, workers, OPTIONS, reactor, e -> {
            throw e;
        });
    }

    @Override
    void crash(ObjectStore crashed) {
        devices.powerFailure(workers);
        reactor.dropTasks();
    }
}
