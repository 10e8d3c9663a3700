package io.spirula.common.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DaemonMainRunnerTest {
    private static class StoreFailed extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private static final class StoreInUse extends StoreFailed {
        private static final long serialVersionUID = 1;
    }

    private static int exitCode(RuntimeException failure) {
        return new DaemonMainRunner("daemon", Set.of(StoreFailed.class)).run(() -> {
            throw failure;
        });
    }

    @Test
    void aFailureForTheUserIsNoCrash() {
        assertThat(exitCode(new StoreFailed())).isEqualTo(1);
        assertThat(exitCode(new StoreInUse())).isEqualTo(1);
        assertThat(exitCode(new IllegalStateException("a bug"))).isEqualTo(134);
    }

    @Test
    void aLowLimitOfOpenFilesIsNoCrash() {
        IOException cause = new IOException("newSocketStream(..) failed with error(-24): Too many open files");
        assertThat(exitCode(new IllegalStateException("failed to open a socket", cause)))
                .isEqualTo(1);
    }
}
