package io.spirula.mds.rank;

import static io.spirula.mds.harness.TestFileSystem.target;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.message.cephfs.ClientCapRelease;
import io.spirula.common.message.cephfs.ClientCaps;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FileLock;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.FileSizeAndTruncation;
import io.spirula.common.message.cephfs.FileTimes;
import io.spirula.common.message.cephfs.InlineData;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.it.support.Tier;
import io.spirula.mds.harness.TestClient;
import io.spirula.mds.harness.TestFileSystem;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that no client can break an invariant: senseless messages get errors, also during a failover. */
@Tag(Tier.CI)
class HostileClientTest {
    private static final List<MdsOp> CHANGES = List.of(
            MdsOp.MKDIR,
            MdsOp.CREATE,
            MdsOp.OPEN,
            MdsOp.LINK,
            MdsOp.RENAME,
            MdsOp.UNLINK,
            MdsOp.SETATTR,
            MdsOp.SETFILELOCK);

    private final TestFileSystem fs = new TestFileSystem();
    private final List<TestClient> clients = new ArrayList<>();
    private RandomGenerator random = new SplittableRandom(0);
    private long lastTid;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void randomMessagesDoNotStopTheDaemon(long seed) {
        random = new SplittableRandom(seed);
        for (int round = 0; round < 8; round++) {
            for (String caps : List.of("allow *", "allow rws", "allow r")) {
                clients.add(fs.client(caps));
                target(fs.call(clients.getLast(), MdsOp.GETATTR, TestFileSystem.GETATTR, ""));
            }
            sendRandomly(300);
            clients.forEach(client -> client.caps.values().forEach(cap -> {
                cap.bits |= bits();
                cap.wanted = bits();
            }));
            fs.replace(fs.newStandby(), MdsState.REPLAY);
            fs.reactor.runUntil(() -> fs.requestedStates.getLast() == MdsState.RECONNECT);
            fs.reactor.runFor(Duration.ZERO);
            sendRandomly(30);
            fs.awaitActive();
            sendRandomly(100);
            clients.forEach(TestClient::crash);
            clients.clear();
            fs.pass(400);
        }
        assertThat(fs.stat("").tree().files())
                .as("some requests have had an effect")
                .isPositive();
        assertThat(fs.rank().sessions()).hasSize(1);
    }

    private void sendRandomly(int messages) {
        for (int i = 0; i < messages; i++) {
            TestClient client = pick(clients);
            TestClient.HeldCap cap =
                    client.caps.isEmpty() ? new TestClient.HeldCap(1) : pick(List.copyOf(client.caps.values()));
            switch (random.nextInt(10)) {
                case 0 -> client.send(update(cap));
                case 1 ->
                    client.send(new ClientCapRelease(
                            List.of(new ClientCapRelease.Item(cap.ino, cap.id, random.nextInt(9))), 0));
                case 2 -> {
                    var _ = client.call(MdsOp.OPEN, TestFileSystem.WRITE, name(), "", "");
                }
                default -> client.send(request(cap));
            }
            fs.reactor.runFor(Duration.ofNanos(random.nextInt(1 << random.nextInt(10, 26))));
        }
    }

    private ClientRequest request(TestClient.HeldCap cap) {
        MdsOp op = pick(random.nextInt(4) == 0 ? List.of(MdsOp.values()) : CHANGES);
        lastTid += random.nextInt(20) == 0 ? 0 : 1;
        long ino = random.nextBoolean() ? cap.ino : cap.ino + random.nextInt(64);
        var release = new ClientRequest.CapRelease(
                cap.ino, cap.id, bits(), bits(), random.nextInt(9), random.nextInt(9), 0, Bytes.EMPTY);
        return new ClientRequest(
                1_000_000 + lastTid,
                0,
                0,
                random.nextInt(4),
                0,
                0,
                op.code(),
                CallerCredentials.ROOT,
                ino,
                arguments(op),
                path(cap),
                path(cap),
                random.nextInt(8) == 0 ? List.of(release, release) : List.of(),
                Instant.EPOCH,
                Bytes.EMPTY,
                ClientRequest.Encryption.NONE);
    }

    private RequestArgs arguments(MdsOp op) {
        byte[] bytes = new byte[RequestArgs.SIZE];
        if (random.nextInt(4) == 0) {
            random.nextBytes(bytes);
        }
        return switch (RequestArgs.decode(op, new Decoder(Bytes.wrap(bytes)))) {
            case RequestArgs.Open _ -> new RequestArgs.Open(random.nextInt(1 << 12), 0, FileLayout.NONE, bits());
            case RequestArgs.Setattr _ ->
                new RequestArgs.Setattr(
                        random.nextInt(1 << 11),
                        new ModeAndOwner(0, 0, 0),
                        Instant.EPOCH,
                        Instant.EPOCH,
                        Instant.EPOCH,
                        random.nextInt(9 << 20),
                        0);
            case RequestArgs.FileLockArgs _ ->
                new RequestArgs.FileLockArgs(
                        random.nextInt(5),
                        new FileLock(
                                random.nextInt(9), random.nextInt(-1, 9), 0, random.nextInt(3), 1, random.nextInt(5)),
                        random.nextBoolean());
            case RequestArgs other -> other;
        };
    }

    private ClientCaps update(TestClient.HeldCap cap) {
        var state = new ClientCaps.CapState(
                cap.ino, 0, cap.id, random.nextInt(9), random.nextInt(9), bits(), bits(), bits());
        var attributes = new ClientCaps.CapInodeAttributes(
                new ModeAndOwner(random.nextInt(), 0, 0),
                1,
                0,
                Bytes.EMPTY,
                new FileSizeAndTruncation(random.nextInt(-9, 9 << 20), 0, 0),
                FileTimes.at(Instant.EPOCH),
                FileLayout.NONE,
                InlineData.OMITTED,
                0,
                -1,
                -1);
        return new ClientCaps(
                random.nextInt(99),
                ClientCaps.UPDATE,
                state,
                0,
                attributes,
                random.nextInt(),
                0,
                0,
                CallerCredentials.ROOT,
                0);
    }

    private FilePath path(TestClient.HeldCap cap) {
        return random.nextInt(4) == 0
                ? FilePath.of(cap.ino, random.nextBoolean() ? "" : name())
                : TestFileSystem.path(random.nextBoolean() ? name() : name() + "/" + name());
    }

    private String name() {
        return pick(List.of("a", "b", "c", "d", "e", "f", "g", "/a"));
    }

    private int bits() {
        return random.nextBoolean() ? 0 : random.nextInt(1 << 16);
    }

    private <T> T pick(List<T> choice) {
        return choice.get(random.nextInt(choice.size()));
    }
}
