package io.spirula.librados;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.config.Config;
import io.spirula.common.types.Errno;
import io.spirula.librados.fake.FakeMessenger;
import io.spirula.librados.fake.FakeReactor;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OperationFutureTest {
    private final FakeReactor reactor = new FakeReactor();
    private final RadosClient client = new RadosClient(
            Config.defaults().with(Map.of("mon_host", "v2:10.0.0.1:3300", "auth_client_required", "none")),
            new RadosEnvironment(
                    reactor, new SplittableRandom(1), (self, options, auth, server) -> new FakeMessenger(reactor)),
            null,
            List.of());

    @ParameterizedTest
    @CsvSource({"true, 0, false", "true, 1, true", "false, 1, false"})
    void onlyAWriteThatWasSentMayHaveHappenedAtItsTimeout(boolean isWrite, int attempts, boolean expected) {
        OperationFuture<Boolean> future = new OperationFuture<>("object", reply -> true, isWrite, client, 0, null);
        for (int i = 0; i < attempts; i++) {
            future.sent(0);
        }
        future.failed(Errno.ETIMEDOUT, "no answer");

        RadosException thrownToTheCaller =
                RadosException.of(future.exceptionNow()).copy();
        assertThat(thrownToTheCaller).isInstanceOf(RadosException.TimedOut.class);
        assertThat(thrownToTheCaller.mayHaveWritten()).isEqualTo(expected);
    }
}
