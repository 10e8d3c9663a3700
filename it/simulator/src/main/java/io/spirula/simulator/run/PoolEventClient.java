package io.spirula.simulator.run;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.EventPosition;
import io.spirula.librados.WriteOperation;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.check.PoolEventChecker;
import java.util.random.RandomGenerator;

/**
 * A simulated client that tests a pool's event feed, which has an event for each write. The client writes to objects of
 * its own and reads the feed at the same time. Sometimes it acknowledges events, so that the pool trims them.
 */
final class PoolEventClient extends SimClient {
    private static final int OBJECTS = 3;

    final PoolEventChecker history = new PoolEventChecker();

    private EventPosition position = EventPosition.START;
    private boolean writing;
    private boolean reading;
    private boolean atTheEnd;

    PoolEventClient(SimCluster cluster, RandomGenerator random) {
        super("events", cluster, random);
    }

    @Override
    void start() {
        connectPatiently();
        keepActing(() -> random.nextInt(300));
    }

    @Override
    void act() {
        if (io != null && !writing) {
            write();
        }
        if (io != null && !reading && random.nextInt(4) == 0) {
            read();
        }
    }

    @Override
    boolean isIdle() {
        return io != null && !writing && !reading;
    }

    private void write() {
        writing = true;
        Bytes object = Bytes.of("noted" + random.nextInt(OBJECTS));
        WriteOperation op = new WriteOperation().append(Bytes.of("x"));
        if (random.nextInt(5) == 0) {
            op.remove();
        }
        expect(host + ": write " + object, connected().async().operate(object, op), result -> {
            writing = false;
            history.written(object, result.version());
        });
    }

    private void read() {
        reading = true;
        int most = random.nextInt(1, 20);
        expect(host + ": read events", connected().async().events(position, most), page -> {
            reading = false;
            history.read(page);
            position = EventPosition.parse(page.next().toString());
            atTheEnd = page.events().isEmpty();
            if (stopped && !atTheEnd) {
                read();
            } else if (random.nextInt(4) == 0) {
                acknowledge();
            }
        });
    }

    private void acknowledge() {
        reading = true;
        expect(host + ": acknowledge events", connected().async().acknowledgeEvents(position), done -> reading = false);
    }

    /** Reads the remaining events of the pool's event feed. The client must be stopped and idle. */
    void readToTheEnd() {
        atTheEnd = false;
        read();
    }

    boolean isAtTheEnd() {
        return atTheEnd && !reading;
    }

    @Override
    public String toString() {
        return host + (writing ? " writes" : "") + (reading ? " reads" : "") + " at " + position;
    }
}
