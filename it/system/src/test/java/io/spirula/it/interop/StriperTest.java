package io.spirula.it.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.HeldLock;
import io.spirula.librados.IoCtx;
import io.spirula.librados.LockRequest;
import io.spirula.librados.Rados;
import io.spirula.librados.striper.StripeLayout;
import io.spirula.librados.striper.StripedObject;
import io.spirula.librados.striper.Striper;
import io.spirula.testing.InProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests striped objects that Spirula's client and the command {@code rados --striper} write, read and change in turn.
 */
@SystemTest
@Tag(Tier.CI)
class StriperTest {
    private static final int KIB = 1 << 10;

    @TempDir
    static Path temp;

    private static InProcessCluster cluster;
    private static Rados rados;
    private static Path conf;

    @BeforeAll
    static void start() {
        UpstreamCeph.require();
        cluster = InProcessCluster.builder().osds(1).start();
        conf = cluster.writeConf(temp);
        rados = cluster.connect();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            rados.close();
            cluster.close();
        }
    }

    private static IoCtx newPool(String name) {
        rados.createPool(name);
        return rados.ioCtx(name);
    }

    private static Shell.Result upstream(String pool, String... arguments) {
        List<String> command =
                new ArrayList<>(List.of("/usr/bin/rados", "-c", conf.toString(), "-p", pool, "--striper"));
        command.addAll(List.of(arguments));
        return new Shell(Map.of()).run(command);
    }

    private static byte[] upstreamReads(String pool, String object) throws IOException {
        Path file = temp.resolve("read-" + pool);
        upstream(pool, "get", object, file.toString()).ok();
        return Files.readAllBytes(file);
    }

    private static void upstreamWrites(String pool, String object, byte[] data) throws IOException {
        Path file = Files.write(temp.resolve("written-" + pool), data);
        upstream(pool, "put", object, file.toString()).ok();
    }

    private static byte[] random(int size) {
        byte[] data = new byte[size];
        new Random(size).nextBytes(data);
        return data;
    }

    private static byte[] readAll(StripedObject object) {
        return object.read(0, Integer.MAX_VALUE).toArray();
    }

    @Test
    void ourClientReadsTruncatesAndRemovesWhatUpstreamWrote() throws IOException {
        IoCtx io = newPool("theirs");
        Striper striper = Striper.of(io);
        StripedObject object = striper.object("film");
        byte[] data = random(9_000 * KIB + 1);
        upstreamWrites("theirs", "film", data);
        assertThat(object.size()).isEqualTo(data.length);
        assertThat(readAll(object)).isEqualTo(data);
        assertThat(object.read(4_000 * KIB, 200 * KIB).toArray())
                .isEqualTo(Arrays.copyOfRange(data, 4_000 * KIB, 4_200 * KIB));
        assertThat(striper.objects().map(listed -> listed.name())).containsExactly(object.name());

        object.truncate(5_000 * KIB);
        object.truncate(6_000 * KIB);
        assertThat(upstreamReads("theirs", "film"))
                .isEqualTo(Arrays.copyOf(Arrays.copyOf(data, 5_000 * KIB), 6_000 * KIB));
        object.remove();
        assertThat(io.objects()).isEmpty();
        assertThatThrownBy(() -> readAll(object)).hasMessageStartingWith("ENOENT");
        assertThat(io.objects()).isEmpty();
    }

    @Test
    void upstreamReadsTruncatesAndRemovesWhatOurClientWrote() throws IOException {
        IoCtx io = newPool("ours");
        Striper striper = Striper.of(io).withLayout(new StripeLayout(64 * KIB, 3, 128 * KIB));
        StripedObject object = striper.object("film");
        byte[] data = random(1_000 * KIB + 1);
        object.write(500 * KIB, Bytes.of("hole before this"));
        object.write(0, Bytes.wrap(Arrays.copyOf(data, 100 * KIB)));
        byte[] expected = Arrays.copyOf(Arrays.copyOf(data, 100 * KIB), 500 * KIB + 16);
        System.arraycopy(Bytes.of("hole before this").toArray(), 0, expected, 500 * KIB, 16);
        assertThat(readAll(object)).isEqualTo(expected);
        assertThat(upstreamReads("ours", "film")).isEqualTo(expected);

        object.write(0, Bytes.wrap(data));
        assertThat(upstreamReads("ours", "film")).isEqualTo(data);
        assertThat(upstream("ours", "ls").ok().out()).isEqualTo("film\n");
        upstream("ours", "truncate", "film", String.valueOf(300 * KIB)).ok();
        assertThat(readAll(object)).isEqualTo(Arrays.copyOf(data, 300 * KIB));
        byte[] other = random(700 * KIB);
        upstreamWrites("ours", "film", other);
        assertThat(readAll(object)).isEqualTo(other);
        object.truncate(0);
        assertThat(io.objects()).hasSize(1);
        upstream("ours", "rm", "film").ok();
        assertThat(io.objects()).isEmpty();
    }

    @Test
    void truncationAndRemovalExcludeReadsAndWrites() {
        IoCtx io = newPool("locked");
        Striper striper = Striper.of(io);
        StripedObject object = striper.object("film");
        object.write(0, Bytes.of("data"));
        Bytes first = Bytes.of("film.0000000000000000");
        LockRequest lock = LockRequest.of("striper.lock");
        try (HeldLock removal = io.holdExclusive(first, lock)) {
            assertThat(upstream("locked", "get", "film", "-").code()).isNotZero();
            assertThatThrownBy(() -> object.read(0, 4)).hasMessageStartingWith("EBUSY");
            assertThatThrownBy(() -> object.write(0, Bytes.of("new"))).hasMessageStartingWith("EBUSY");
            removal.check();
        }
        try (HeldLock read = io.holdShared(first, lock.withTag("Tag"))) {
            assertThat(object.read(0, 4)).isEqualTo(Bytes.of("data"));
            assertThat(upstream("locked", "truncate", "film", "1").code()).isNotZero();
            assertThatThrownBy(() -> object.remove()).hasMessageStartingWith("EBUSY");
            read.check();
        }
        object.remove();
    }
}
