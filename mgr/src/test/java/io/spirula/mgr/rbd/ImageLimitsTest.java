package io.spirula.mgr.rbd;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.mon.MonCommand;
import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Tier;
import io.spirula.mgr.daemon.ModuleClientFactories;
import io.spirula.mgr.daemon.TestManager;
import io.spirula.mon.daemon.FakeConnection;
import io.spirula.mon.daemon.TestMonitor;
import io.spirula.rbd.internal.ImageSpec;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the tasks and schedules of one tenant do not use up the limits of other tenants. */
class ImageLimitsTest {
    private final TestManager mon = new TestManager(new ModuleClientFactories((_, _, _) -> images(), null));
    private final List<CompletableFuture<RbdBackend.PrecheckResult>> lookups = new ArrayList<>();
    private final List<Object> snapshots = new ArrayList<>();
    private RbdBackend.MirroredImageListing listing = new RbdBackend.MirroredImageListing(List.of(), Map.of());

    private RbdBackend images() {
        return (RbdBackend) Proxy.newProxyInstance(
                RbdBackend.class.getClassLoader(),
                new Class<?>[] {RbdBackend.class},
                (self, method, arguments) -> switch (method.getName()) {
                    case "equals" -> true;
                    case "stored" -> completedFuture(new RbdBackend.StoredTasks(List.of(), 0));
                    case "schedulable" -> completedFuture(((ImageSpec) arguments[0]).image());
                    case "store" -> CompletableFuture.allOf();
                    case "find" -> {
                        lookups.add(new CompletableFuture<>());
                        yield lookups.getLast();
                    }
                    case "mirrored" -> completedFuture(listing);
                    case "snapshot" -> {
                        snapshots.add(arguments[0]);
                        yield new CompletableFuture<>();
                    }
                    default -> new CompletableFuture<>();
                });
    }

    @BeforeEach
    void createPool() {
        run("{'prefix':'osd pool create','pool':'p'}");
        run("{'prefix':'osd pool application enable','pool':'p','app':'rbd'}");
    }

    private MonCommandAck run(String command) {
        return mon.command(command.replace('\'', '"'));
    }

    private FakeConnection remove(String key, String image, Bytes input) {
        FakeConnection c = new FakeConnection(EntityName.client(key), "allow *", 9100);
        String command = "{\"prefix\":\"rbd task add remove\",\"image_spec\":\"p/" + image + "\"}";
        mon.monitor.dispatch(c, new MonCommand(1, 0, TestMonitor.FSID, List.of(command), input));
        mon.reactor.settle();
        return c;
    }

    private int schedule(String verb, String level) {
        return run("{'prefix':'rbd mirror snapshot schedule " + verb + "','interval':'1m','level_spec':'" + level
                        + "'}")
                .result();
    }

    @Test
    void aTaskThatCouldNotBeLoadedAgainIsRefused() {
        FakeConnection c = remove("a", "x".repeat(5000), Bytes.EMPTY);
        lookups.getFirst().complete(new RbdBackend.PrecheckResult("1", null));
        mon.reactor.settle();
        assertThat(c.last(MonCommandAck.class).result()).isEqualTo(-Errno.ENAMETOOLONG);
    }

    @Test
    void theCommandsOfAKeyTakeTurnsAlsoAfterTheirSessionsHaveEnded() {
        Bytes input = Bytes.zeros(500_000);
        for (int i = 0; i < 8; i++) {
            mon.monitor.reset(remove("a", "i" + i, input));
        }
        assertThat(lookups).hasSize(4);
        assertThat(remove("a", "more", input).last(MonCommandAck.class).result())
                .isEqualTo(-Errno.EAGAIN);
        remove("b", "other", input);
        assertThat(lookups).hasSize(5);
        lookups.getFirst().complete(new RbdBackend.PrecheckResult("1", null));
        mon.reactor.settle();
        assertThat(lookups).hasSize(6);
        assertThat(remove("a", "more", input).sent(MonCommandAck.class)).isEmpty();
    }

    @Test
    @Tag(Tier.CI)
    void theSchedulesOfANamespaceAreBounded() {
        String image = "p/a/" + "x".repeat(900);
        assertThat(IntStream.range(0, 600).map(i -> schedule("add", image + i)).distinct())
                .containsExactly(0, -Errno.EDQUOT);
        assertThat(schedule("add", "p/b/disk")).isZero();
        assertThat(schedule("remove", image + 0)).isZero();
    }

    @Test
    void onlyACompleteListingEndsASchedule() {
        listing = new RbdBackend.MirroredImageListing(List.of(), Map.of("a", "too many"));
        schedule("add", "p/a/kept");
        schedule("add", "p/b/gone");
        mon.pass(Duration.ofMinutes(2));
        assertThat(run("{'prefix':'config-key ls'}").output().utf8())
                .contains("a/kept")
                .doesNotContain("b/gone");
    }

    @Test
    void namespacesTakeTurnsWithTheirSnapshots() {
        List<RbdBackend.MirroredImage> all = IntStream.rangeClosed(0, 20)
                .mapToObj(i ->
                        new RbdBackend.MirroredImage(new ImageSpec("p", i < 20 ? "a" : "b", "i" + i), "i" + i, true))
                .toList();
        listing = new RbdBackend.MirroredImageListing(all, Map.of());
        schedule("add", "p/");
        mon.pass(Duration.ofMinutes(2));
        assertThat(snapshots).hasSize(10).contains(all.getLast());
    }
}
