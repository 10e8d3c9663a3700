package io.spirula.it.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.LockInfo;
import io.spirula.common.pg.LockType;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.HeldLock;
import io.spirula.librados.IoCtx;
import io.spirula.librados.LockRequest;
import io.spirula.librados.Rados;
import io.spirula.testing.InProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests locks of Spirula's client together with those of python3-rados and of the command {@code rados lock}. */
@SystemTest
@Tag(Tier.CI)
class LocksTest {
    /** Runs one statement with {@code io}, and prints the name of its exception. */
    private static final String PYTHON = """
        import rados, sys
        with rados.Rados(conffile=sys.argv[1]) as cluster, cluster.open_ioctx("P") as io:
            try:
                eval(sys.argv[2])
                print("done")
            except rados.Error as e:
                print(type(e).__name__)
        """;

    @TempDir
    static Path temp;

    private static InProcessCluster cluster;
    private static Rados rados;
    private static IoCtx io;
    private static String conf;

    @BeforeAll
    static void start() {
        UpstreamCeph.require();
        cluster = InProcessCluster.builder().osds(1).start();
        conf = cluster.writeConf(temp).toString();
        rados = cluster.connect();
        rados.createPool("P");
        io = rados.ioCtx("P");
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            rados.close();
            cluster.close();
        }
    }

    private static String python(String statement) {
        return new Shell(Map.of())
                .run("/usr/bin/python3", "-c", PYTHON, conf, statement)
                .ok()
                .out()
                .strip();
    }

    private static Shell.Result lockCommand(String... arguments) {
        String[] command = {"/usr/bin/rados", "-c", conf, "-p", "P", "lock"};
        return new Shell(Map.of())
                .run(Stream.of(command, arguments).flatMap(Arrays::stream).toList());
    }

    @Test
    void upstreamClientsRespectAnExclusiveLock() {
        Bytes object = Bytes.of("exclusive");
        try (HeldLock lock = io.holdExclusive(object, LockRequest.of("l").withDescription("ours"))) {
            assertThat(python("io.lock_exclusive('exclusive', 'l', 'c')")).isEqualTo("ObjectBusy");
            assertThat(python("io.lock_shared('exclusive', 'l', 'c', '')")).isEqualTo("ObjectBusy");
            assertThat(lockCommand("get", "exclusive", "l").code()).isNotZero();
            assertThat(lockCommand("info", "exclusive", "l").ok().out())
                    .contains("exclusive", "client." + rados.instanceId(), lock.cookie(), "ours");
        }
        assertThat(python("io.lock_exclusive('exclusive', 'l', 'c')")).isEqualTo("done");
    }

    @Test
    void upstreamClientsShareALockWithTheSameTag() {
        Bytes object = Bytes.of("shared");
        io.lockShared(object, LockRequest.of("l").withCookie("ours").withTag("tag"));
        assertThat(python("io.lock_shared('shared', 'l', 'theirs', 'other')")).isEqualTo("ObjectBusy");
        assertThat(python("io.lock_shared('shared', 'l', 'theirs', 'tag', 'why')"))
                .isEqualTo("done");
        LockInfo info = io.lockInfo(object, "l");
        assertThat(info.type()).isEqualTo(LockType.SHARED);
        assertThat(info.tag()).isEqualTo(Bytes.of("tag"));
        assertThat(info.lockers().keySet()).extracting(l -> l.cookie().utf8()).containsExactly("ours", "theirs");
        assertThat(info.lockers().lastEntry().getValue().description()).isEqualTo(Bytes.of("why"));
        io.unlock(object, "l", "ours");
        assertThat(io.lockInfo(object, "l").lockers()).hasSize(1);
    }

    @Test
    void ourClientRespectsAndBreaksLocksOfUpstreamClients() {
        Bytes object = Bytes.of("theirs");
        lockCommand("get", "theirs", "l", "--lock-cookie", "c").ok();
        LockRequest request = LockRequest.of("l").withCookie("ours");
        assertThatThrownBy(() -> io.lockExclusive(object, request)).hasMessageStartingWith("EBUSY");
        io.breakLock(object, "l", io.lockInfo(object, "l").lockers().firstKey());
        io.lockExclusive(object, request);
        lockCommand("break", "theirs", "l", "client." + rados.instanceId(), "--lock-cookie", "ours")
                .ok();
        assertThatThrownBy(() -> io.unlock(object, "l", "ours")).hasMessageStartingWith("ENOENT");
    }

    @Test
    void aLockWithADurationExpiresForUpstreamClients() {
        Bytes object = Bytes.of("expiring");
        LockRequest request = LockRequest.of("l").withDuration(Duration.ofMillis(1));
        io.lockExclusive(object, request);
        assertThat(python("io.lock_exclusive('expiring', 'l', 'c', duration=60)"))
                .isEqualTo("done");
        assertThatThrownBy(() -> io.lockExclusive(object, request)).hasMessageStartingWith("EBUSY");
    }
}
