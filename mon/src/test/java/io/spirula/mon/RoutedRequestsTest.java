package io.spirula.mon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.admission.ClientRequestQueue;
import io.spirula.common.auth.AuthCaps;
import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.command.Json;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.ManualReactor;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.message.Message;
import io.spirula.common.message.Payload;
import io.spirula.common.message.cephfs.ClientSession;
import io.spirula.common.message.mon.MonCommand;
import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.common.message.mon.MonMapMessage;
import io.spirula.common.message.mon.RemoveSnaps;
import io.spirula.common.message.quorum.Forward;
import io.spirula.common.message.quorum.MonFeatures;
import io.spirula.common.message.quorum.Route;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Uuid;
import io.spirula.mon.session.ForwardedConnection;
import io.spirula.mon.session.MonOpTracker;
import io.spirula.mon.session.MonSession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how a leader handles requests that a peon has forwarded. */
class RoutedRequestsTest {
    private static final int EPOCH = 2;
    private static final String ONE = "\"num_ops\":1}";
    private static final String NOTHING = "\"num_ops\":0}";
    private static final EntityAddrs ADDRS = EntityAddrs.of(EntityAddr.msgr2("127.0.0.1", 5000, 7));

    private final ManualReactor reactor = new ManualReactor();
    private final MonOpTracker ops =
            new MonOpTracker(Config.of(new EntityName(EntityType.MON, "a"), CephConf.EMPTY), reactor.clock());
    private final List<MonSession> led = new ArrayList<>();
    private final List<Message> answers = new ArrayList<>();
    private final List<Message> forwarded = new ArrayList<>();
    private final RoutedRequests requests = new RoutedRequests(
            (session, message) -> led.add(session),
            (rank, message) -> forwarded.add(message),
            (s, e) -> {},
            ops,
            new ClientRequestQueue(reactor, new ThrottleLedger(reactor.clock()), () -> 0, () -> 0),
            reactor.clock());

    @BeforeEach
    void aPeonPassesACommandOn() {
        MonCommand command = new MonCommand(7, 0, Uuid.ZERO, List.of("{\"prefix\":\"status\"}"), Bytes.EMPTY);
        forward(MonCommand.TYPE.encode(command));
        assertThat(led).hasSize(1);
        assertThat(worksOn()).isEqualTo(ONE);
    }

    private void forward(Payload request) {
        requests.leaderIs(EPOCH, 0, true, MonFeatures.NONE);
        AuthenticatedPeer peon =
                new AuthenticatedPeer(new EntityName(EntityType.MON, ""), 0, AuthCaps.encode("allow *"));
        ForwardedConnection from =
                new ForwardedConnection(peon, new EntityId(EntityType.MON, 1), ADDRS, EntityAddr.NONE, 0, answers::add);
        requests.received(
                from,
                new Forward(
                        9,
                        EPOCH,
                        new EntityId(EntityType.CLIENT, 4100),
                        ADDRS,
                        ADDRS.front(),
                        EntityName.client("admin"),
                        4100,
                        0,
                        AuthCaps.encode("allow *"),
                        request));
    }

    private String worksOn() {
        String shown = Json.render(ops.inFlight(), "json").utf8();
        return shown.substring(shown.indexOf("\"num_ops\""));
    }

    private void answer() {
        led.getFirst().send(new MonCommandAck(7, 1, 0, "", List.of("{\"prefix\":\"status\"}"), Bytes.EMPTY));
    }

    @Test
    void itIsWorkedOnUntilItIsAnswered() {
        answer();
        assertThat(answers).hasSize(1);
        assertThat(worksOn()).isEqualTo(NOTHING);
    }

    @Test
    void itIsThePeonsToPassOnAgainOnceTheLeadIsLost() {
        requests.leaderLost();
        assertThat(worksOn()).isEqualTo(NOTHING);
        answer();
        assertThat(worksOn()).isEqualTo(NOTHING);
    }

    @Test
    void whatNobodyAnswersIsForgotten() {
        reactor.pass(Duration.ofMinutes(9));
        requests.tick();
        assertThat(worksOn()).isEqualTo(ONE);
        reactor.pass(Duration.ofMinutes(2));
        requests.tick();
        assertThat(worksOn()).isEqualTo(NOTHING);
    }

    @Test
    void aRequestOfANewerReleaseIsDroppedWithoutAnError() {
        forward(new Payload(60_000, 1, 1, 0, 0, 0, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY));

        assertThat(led).hasSize(1);
        assertThat(answers).containsExactly(new Route(9, null, 0));
    }

    @Test
    void aRequestForFileSystemsWaitsForALeaderThatCanDecodeIt() {
        requests.leaderIs(EPOCH + 2, 0, false, new MonFeatures(MonMap.PACIFIC_FEATURES));
        for (Message m : List.of(
                new RemoveSnaps(Map.of()),
                ClientSession.of(ClientSession.OPEN, 0),
                new MonCommand(7, 0, Uuid.ZERO, List.of(), Bytes.EMPTY))) {
            requests.submit(led.getFirst(), m, ops.begin(EntityId.NONE, ADDRS, m));
        }
        assertThat(forwarded).hasSize(1);

        requests.leaderIs(EPOCH + 4, 0, false, new MonFeatures(MonFeatures.FILE_SYSTEMS));

        assertThat(forwarded).hasSize(4);
    }

    @Test
    void aForwardedMessageIsJudgedByItsFirstSender() {
        forward(MonMapMessage.TYPE.encode(new MonMapMessage(Bytes.EMPTY)));

        assertThat(led).hasSize(1);
        assertThat(answers).containsExactly(new Route(9, null, 0));
    }
}
