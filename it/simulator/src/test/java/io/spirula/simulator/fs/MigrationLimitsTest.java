package io.spirula.simulator.fs;

import static io.spirula.simulator.fs.Tenants.target;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.InlineData;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.it.support.Tier;
import io.spirula.mds.state.MemoryLimits;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that migrations do not carry a key's memory past the limits of a rank. */
@Tag(Tier.Nightly.LIMITS)
class MigrationLimitsTest {
    private static final MemoryLimits LIMITS = new MemoryLimits(24 << 20);

    private final Tenants fs = new Tenants(LIMITS.heapBytes());
    private final SimCephFsClient tenant = fs.client("allow rwp path=/own");

    @BeforeEach
    void startTwoRanks() {
        fs.fs.set("max_mds", "2");
        target(fs.mkdir(fs.admin, "own"));
        fs.pass(20);
    }

    @Test
    void exportsDoNotPileUpTheOpenFilesOfAKeyAtAnotherRank() {
        tenant.ignoresRecalls = true;
        tenant.cache.mayLoseOpenFiles = true;
        long own =
                target(fs.call(tenant, MdsOp.GETATTR, Tenants.GETATTR, "own")).ino();
        for (int round = 0; round < 10; round++) {
            target(fs.mkdir(fs.admin, "own/d" + round));
            for (int i = 0; i < 30; i++) {
                FilePath file = FilePath.of(own, "d" + round + "/f" + i);
                target(fs.call(tenant, MdsOp.CREATE, Tenants.WRITE, file));
                target(fs.await(fs.start(
                        tenant, MdsOp.SETXATTR, Tenants.SETXATTR, file, Tenants.path("user.k"), "v".repeat(60_000))));
            }
            target(fs.setxattr(fs.admin, "own/d" + round, "ceph.dir.pin", "1"));
            fs.pass(5);
        }

        assertThat(tenant.isLost()).isFalse();
        assertThat(fs.rank(1).subtrees()).hasSize(10);
        assertThat(fs.rank(1).sessions()).allMatch(session -> session.account.usedBytes() < LIMITS.poolBytes() * 7 / 4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRevocationOfAllItsCapsDoesNotDisconnectAClientWithinItsShare(boolean isExport) {
        tenant.ignoresRecalls = true;
        for (int i = 0; i < 80; i++) {
            target(fs.call(tenant, MdsOp.CREATE, Tenants.WRITE, "own/f" + i));
            target(fs.setxattr(tenant, "own/f" + i, "user.k", "v".repeat(60_000)));
        }
        fs.pass(2);

        target(
                isExport
                        ? fs.setxattr(fs.admin, "own", "ceph.dir.pin", "1")
                        : fs.call(fs.admin, MdsOp.MKSNAP, RequestArgs.NONE, "/s"));
        fs.pass(5);

        assertThat(tenant.isLost()).isFalse();
        assertThat(fs.rank(1).subtrees()).hasSize(isExport ? 1 : 0);
    }

    @Test
    void anExportOfFilesWithInlineDataDoesNotDisconnectAClientWithinItsShare() {
        fs.fs.command(
                Json.object()
                        .put("prefix", "fs set")
                        .put("fs_name", "a")
                        .put("var", "inline_data")
                        .put("val", "true")
                        .put("yes_i_really_really_mean_it", true),
                "");
        fs.pass(5);
        tenant.ignoresRecalls = true;
        tenant.cache.mayLoseOpenFiles = true;
        for (int i = 0; i < 80; i++) {
            long ino = target(fs.call(tenant, MdsOp.CREATE, Tenants.WRITE, "own/f" + i))
                    .ino();
            ClientCache.CachedInode file = requireNonNull(tenant.cache.nodes.get(ino));
            file.inline = new InlineData(2, Bytes.zeros(60_000));
            file.size = file.size.withBytes(60_000);
            file.dirty = CapBits.FILE_WRITE;
            tenant.cache.update(file);
            file.inline = InlineData.OMITTED; // Real clients send the data only with a flush.
        }
        fs.pass(2);

        target(fs.setxattr(fs.admin, "own", "ceph.dir.pin", "1"));
        fs.pass(5);

        assertThat(tenant.isLost()).isFalse();
        assertThat(fs.rank(1).subtrees()).hasSize(1);
    }

    @Test
    void thePathsOfAllSubtreesHaveALimitedNumberOfLevels() {
        String deep = "own";
        for (int i = 0; i < 198; i++) {
            deep += "/d";
            target(fs.mkdir(tenant, deep));
        }
        for (int i = 0; i < 12; i++) {
            target(fs.mkdir(tenant, deep + "/" + i));
            target(fs.setxattr(tenant, deep + "/" + i, "ceph.dir.pin", "1"));
        }
        fs.pass(5);

        assertThat(fs.rank(1).subtrees()).hasSize(7);
        target(fs.mkdir(tenant, deep + "/11/served"));
    }

    @Test
    void subtreesWithLongPathsOfTheirOwnReturnInSeveralSteps() {
        for (int i = 0; i < 7; i++) {
            String deep = "own/" + i;
            for (int level = 0; level < 198; level++, deep += "/d") {
                target(fs.mkdir(fs.admin, deep));
            }
            target(fs.mkdir(fs.admin, deep));
            target(fs.setxattr(fs.admin, deep, "ceph.dir.pin", "1"));
        }
        fs.pass(5);
        assertThat(fs.rank(1).subtrees()).hasSize(7);

        var snapshot = fs.admin.call(MdsOp.MKSNAP, RequestArgs.NONE, "/s", "", "");
        while (fs.rank(1).subtrees().size() == 7) {
            fs.simulation.step();
        }

        assertThat(fs.rank(1).subtrees()).isNotEmpty();
        target(fs.await(snapshot));
    }
}
