package io.spirula.rgw.daemon;

import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.RgwConf;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.env.TextFile;
import io.spirula.rgw.admin.UserAdmin;
import io.spirula.rgw.provision.Declared;
import io.spirula.rgw.provision.FileIdentity;
import io.spirula.rgw.provision.PlanReport;
import io.spirula.rgw.provision.ProvisionFile;
import io.spirula.rgw.provision.Provisioner;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.stream.BackgroundTasks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the provisioning file at the start of a gateway: the plan comes before the first user is stored, so that a
 * mistake changes nothing, and the commits come after it. Used on the gateway's main reactor.
 *
 * @param file the name of the file, or an empty text. A gateway without a file withdraws nothing.
 */
public record StartupProvisioning(
        GatewayMetadata metadata,
        ObjectStorage storage,
        EncryptionKeys keys,
        IdGenerator ids,
        BackgroundTasks background,
        Reactor reactor,
        UserAdmin.UserDefaults defaults,
        List<Declared> declared,
        String file) {
    private static final Logger LOG = LoggerFactory.getLogger(StartupProvisioning.class);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(15);
    private static final String TASK = "apply the provisioning file";

    /**
     * Returns the declarations of rgw_provision_file. Fails with a {@link ConfigException}.
     *
     * @param hasRoot whether the gateway manages the first user, and so also honors MINIO_DEFAULT_BUCKETS
     */
    public static List<Declared> read(Config config, Map<String, String> environment, boolean hasRoot) {
        String name = config.get(RgwConf.RGW_PROVISION_FILE);
        List<Declared> declared = List.of();
        if (!name.isEmpty()) {
            try {
                String text = TextFile.read(Path.of(name), ProvisionFile.BYTES_MAX);
                declared = ProvisionFile.parse(name, text, LocalSecrets.beside(Path.of(name), environment));
            } catch (IOException e) {
                throw new ConfigException(String.valueOf(e.getMessage()), e);
            }
        }
        return ProvisionFile.withDefaultBuckets(
                declared, hasRoot ? environment.getOrDefault(ProvisionFile.DEFAULT_BUCKETS, "") : "");
    }

    /** Gives a new store a root with a key, and applies the declarations, as the start of a standalone gateway does. */
    public CompletableFuture<Void> applyWithRoot(User.AccessKey key) {
        return plan(new User(User.FIRST, "").withKey(key))
                .thenCompose(planned -> new InitialAdminUser(metadata, ids, background, true)
                        .find(key)
                        .thenCompose(unused -> commit(planned)));
    }

    /**
     * Checks the declarations against the stored state, and writes nothing.
     *
     * @param root the first user with the key that it is about to get; null if this gateway does not manage that user
     */
    CompletableFuture<Provisioner> plan(@Nullable User root) {
        // The gateway's own file decides, so that no file that a command has applied can prevent a start.
        FileIdentity identity = file.isEmpty() ? null : new FileIdentity(FileIdentity.pathOf(file), true);
        return new Provisioner(metadata, storage.pools(), keys, ids, defaults, declared, identity, root)
                .withoutLaterConflicts(LOG::warn)
                .thenCompose(rest -> rest.plan().thenApply(unused -> rest));
    }

    /**
     * Commits a plan. That goes on in the background if the store is full, because clients need the gateway to free
     * space, and if a standalone gateway can only read. A cluster that does not answer fails the start.
     */
    CompletableFuture<Void> commit(Provisioner planned) {
        return planned.commit(StartupProvisioning::log).exceptionallyCompose(error -> {
            Throwable cause = Futures.cause(error);
            if (!(cause instanceof StoreException.Full
                    || cause instanceof StoreException && storage.store().isLocal())) {
                return CompletableFuture.failedFuture(error);
            }
            background.failed(TASK, cause);
            retryLater();
            return CompletableFuture.allOf();
        });
    }

    private void retryLater() {
        reactor.schedule(
                RETRY_PAUSE,
                () -> background.start(
                        TASK,
                        () -> plan(null)
                                .thenCompose(planned -> planned.commit(StartupProvisioning::log))
                                .whenComplete((unused, error) -> {
                                    if (error != null && Futures.cause(error) instanceof StoreException) {
                                        retryLater();
                                    }
                                })));
    }

    private static void log(PlanReport report) {
        report.lines().forEach(line -> LOG.info("provisioning: {}", line));
    }
}
