package io.spirula.mgr.volumes.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.common.message.CompatSet;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.message.cephfs.ClientCapRelease;
import io.spirula.common.message.cephfs.ClientCaps;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.ClientSession;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.mon.daemon.FakeConnection;
import io.spirula.mon.daemon.FakeMessenger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests capabilities that migrate to another rank before their release arrives. */
class MdsSessionsTest {
    private final FakeMessenger messenger = new FakeMessenger();
    private final MdsSessions sessions = new MdsSessions(messenger, Map.of());
    private final List<FakeConnection> ranks = new ArrayList<>();

    @BeforeEach
    void openASessionWithTheFirstOfTwoRanks() {
        sessions.mapChanged(MdsMap.EMPTY.with(map -> List.of(0, 1).forEach(rank -> addRank(map, rank))));
        assertThat(sessions.submit(ClientRequest.of(
                        1,
                        MdsOp.READDIR,
                        CallerCredentials.ROOT,
                        new RequestArgs.Readdir(0, 1, 2, 1, 4),
                        FilePath.of(1, ""),
                        FilePath.NONE,
                        Instant.EPOCH,
                        Bytes.EMPTY)))
                .isNotDone();
        sessions.dispatch(ranks.get(0), ClientSession.of(ClientSession.OPEN, 0));
    }

    private void addRank(MdsMap.Builder map, int rank) {
        var connection = new FakeConnection(new EntityName(EntityType.MDS, "m" + rank), "", 6800 + rank);
        ranks.add(connection);
        messenger.peers.put(connection.peerAddrs(), connection);
        long gid = 100L + rank;
        map.in.add(rank);
        map.up.put(rank, gid);
        map.daemons.put(
                gid,
                new MdsInfo(
                        gid,
                        "m" + rank,
                        rank,
                        1,
                        MdsState.ACTIVE,
                        1,
                        connection.peerAddrs(),
                        Instant.EPOCH,
                        List.of(),
                        0,
                        -1,
                        false,
                        CompatSet.EMPTY));
    }

    private void receive(int op, ClientCaps.CapPeer move) {
        var cap = new ClientCaps.CapState(7, 1, 8, 9, 9, 0, 0, 0);
        sessions.dispatch(
                ranks.get(0),
                new ClientCaps(
                        0, op, cap, 0, ClientCaps.CapInodeAttributes.NONE, 0, 0, 0, CallerCredentials.ROOT, 0, move));
    }

    @Test
    void aReleaseHasTheMigrationSequenceNumberOfItsCapability() {
        receive(ClientCaps.IMPORT, new ClientCaps.CapPeer(1, 5, 3, Bytes.EMPTY));
        assertThat(ranks.get(0).last(ClientCapRelease.class).items())
                .containsExactly(new ClientCapRelease.Item(7, 8, 3, 9));
    }

    @Test
    void theClientConnectsToTheRankThatImportsItsCapability() {
        receive(ClientCaps.EXPORT, ClientCaps.CapPeer.NONE);
        assertThat(ranks.get(1).sent).isEmpty();
        receive(ClientCaps.EXPORT, new ClientCaps.CapPeer(1, 5, 0, Bytes.EMPTY));
        assertThat(ranks.get(1).last(ClientSession.class).op()).isEqualTo(ClientSession.REQUEST_OPEN);
    }
}
