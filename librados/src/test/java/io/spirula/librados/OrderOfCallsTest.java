package io.spirula.librados;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.types.EntityName;
import io.spirula.librados.fake.FakeMessenger;
import io.spirula.librados.fake.FakeReactor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that the operations of one thread start in the order of its calls when the client's limits are reached. The
 * test's thread is the caller and also runs the reactor. It is interrupted, so no call blocks it.
 */
class OrderOfCallsTest {
    private static final int LIMIT = 2;

    /** A reactor that the test runs, and that does not count the test's thread as its own outside its tasks. */
    private static final class SharedThreadReactor implements Reactor {
        private final FakeReactor tasks = new FakeReactor();
        private boolean running;
        /** Called when a task of this reactor is about to queue another one. */
        Runnable beforeTaskQueuesAnother = () -> {};

        void settle() {
            running = true;
            tasks.settle();
            running = false;
        }

        @Override
        public void execute(Runnable task) {
            if (running) {
                running = false;
                beforeTaskQueuesAnother.run();
                running = true;
            }
            tasks.execute(task);
        }

        @Override
        public Timer schedule(Duration delay, Runnable task) {
            return tasks.schedule(delay, task);
        }

        @Override
        public Clock clock() {
            return tasks.clock();
        }

        @Override
        public boolean isCurrent() {
            return running;
        }
    }

    private final SharedThreadReactor reactor = new SharedThreadReactor();
    private final RadosClient client = new RadosClient(
            Config.of(EntityName.client("admin"), CephConf.EMPTY)
                    .with(Map.of(
                            "mon_host", "v2:10.0.0.1:3300",
                            "auth_client_required", "none",
                            "objecter_inflight_ops", String.valueOf(LIMIT))),
            new RadosEnvironment(
                    reactor,
                    new SplittableRandom(1),
                    (self, options, auth, server) -> new FakeMessenger(new FakeReactor())),
            null,
            List.of());
    private final List<Integer> started = new ArrayList<>();
    private int calls;

    private void call() {
        int number = calls++;
        client.admit(0, Duration.ofSeconds(10), "call " + number, () -> started.add(number), refusal -> {
            throw refusal;
        });
    }

    @BeforeEach
    void reachTheLimit() {
        Thread.currentThread().interrupt();
        for (int i = 0; i < LIMIT; i++) {
            call();
        }
    }

    @AfterEach
    void clearTheInterrupt() {
        assertThat(Thread.interrupted()).isTrue();
    }

    private void endTheFirstCalls() {
        for (int i = 0; i < LIMIT; i++) {
            client.throttle.release(0);
        }
    }

    @Test
    void aCallDoesNotOvertakeOneThatIsStillOnItsWayToTheReactor() {
        call();
        endTheFirstCalls();
        call();
        reactor.settle();
        assertThat(started).containsExactly(0, 1, 2, 3);
    }

    @Test
    void aCallDoesNotOvertakeOneThatIsAdmittedAtThisMoment() {
        call();
        endTheFirstCalls();
        reactor.beforeTaskQueuesAnother = () -> {
            reactor.beforeTaskQueuesAnother = () -> {};
            call();
        };
        reactor.settle();
        assertThat(started).containsExactly(0, 1, 2, 3);
    }
}
