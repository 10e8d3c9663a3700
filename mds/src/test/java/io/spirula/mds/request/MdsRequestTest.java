package io.spirula.mds.request;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.types.Errno;
import io.spirula.mds.caps.CoherenceServices;
import io.spirula.mds.harness.TestFileSystem;
import io.spirula.mds.state.ErrnoException;
import io.spirula.mds.state.RankContext;
import io.spirula.mds.state.RetryException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that a handler which changes something before its last wait stops the daemon. */
class MdsRequestTest {
    private final TestFileSystem fs = new TestFileSystem();
    private final RankContext state = fs.daemon().state;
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
                    state.namespace().update(r.base(), null, now -> now.changed(r.time()));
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
        CoherenceServices coherence = CoherenceServices.of(state, Map.of(), (session, inode) -> {});
        var server = new RequestServer(
                state,
                coherence,
                new FsChangeHookInvoker(state, new FsEventLog(state), List.of()),
                List.of(),
                rank -> false,
                new PerfCounters("mds"));
        var message = ClientRequest.of(
                1,
                MdsOp.SETATTR,
                CallerCredentials.ROOT,
                RequestArgs.NONE,
                TestFileSystem.path(""),
                FilePath.NONE,
                Instant.EPOCH,
                Bytes.EMPTY);
        return new MdsRequest(server, fs.session("client.admin"), message, () -> {});
    }
}
