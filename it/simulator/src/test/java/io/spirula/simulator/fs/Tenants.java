package io.spirula.simulator.fs;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.EntityName;
import io.spirula.mds.rank.Rank;
import io.spirula.mds.state.MdsSession;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** A simulated file system with an administrator and other keys, whose calls wait for their replies. */
final class Tenants {
    static final RequestArgs GETATTR = new RequestArgs.Getattr(CapBits.FILE_SHARED);
    static final RequestArgs SETXATTR = new RequestArgs.Setxattr(0, 0);
    static final RequestArgs WRITE = new RequestArgs.Open(RequestArgs.Open.READ_WRITE, 0, FileLayout.NONE, 0);

    final Simulation simulation = new Simulation(1);
    final SimCluster cluster = new SimCluster(simulation, 1, new TreeMap<>(Map.of("osd pool default pg num", "2")));
    final SimFileSystem fs = new SimFileSystem(cluster, Map.of(), List.of());
    final SimCephFsClient admin = new SimCephFsClient(cluster, 0);

    /** The user of the following calls. */
    CallerCredentials caller = CallerCredentials.ROOT;

    private final Map<String, Keyring> keys = new TreeMap<>();
    private int clients;

    Tenants(long heapBytes) {
        for (SimMds server : fs.servers) {
            server.heapBytes = heapBytes;
            server.restart();
        }
    }

    /** Returns a new client. Clients with the same capabilities have the same key. */
    SimCephFsClient client(String caps) {
        EntityName name = EntityName.client(caps.replaceAll("\\W", ""));
        Keyring keyring = keys.computeIfAbsent(caps, text -> {
            CryptoKey key = CryptoKey.generate(simulation.newRandom(), Instant.EPOCH);
            Keyring made = Keyring.EMPTY.with(name, new EntityAuth(key, Map.of("mon", "allow r", "mds", text)));
            fs.register(made);
            return made;
        });
        var client = new SimCephFsClient(cluster, ++clients, name, keyring);
        client.metadata.put("root", "/own");
        return client;
    }

    CompletableFuture<ClientReply> start(
            SimCephFsClient by, MdsOp op, RequestArgs args, FilePath path, FilePath path2, String data) {
        CompletableFuture<ClientReply> reply = new CompletableFuture<>();
        by.start(
                ClientRequest.of(++by.lastTid, op, caller, args, path, path2, by.host.now(), Bytes.of(data)),
                reply::complete,
                () -> {});
        return reply;
    }

    ClientReply call(SimCephFsClient by, MdsOp op, RequestArgs args, String path) {
        return call(by, op, args, path(path));
    }

    ClientReply call(SimCephFsClient by, MdsOp op, RequestArgs args, FilePath path) {
        return await(start(by, op, args, path, FilePath.NONE, ""));
    }

    ClientReply make(SimCephFsClient by, MdsOp op, String path, String mode) {
        return call(by, op, new RequestArgs.MknodMkdir(Integer.parseInt(mode, 8), 0), path);
    }

    ClientReply mkdir(SimCephFsClient by, String path) {
        return make(by, MdsOp.MKDIR, path, "777");
    }

    ClientReply setxattr(SimCephFsClient by, String path, String name, String value) {
        return await(start(by, MdsOp.SETXATTR, SETXATTR, path(path), path(name), value));
    }

    ClientReply setattr(SimCephFsClient by, String path, int mask, String mode, long size) {
        var owner = new ModeAndOwner(Integer.parseInt(mode, 8), 0, 0);
        Instant time = Instant.EPOCH;
        return call(by, MdsOp.SETATTR, new RequestArgs.Setattr(mask, owner, time, time, time, size, 0), path);
    }

    InodeStat stat(String path) {
        return target(call(admin, MdsOp.GETATTR, GETATTR, path));
    }

    static InodeStat target(ClientReply reply) {
        assertThat(reply.result()).isZero();
        return requireNonNull(reply.target());
    }

    static FilePath path(String path) {
        return FilePath.of(FilePath.ROOT_INO, path);
    }

    SimMds active() {
        return fs.servers.stream().filter(SimMds::isActive).findFirst().orElseThrow();
    }

    /** Returns the rank of a file system that has only one. */
    Rank rank() {
        return requireNonNull(active().activeRank());
    }

    Rank rank(int number) {
        return requireNonNull(fs.servers.stream()
                .filter(server -> server.holds(number))
                .findFirst()
                .orElseThrow()
                .activeRank());
    }

    /** Returns the oldest session of a key. */
    MdsSession session(String key) {
        return rank().sessions().stream()
                .filter(each -> each.account.key.equals(key))
                .findFirst()
                .orElseThrow();
    }

    void pass(int seconds) {
        simulation.runFor(Duration.ofSeconds(seconds));
    }

    <T> T await(CompletableFuture<T> result) {
        return simulation.await(result, SimFileSystem.TIMEOUT);
    }
}
