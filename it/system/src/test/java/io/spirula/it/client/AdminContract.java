package io.spirula.it.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.it.interop.Await;
import io.spirula.librados.RadosException;
import io.spirula.librados.admin.Admin;
import io.spirula.librados.admin.Health;
import io.spirula.librados.admin.Pool;
import io.spirula.librados.admin.Quota;
import io.spirula.librados.admin.Status;
import io.spirula.librados.admin.Usage;
import io.spirula.librados.admin.User;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Adds the tests of typed administration. */
abstract class AdminContract extends StriperContract {
    @Test
    void aPoolHasTheSettingsAndTheUsageThatItWasGiven() {
        Admin admin = Admin.of(rados);
        for (int attempt = 0; attempt < 2; attempt++) {
            admin.createPool("tenant", "photos");
            admin.setQuota("tenant", Quota.NONE.withBytes(5L << 40).withObjects(7));
            admin.setPoolOption("tenant", "size", "2");
        }
        Pool pool = admin.pool("tenant");
        assertThat(pool.quota()).isEqualTo(new Quota(5L << 40, 7));
        assertThat(pool.applications()).containsExactly("photos");
        assertThat(pool.size()).isEqualTo(2);
        assertThat(pool.id()).isEqualTo(rados.poolId("tenant"));
        assertThatThrownBy(() -> admin.createPool("tenant", "other"))
                .isInstanceOf(RadosException.PermissionDenied.class);
        assertThatThrownBy(() -> admin.createErasureCodedPool("tenant", "photos", "default"))
                .hasMessageStartingWith("EINVAL");
        assertThatThrownBy(() -> admin.setQuota("none", Quota.NONE)).isInstanceOf(RadosException.NotFound.class);
        assertThatThrownBy(() -> admin.pool("none")).isInstanceOf(RadosException.NotFound.class);

        rados.ioCtx("tenant").writeFull("object", new byte[MIB]);
        Await.that(
                "the pool's usage",
                () -> String.valueOf(admin.usage().pools().get("tenant")),
                usage -> usage.contains("objects=1, storedBytes=" + MIB));
        Usage usage = admin.usage();
        assertThat(usage.availableBytes()).isPositive().isLessThan(usage.totalBytes());
    }

    @Test
    void aUserIsCreatedChangedAndRemoved() {
        Admin admin = Admin.of(rados);
        Map<String, String> caps = Map.of("mon", "allow r, allow command \"osd stat\"", "osd", "allow rw pool=data");
        User user = admin.createUser("client.tenant", caps);
        assertThat(user.caps()).isEqualTo(caps);
        assertThat(user.toString()).doesNotContain(user.key());
        assertThat(admin.createUser("client.tenant", caps)).isEqualTo(user);
        assertThatThrownBy(() -> admin.createUser("client.tenant", Map.of("mon", "allow *")))
                .hasMessageStartingWith("EINVAL");

        admin.setCaps("client.tenant", Map.of("mon", "allow r"));
        assertThat(admin.users()).contains(new User("client.tenant", user.key(), Map.of("mon", "allow r")));

        admin.removeUser("client.tenant");
        admin.removeUser("client.tenant");
        assertThatThrownBy(() -> admin.user("client.tenant")).isInstanceOf(RadosException.NotFound.class);
    }

    @Test
    void theStatusAndTheHealthShowAFlag() {
        Admin admin = Admin.of(rados);
        command("osd set", "'key': 'noout'");
        Await.that("the health check", () -> admin.health().toString(), health -> health.contains("OSDMAP_FLAGS"));
        assertThat(admin.health().checks())
                .filteredOn(check -> check.code().equals("OSDMAP_FLAGS"))
                .singleElement()
                .matches(check -> check.severity() == Health.Severity.WARNING && !check.isMuted())
                .matches(check -> check.summary().contains("noout"));
        Status status = admin.status();
        assertThat(status.health().severity()).isNotEqualTo(Health.Severity.OK);
        assertThat(status.quorum()).hasSize(status.monitors());
        assertThat(status.osds()).isEqualTo(3);
        command("osd unset", "'key': 'noout'");
    }
}
