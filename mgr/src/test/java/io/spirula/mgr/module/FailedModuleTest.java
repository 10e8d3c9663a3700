package io.spirula.mgr.module;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.common.types.Errno;
import io.spirula.mgr.daemon.ModuleClientFactories;
import io.spirula.mgr.daemon.TestManager;
import io.spirula.mgr.rbd.RbdBackend;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests how a module of the manager is stopped after an exception, and started again. */
class FailedModuleTest {
    private int connections;
    private boolean isBroken = true;
    private boolean lacksClass;
    private final TestManager mon = new TestManager(new ModuleClientFactories((_, _, _) -> connect(), null));

    private RbdBackend connect() {
        connections++;
        if (lacksClass) {
            throw new NoClassDefFoundError("planted");
        }
        if (isBroken) {
            throw new IllegalStateException("planted");
        }
        return (RbdBackend) Proxy.newProxyInstance(
                RbdBackend.class.getClassLoader(),
                new Class<?>[] {RbdBackend.class},
                (self, method, arguments) -> new CompletableFuture<>());
    }

    private MonCommandAck run(String command) {
        return mon.command(command.replace('\'', '"'));
    }

    private String health() {
        return run("{'prefix':'health','detail':'detail'}").output().utf8();
    }

    @Test
    void aClassThatCannotBeLoadedStopsOnlyItsModule() {
        lacksClass = true;
        run("{'prefix':'osd pool create','pool':'p'}");
        assertThat(run("{'prefix':'rbd task add remove','image_spec':'p/disk'}").result())
                .isNegative();
        mon.pass(Duration.ofSeconds(6));
        assertThat(health()).contains("Module 'rbd_support' has failed: java.lang.NoClassDefFoundError");
    }

    @Test
    void aCommandCannotStopAModuleButItsOwnWorkDoesUntilTheManagerIsActivatedAgain() {
        run("{'prefix':'osd pool create','pool':'p'}");
        assertThat(run("{'prefix':'rbd task add remove','image_spec':'p/disk'}").result())
                .isNegative();
        assertThat(health()).doesNotContain("MGR_MODULE_ERROR");

        mon.pass(Duration.ofSeconds(6));
        assertThat(health()).contains("[ERR] MGR_MODULE_ERROR: Module 'rbd_support' has failed: ", "planted");
        assertThat(run("{'prefix':'rbd task list'}").result()).isEqualTo(-Errno.EIO);
        int attempts = connections;
        mon.pass(Duration.ofMinutes(1));
        assertThat(connections).isEqualTo(attempts);

        isBroken = false;
        run("{'prefix':'mgr fail'}");
        mon.pass(Duration.ofSeconds(6));
        assertThat(connections).isEqualTo(attempts + 1);
        assertThat(health()).doesNotContain("MGR_MODULE_ERROR");
    }

    @Test
    void theModulesAnswerImmediatelyAfterAFailover() {
        run("{'prefix':'mgr fail'}");

        assertThat(run("{'prefix':'crash ls'}").result()).isZero();
        assertThat(health()).doesNotContain("MGR_MODULE_ERROR");
    }

    @Test
    void aCommandMayTakeLongWhileTheManagerAnswersTheMonitor() {
        isBroken = false; // The backend never completes a call.
        run("{'prefix':'osd pool create','pool':'p'}");
        int answers = mon.admin.sent(MonCommandAck.class).size();
        run("{'prefix':'rbd task add remove','image_spec':'p/disk'}");
        mon.pass(Duration.ofMinutes(5));

        assertThat(mon.admin.sent(MonCommandAck.class)).hasSize(answers);
    }
}
