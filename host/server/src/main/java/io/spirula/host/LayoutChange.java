package io.spirula.host;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.ConfigValueParser;
import io.spirula.common.config.RgwConf;
import io.spirula.common.env.Futures;
import io.spirula.common.kms.WrappingKey;
import io.spirula.common.types.EntityName;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosEnvironment;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.Layout;
import io.spirula.mgr.plan.LayoutPlan;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.migration.PoolMigration;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;

/**
 * The command {@code spirula change-layout}: creates the pool for a layout, and moves the S3 data there.
 *
 * @param uploadWait the time after which uploads that have begun in the old pool fail
 */
public record LayoutChange(Layout layout, boolean isDryRun, Duration uploadWait, PrintStream out) {
    /** A new pool needs a rule, the rule's number of tries, and the pool itself. */
    private static final int CREATION_STEPS = 3;

    /**
     * Changes the layout of a running cluster, or continues an interrupted change.
     *
     * @param conf a ceph.conf with the administrator's key
     * @throws ConfigException if the change is refused or cannot go on
     * @throws RadosException if the cluster does not answer
     */
    public void run(Path conf, RadosEnvironment environment) {
        try (var admin =
                new ClusterAdmin(ClusterAdmin.secure(Rados.builder().isolated().conf(conf))
                        .environment(environment)
                        .connect())) {
            LayoutPlan plan = LayoutPlan.of(admin.state(), layout);
            out.println(plan.describe());
            String option = RgwConf.RGW_GC_OBJ_MIN_WAIT.name();
            Duration garbageDelay = ConfigValueParser.span(
                    option,
                    admin.ask(ClusterCommand.of("config get", "who", "client.rgw", "key", option))
                            .asText());
            try (RadosStore store =
                    Futures.await(RadosStore.open(admin.rados(), environment, RadosStoreSettings.DEFAULT))) {
                run(
                        admin,
                        plan,
                        Futures.await(GatewayStorageLayer.open(
                                store,
                                environment.reactor().clock(),
                                new SecureRandom(),
                                garbageDelay,
                                EncryptionSettings.DEFAULT.with(
                                        WrappingKey.of(Config.of(EntityName.client("admin"), CephConf.load(conf)))),
                                environment.reactor())));
            }
        } catch (StoreException e) {
            throw new ConfigException(String.valueOf(e.getMessage()), e);
        }
    }

    private void run(ClusterAdmin admin, LayoutPlan plan, GatewayStorageLayer gateway) {
        PoolMigration migration = Futures.await(PoolMigration.plan(
                gateway.metadata(),
                gateway.storage(),
                gateway.ids(),
                gateway.background(),
                PoolMigration.STANDARD,
                plan.pool(),
                out::println));
        JsonNode pools = admin.ask(ClusterCommand.of("df")).path("pools");
        Futures.await(migration.checkSpace(space -> {
            space.assumePool(plan.pool(), layout.size(), 1.0 / layout.k());
            for (JsonNode pool : pools) {
                String name = pool.path("name").asText();
                space.add(name, (long) (pool.at("/stats/stored").asLong() * (plan.growth(name) - 1)));
            }
        }));
        if (isDryRun) {
            return;
        }
        for (int step = 0; step < CREATION_STEPS; step++) {
            LayoutPlan.of(admin.state(), layout).creation().forEach(admin::run);
        }
        plan.beginning().forEach(admin::run);
        Futures.await(migration.run(uploadWait));
        plan.completion().forEach(admin::run);
        boolean addsCopies = plan.growth(GatewayPools.INDEX) > 1;
        out.println(
                "the layout is " + layout + (addsCopies ? "; 'ceph -s' shows how the further copies are added" : ""));
    }
}
