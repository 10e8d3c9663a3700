package io.spirula.mds.request;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.common.types.Errno;
import io.spirula.mds.caps.CoherenceServices;
import io.spirula.mds.harness.TestFileSystem;
import io.spirula.mds.state.ClientWorkQueue;
import io.spirula.mds.state.ErrnoException;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.MdsSettings;
import io.spirula.mds.state.RetryException;
import io.spirula.mds.store.RankStorage;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that a handler which changes something before its last wait stops the daemon. */
class MdsRequestTest {
    private final TestFileSystem fs = new TestFileSystem();
    private final FileTree tree = fs.daemon().rank.tree();
    private final MdsRequest request = newRequest();

    @Test
    void aWaitOrAnErrorBeforeAnyChangeEndsOnlyTheAttempt() {
        assertThatThrownBy(() -> request.attempt(r -> {
                    throw new RetryException();
                }))
                .isInstanceOf(RetryException.class);
        assertThatThrownBy(() -> request.attempt(r -> {
                    throw new ErrnoException(Errno.EIO);
                }))
                .isInstanceOf(ErrnoException.class);
    }

    @Test
    void aWaitAfterAChangeIsABug() {
        assertThatThrownBy(() -> request.attempt(r -> {
                    tree.namespace().update(r.base(), null, now -> now.changed(r.time()));
                    throw new RetryException();
                }))
                .hasMessageContaining("changes nothing before its last wait");
    }

    @Test
    void anErrorAfterTheHooksHaveLearntOfAChangeIsABug() {
        assertThatThrownBy(() -> request.attempt(r -> {
                    r.announce(r.target(), null);
                    throw new ErrnoException(Errno.EIO);
                }))
                .hasMessageContaining("changes nothing before its last wait");
    }

    @Test
    void anEffectThatBypassesTheHooksIsABug() {
        assertThatThrownBy(() -> request.attempt(r -> RequestResult.of(RequestResult.ReplyTiming.FINAL, r.target())))
                .hasMessageContaining("announced a change");
    }

    private MdsRequest newRequest() {
        fs.stat("");
        var cluster = fs.daemon();
        RankStorage storage = cluster.rank.storage();
        MdsSettings settings = MdsSettings.of(Config.defaults(), 1 << 30);
        ClientWorkQueue scheduler =
                new ClientWorkQueue(fs.reactor, new ThrottleLedger(fs.reactor), 1 << 20, () -> false);
        var coherence = CoherenceServices.of(
                tree, storage, cluster, fs.reactor, settings.limits(), scheduler, Map.of(), (session, inode) -> {});
        var events = new FsEventLog(storage.journal(), storage.tables(), cluster.log(), cluster.logLimit());
        var hooks = new FsChangeHookInvoker(tree.subtrees(), storage.journal(), fs.reactor, events, List.of());
        var server =
                new RequestServer(tree, storage, cluster, fs.reactor, settings, scheduler, coherence, hooks, List.of());
        var message = ClientRequest.of(
                1,
                MdsOp.SETATTR,
                CallerCredentials.ROOT,
                RequestArgs.NONE,
                TestFileSystem.path(""),
                FilePath.NONE,
                Instant.EPOCH,
                Bytes.EMPTY);
        return server.newRequest(fs.session("client.admin"), message, () -> {});
    }
}
