package io.spirula.simulator.fs;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.auth.CephxClientAuthenticator;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.message.Message;
import io.spirula.common.message.cephfs.RankMessage;
import io.spirula.common.monclient.MonClient;
import io.spirula.common.monclient.MonClientListener;
import io.spirula.common.monclient.MonClientSettings;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.Dispatcher;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.msgr.MessengerOptions;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.mon.daemon.MonDaemon;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimMessenger;
import io.spirula.testing.rados.ClusterBlueprint;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that each daemon records a message that its sender may not send in the audit log. */
class ForbiddenMessagesTest {
    private static final EntityName ADMIN = EntityName.client("admin");

    private final Tenants fs = new Tenants(Long.MAX_VALUE);

    @ParameterizedTest
    @EnumSource(names = {"MON", "MGR", "OSD", "MDS"})
    void aClientThatSpeaksAsADaemonLeavesALimitedNumberOfLines(EntityType daemon) {
        Tenants.target(fs.mkdir(fs.admin, "d"));
        fs.cluster.network().tolerateForbiddenMessages();
        Messenger client = authenticatedClient();

        for (int i = 0; i < 30; i++) {
            client.connect(daemon, addressOf(daemon)).send(new RankMessage(Bytes.EMPTY));
            fs.simulation.runFor(Duration.ofMillis(100));
        }
        fs.pass(5);

        String command = "{\"prefix\": \"log last\", \"num\": 200, \"channel\": \"audit\"}";
        assertThat(fs.await(fs.fs.rados.async().monCommand(command, Bytes.EMPTY))
                        .output()
                        .utf8()
                        .lines())
                .filteredOn(line -> line.contains("MSpirulaRank"))
                .hasSize(20)
                .allMatch(line -> line.contains("client.admin") && line.contains("access denied"));
    }

    private EntityAddrs addressOf(EntityType daemon) {
        MonDaemon leader = fs.cluster.leader().daemon();
        FsMap fileSystems = leader.mdsmap().map();
        return switch (daemon) {
            case MON -> leader.monmap().map().members().getFirst().addrs();
            case MGR -> leader.mgrmap().map().activeAddrs();
            case OSD -> fs.cluster.osdMap().osd(0).client();
            default ->
                requireNonNull(fileSystems.fileSystem(fileSystems.idOf("a")).holder(0))
                        .addrs();
        };
    }

    private Messenger authenticatedClient() {
        ClusterBlueprint blueprint = fs.cluster.blueprint();
        var host = new SimHost(fs.simulation, "intruder");
        RandomGenerator random = fs.simulation.newRandom();
        var services = List.of(EntityType.MON, EntityType.MGR, EntityType.OSD, EntityType.MDS);
        var auth = new CephxClientAuthenticator(
                blueprint.authSettings(ADMIN), ADMIN, blueprint.keyringOf(ADMIN), services, random, host);
        var messenger = new SimMessenger(
                fs.cluster.network(), host, new EntityId(EntityType.CLIENT, -1), MessengerOptions.client(), auth, null);
        var monitors = new MonClient(
                MonClientSettings.of(blueprint.config(ADMIN)),
                MonInfo.unnamed(blueprint.monitors()),
                host,
                random,
                messenger,
                auth,
                new MonClientListener() {});
        messenger.setDispatcher(new Dispatcher() {
            @Override
            public void dispatch(Connection from, Message message) {
                monitors.dispatch(from, message);
            }

            @Override
            public void connected(Connection to) {
                monitors.connected(to);
            }
        });
        host.execute(monitors::start);
        fs.pass(2);
        return messenger;
    }
}
