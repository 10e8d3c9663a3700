package io.spirula.tools.monstore;

import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Futures;
import io.spirula.common.kms.SealingKey;
import io.spirula.common.kms.WrappingKey;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.store.DirectoryFsync;
import io.spirula.common.store.MountCheck;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosEnvironment;
import io.spirula.librados.RadosException;
import io.spirula.mon.backup.MonStoreBackup;
import io.spirula.rgw.admin.GatewayMetadataBackup;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The backup of a whole cluster's metadata. The file has a line of text, the answer of {@code mon backup}, the records
 * of the S3 gateway, and the SHA-256 of all that. The answer of {@code mon backup} alone is accepted, too. Either may
 * be encrypted as a whole, by {@link SealingKey#sealFile}.
 *
 * @param gateway null if the cluster has no gateway, or if only the monitors were asked
 */
public record ClusterBackupFile(
        MonStoreBackup monitors, @Nullable GatewayMetadataBackup gateway) {
    private static final Bytes MAGIC = Bytes.of("spirula cluster backup\n");
    private static final int DIGEST_BYTES = 32;
    private static final int START_BYTES = 32;
    private static final int BYTES_MAX = 1 << 30;

    /**
     * Takes a backup from a running cluster.
     *
     * @throws ConfigException if the monitors refuse it, or the gateway's records cannot be read
     * @throws RadosException if the cluster cannot be reached
     */
    static ClusterBackupFile take(Config config, WrappingKey wrapping) {
        try (NettyReactor reactor = NettyReactor.start("backup")) {
            RadosEnvironment environment = RadosEnvironment.on(reactor);
            try (Rados rados = ClientBootstrap.connect(config, environment)) {
                CommandResult answer = rados.monCommand("{\"prefix\":\"mon backup\"}");
                if (answer.code() < 0) {
                    throw new ConfigException("the monitors refuse the backup: " + answer.status());
                }
                boolean hasGateway = ClusterAccess.latestOsdMap(rados).poolId(GatewayPools.META) >= 0;
                return new ClusterBackupFile(
                        MonStoreBackup.decode(SealingKey.openFile(wrapping, answer.output(), "the monitors' backup")),
                        hasGateway ? take(rados, environment) : null);
            }
        }
    }

    private static @Nullable GatewayMetadataBackup take(Rados rados, RadosEnvironment environment) {
        try (RadosStore store =
                RadosStore.open(rados, environment, RadosStoreSettings.DEFAULT).join()) {
            store.metadataCopy().requireOriginal().join(); // A backup without the users must not replace one with them.
            return GatewayMetadataBackup.take(store.table(GatewayMetadata.ROOT)).join();
        } catch (CompletionException e) {
            if (Futures.cause(e) instanceof StoreException.TableOrBlobNotFound) {
                return null; // The pool is that of Ceph's own gateway.
            }
            throw new ConfigException(
                    "cannot read the S3 gateway's users: " + Futures.cause(e).getMessage()
                            + "; 'ceph mon backup -o FILE' saves the rest",
                    e);
        }
    }

    /** Refuses a file whose disk is not mounted: it would land on the machine's own disk, and be lost with that. */
    static void requireMounted(Path file, MountCheck mounts) throws IOException {
        mounts.missingFromFstab(file).ifPresent(doubt -> {
            throw new ConfigException(file + " would be on another disk than intended, because " + doubt);
        });
    }

    /** Writes the backup to a file, atomically and readable only by its owner. Keeps {@link EarlierBackups}. */
    void write(Path file, WrappingKey wrapping) throws IOException {
        Encoder out = new Encoder().raw(MAGIC).bytes(monitors.encode()).bool(gateway != null);
        if (gateway != null) {
            out.put(GatewayMetadataBackup.CODEC, gateway);
        }
        Bytes body = out.toBytes();
        Path directory = file.toAbsolutePath().resolveSibling(".");
        Path partial = Files.createTempFile(directory, "backup", ".partial");
        try {
            Bytes whole = Bytes.concat(List.of(body, ChecksumAlgorithm.SHA256.of(body)));
            SecureRandom random = new SecureRandom();
            Bytes sealed = SealingKey.generate(wrapping, random).sealFile(whole, random);
            Files.write(partial, sealed.toArray(), StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            EarlierBackups earlier = new EarlierBackups(file);
            earlier.addCurrent();
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
            DirectoryFsync.sync(directory);
            earlier.prune();
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    /**
     * Reads a backup file.
     *
     * @throws ConfigException if the file is missing, damaged or not a backup, or needs another wrapping key
     */
    public static ClusterBackupFile read(Path file, WrappingKey wrapping) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new ConfigException("there is no file " + file);
        }
        try (InputStream in = Files.newInputStream(file)) {
            Bytes start = Bytes.wrap(in.readNBytes(START_BYTES));
            int most = start.startsWith(MAGIC) || SealingKey.isSealed(start) ? BYTES_MAX : MonStoreBackup.BYTES_MAX;
            if (Files.size(file) > (long) START_BYTES + most) {
                throw new ConfigException(file + " is larger than a backup can be: " + (most >> 20) + " MiB");
            }
            Bytes all = SealingKey.openFile(
                    wrapping, Bytes.concat(List.of(start, Bytes.wrap(in.readNBytes(most)))), file.toString());
            return all.startsWith(MAGIC) ? decode(all) : new ClusterBackupFile(MonStoreBackup.decode(all), null);
        } catch (MalformedInput e) {
            throw new ConfigException(file + " " + e.getMessage());
        }
    }

    private static ClusterBackupFile decode(Bytes file) {
        int end = file.size() - DIGEST_BYTES;
        if (end < MAGIC.size()
                || !ChecksumAlgorithm.SHA256.of(file.slice(0, end)).equals(file.slice(end, DIGEST_BYTES))) {
            throw new MalformedInput("is damaged or incomplete, because its checksum is wrong: use another backup");
        }
        Decoder in = new Decoder(file.slice(0, end)).skip(MAGIC.size());
        return new ClusterBackupFile(
                MonStoreBackup.decode(in.bytes()), in.bool() ? in.get(GatewayMetadataBackup.CODEC) : null);
    }

    @Override
    public String toString() {
        return monitors + (gateway == null ? "" : ", with " + gateway);
    }
}
