package io.spirula.librados;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.maps.mgr.MgrMap;
import io.spirula.common.message.mgr.MgrOpen;
import io.spirula.common.message.mgr.MgrReport;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityName;
import io.spirula.librados.fake.FakeConnection;
import io.spirula.librados.fake.FakeMessenger;
import io.spirula.librados.fake.FakeReactor;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ServiceReportsTest {
    private final FakeReactor reactor = new FakeReactor();
    private final FakeMessenger messenger = new FakeMessenger(reactor);
    private final RadosClient client = new RadosClient(
            Config.of(EntityName.client("admin"), CephConf.EMPTY)
                    .with(Map.of("mon_host", "v2:10.0.0.1:3300", "auth_client_required", "none")),
            new RadosEnvironment(reactor, new SplittableRandom(1), (self, options, auth, server) -> messenger),
            null,
            List.of());

    @Test
    void aDaemonRegistersOnceAndReportsAStructureOfCounters() {
        EntityAddrs addrs = new EntityAddrs(List.of(new EntityAddr(EntityAddr.Kind.MSGR2, 0, "10.0.0.2", 6800)));
        client.daemonCommands.managerIs(MgrMap.EMPTY.with(1, b -> {
            b.activeName = "a";
            b.activeGid = 1;
            b.activeAddrs = addrs;
            b.available = true;
        }));
        MgrOpen.Service state = new MgrOpen.Service(Map.of(), Map.of());
        client.reportService("rgw", state);
        client.reportService("rgw", state);

        FakeConnection manager = messenger.openTo(addrs).getFirst();
        assertThat(manager.sent(MgrOpen.class)).hasSize(1);
        assertThat(manager.sent(MgrReport.class))
                .map(MgrReport::packed)
                .hasSize(2)
                .containsOnly(new Encoder().struct(1, 1, out -> {}).toBytes());
    }
}
