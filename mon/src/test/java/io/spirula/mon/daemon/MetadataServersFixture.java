package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.Json;
import io.spirula.common.maps.fs.MdsCompat;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.common.message.mon.MdsBeacon;
import io.spirula.common.message.mon.MdsHealthMetric;
import io.spirula.common.message.mon.MdsMapMessage;
import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.common.message.mon.MonSubscribe;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.mon.election.Elector;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;

/** The base of tests that play metadata servers against a monitor with the file system {@code a}. */
public abstract class MetadataServersFixture<M extends TestMonitor> extends MonitorFixture<M> {
    private int started;

    protected MetadataServersFixture(M mon) {
        super(mon);
    }

    /** A metadata server that sends beacons when the test says so. */
    protected final class Daemon {
        final FakeConnection connection;
        final String name;
        String prefers = "";
        List<MdsHealthMetric> health = List.of();
        long seq;

        Daemon(String name) {
            this(name, "allow profile mds");
        }

        Daemon(String name, String caps) {
            this.name = name;
            connection = new FakeConnection(new EntityName(EntityType.MDS, name), caps, 6800 + ++started);
            connection.globalId = 100L + started;
            subscribe(connection, "mdsmap");
            ask(MdsState.BOOT);
        }

        MdsMap map() {
            List<MdsMapMessage> maps = connection.sent(MdsMapMessage.class);
            return maps.isEmpty() ? MdsMap.EMPTY : maps.getLast().decoded();
        }

        MdsState state() {
            MdsInfo self = map().daemons().get(connection.globalId);
            return self == null ? MdsState.DNE : self.state();
        }

        void ask(MdsState... states) {
            for (MdsState state : states) {
                send(map().epoch(), state);
            }
        }

        void send(int epochSeen, MdsState state) {
            mon.monitor.dispatch(
                    connection,
                    new MdsBeacon(
                            epochSeen,
                            TestMonitor.FSID,
                            connection.globalId,
                            state,
                            ++seq,
                            name,
                            name.startsWith("spirula") ? MdsCompat.ALL.plus(MdsCompat.SPIRULA) : MdsCompat.ALL,
                            health,
                            name.startsWith("old") ? Map.of("spirula_version", "0.1.0") : Map.of("hostname", "here"),
                            Elector.FEATURES,
                            prefers));
            mon.pass(Duration.ofMillis(10));
        }

        boolean isBlocklisted() {
            return mon.daemon
                    .osdmap()
                    .map()
                    .blocklist()
                    .containsKey(connection.peerAddrs().front().withKind(EntityAddr.Kind.ANY));
        }
    }

    @BeforeEach
    protected void createFileSystem() {
        mon.bootOsd(0);
        createFileSystem("a");
    }

    protected void createFileSystem(String name) {
        run("osd pool create", "pool", name + ".meta");
        run("osd pool create", "pool", name + ".data");
        run("fs new", "fs_name", name, "metadata", name + ".meta", "data", name + ".data");
    }

    protected static String json(String prefix, String... arguments) {
        Json json = Json.object().put("prefix", prefix);
        for (int i = 0; i < arguments.length; i += 2) {
            json.put(arguments[i], arguments[i + 1]);
        }
        return Json.render(json, "json").utf8();
    }

    protected String run(String prefix, String... arguments) {
        MonCommandAck ack = mon.command(json(prefix, arguments));
        assertThat(ack.result()).as(ack.text()).isZero();
        mon.pass(Duration.ofMillis(10));
        return ack.output().utf8();
    }

    protected void set(String name, String value) {
        run("fs set", "fs_name", "a", "var", name, "val", value);
    }

    protected void subscribe(FakeConnection who, String what) {
        mon.monitor.dispatch(who, new MonSubscribe(Map.of(what, new MonSubscribe.Item(0, false)), ""));
    }

    protected Daemon active(String name) {
        Daemon daemon = new Daemon(name);
        assertThat(daemon.state()).isEqualTo(MdsState.CREATING);
        daemon.ask(MdsState.ACTIVE);
        return daemon;
    }

    protected MonCommandAck sure(String prefix, String... arguments) {
        return mon.command(json(prefix, arguments).replaceFirst("}\\s*$", ",\"yes_i_really_mean_it\":true}"));
    }
}
