package io.spirula.rgw.crypt;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.kms.KmsException;
import io.spirula.rgw.store.VirtualReactor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class KmsKeyCacheTest {
    private static final Duration LIFETIME = Duration.ofMinutes(1);

    private final VirtualReactor reactor = new VirtualReactor();
    private final FakeKms kms = new FakeKms();
    private final KmsKeyCache cache = new KmsKeyCache(kms, LIFETIME);

    private CompletableFuture<String> current(String name) {
        return cache.current(new KmsKeyName(name), reactor.clock()).thenApply(KmsKeyCache.IntermediateKey::ciphertext);
    }

    private void timeOut(String name) {
        kms.gate = new CompletableFuture<>();
        var hung = current(name);
        reactor.advance(KmsKeyCache.HUNG);
        kms.gate.completeExceptionally(new KmsException(KmsException.Reason.UNAVAILABLE, "no answer"));
        assertThat(hung).isCompletedExceptionally();
    }

    private String after(Duration time) {
        reactor.advance(time);
        return current("k").join();
    }

    @Test
    void concurrentMissesShareACallFromWhoseStartTheLifetimeCounts() {
        kms.gate = new CompletableFuture<>();
        var waiting = List.of(current("k"), current("k"));
        reactor.advance(LIFETIME.minusSeconds(1));
        kms.gate.complete(null);
        kms.fail(KmsException.Reason.DENIED);
        assertThat(waiting)
                .extracting(CompletableFuture::resultNow)
                .containsOnly(current("k").join());
        assertThat(kms.calls).isEqualTo(1);
        reactor.advance(Duration.ofSeconds(1));
        assertThat(current("k")).isCompletedExceptionally();
    }

    @Test
    void newObjectsShareAKeyUntilItIsOldOrItsMasterKeyChanges() {
        String first = after(Duration.ZERO);
        assertThat(after(KmsKeyCache.REUSE.minus(LIFETIME))).isEqualTo(first);
        String second = after(LIFETIME);
        kms.version++;
        String rotated = after(LIFETIME);
        kms.keys.clear(); // The master key is deleted and created again.
        assertThat(List.of(first, second, rotated, after(LIFETIME))).doesNotHaveDuplicates();
    }

    @Test
    void theFirstRequestAfterAnUnsealingSucceeds() {
        kms.fail(KmsException.Reason.UNAVAILABLE);
        assertThat(current("k")).isCompletedExceptionally();
        kms.gate = new CompletableFuture<>();
        var next = current("k");
        kms.gate.complete(null);
        assertThat(next).isCompleted();
    }

    @Test
    void whileTheKmsHangsMissesFailAtOnceAndOneCallProbes() {
        String cached = after(Duration.ZERO);
        timeOut("a");
        kms.gate = new CompletableFuture<>();
        assertThat(List.of(current("a"), current("a"), cache.stored(new KmsKeyName("a"), "other", reactor.clock())))
                .allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(current("k")).isCompletedWithValue(cached);
        assertThat(kms.calls).isEqualTo(3);
        kms.gate.complete(null);
        assertThat(current("a")).isCompleted();
    }

    @Test
    void theCallsOfOneOwnerAreBounded() {
        kms.gate = new CompletableFuture<>();
        for (int i = 0; i < KmsKeyCache.MAX_CALLS_PER_OWNER; i++) {
            assertThat(current("acme." + i)).isNotDone();
        }
        assertThat(current("acme.more")).isCompletedExceptionally();
        assertThat(current("other.key")).isNotDone();
    }

    @Test
    void theLeastRecentlyUsedKeyIsEvicted() {
        String first = after(Duration.ZERO);
        for (int i = 0; i < KmsKeyCache.MAX_KEYS; i++) {
            current("k" + i).join();
        }
        assertThat(after(Duration.ZERO)).isNotEqualTo(first);
    }

    @Test
    void theFailuresOfOneKeyFailNoOtherKey() {
        timeOut("acme.throttled");
        kms.gate = new CompletableFuture<>();
        assertThat(current("acme.throttled")).isCompletedExceptionally();

        CompletableFuture<String> other = current("k");
        kms.gate.complete(null);
        assertThat(other).isCompleted();
    }
}
