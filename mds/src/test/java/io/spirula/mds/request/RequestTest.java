package io.spirula.mds.request;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.Caller;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.types.Errno;
import io.spirula.mds.caps.Coherence;
import io.spirula.mds.harness.TestFileSystem;
import io.spirula.mds.state.FsError;
import io.spirula.mds.state.Metadata;
import io.spirula.mds.state.Wait;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that a handler which changes something before its last wait stops the daemon. */
class RequestTest {
    private final TestFileSystem fs = new TestFileSystem();
    private final Metadata state = fs.daemon().state;
    private final Request request = newRequest();

    @Test
    void aWaitOrAnErrorBeforeAnyChangeEndsOnlyTheAttempt() {
        assertThatThrownBy(() -> request.attempt(r -> {
                    throw new Wait();
                }))
                .isInstanceOf(Wait.class);
        assertThatThrownBy(() -> request.attempt(r -> {
                    throw new FsError(Errno.EIO);
                }))
                .isInstanceOf(FsError.class);
    }

    @Test
    void aWaitAfterAChangeIsABug() {
        assertThatThrownBy(() -> request.attempt(r -> {
                    state.namespace().update(r.base(), null, now -> now.changed(r.time()));
                    throw new Wait();
                }))
                .hasMessageContaining("changes nothing before its last wait");
    }

    @Test
    void anErrorAfterTheHooksHaveLearntOfAChangeIsABug() {
        assertThatThrownBy(() -> request.attempt(r -> {
                    r.announce(r.target(), null);
                    throw new FsError(Errno.EIO);
                }))
                .hasMessageContaining("changes nothing before its last wait");
    }

    @Test
    void anEffectThatBypassesTheHooksIsABug() {
        assertThatThrownBy(() -> request.attempt(r -> Result.of(Result.Effect.FINAL, r.target())))
                .hasMessageContaining("announced a change");
    }

    private Request newRequest() {
        fs.stat("");
        Coherence coherence = Coherence.of(state, Map.of(), (session, inode) -> {});
        var server = new Server(
                state,
                coherence,
                new Hooks(state, new EventLog(state), List.of()),
                List.of(),
                rank -> false,
                new PerfCounters("mds"));
        var message = ClientRequest.of(
                1,
                MdsOp.SETATTR,
                Caller.ROOT,
                RequestArgs.NONE,
                TestFileSystem.path(""),
                FilePath.NONE,
                Instant.EPOCH,
                Bytes.EMPTY);
        return new Request(server, fs.session("client.admin"), message, () -> {});
    }
}
