package io.spirula.it.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.mon.store.RocksKeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import io.spirula.testing.rados.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the runbook's commands for OBJECT_DAMAGED, MDS_DAMAGE and MON_STORE_DAMAGED on a cluster with that damage. */
@SystemTest
@Tag(Tier.Nightly.RESCUE)
class DamageRunbookTest {
    /** The runbook's commands for a packaged installation get their equivalents for vstart. */
    private static final String SITE = """
            export CEPH_CONF=/tmp/c/ceph.conf
            await() { timeout 120 bash -c "until $1; do sleep 0.5; done"; }
            raised() { await "ceph health detail | grep -q $1"; ceph health detail; }
            ended() { await "ceph health detail > /tmp/health && ! grep -q $1 /tmp/health"; }
            systemctl() { vstart $1 --dir /tmp/c mon.${2#*@}; }
            runuser() { "${@:4}"; }
            """;

    private static final String DAMAGE_OBJECTS = """
            ceph osd erasure-code-profile set two k=2 m=1 crush-failure-domain=osd
            ceph osd pool create shards 1 1 erasure two
            ceph config set global mon_allow_pool_size_one true
            ceph osd pool create single 1
            ceph osd pool set single size 1 --yes-i-really-mean-it
            head -c 100000 /dev/urandom > /tmp/data
            for pool in shards single; do rados -p $pool put bad /tmp/data; rados -p $pool put good /tmp/data; done
            sleep 3
            vstart stop --dir /tmp/c osd.0 osd.1 osd.2
            for osd in 0 1 2; do
                tool="ceph-objectstore-tool --data-path /tmp/c/osd.$osd"
                $tool --op list bad | while read -r object; do
                    [[ $object == '["1.0s0'* ]] || $tool "$object" set-bytes /tmp/c/ceph.conf
                done
            done
            vstart start --dir /tmp/c osd.0 osd.1 osd.2
            for pool in shards single; do ! rados -p $pool get bad /tmp/got; done
            await 'ceph health detail | grep -c :bad:head | grep -q 2'
            raised OBJECT_DAMAGED
            """;

    private static final String DAMAGE_DIRECTORY = """
            ceph fs volume create a
            await 'ceph fs subvolumegroup create a kept'
            ceph tell mds.a:0 flush journal
            rados -p cephfs.a.meta rm directory.1
            ceph mds fail a:0
            await 'ceph tell mds.a:0 scrub start / recursive'
            raised MDS_DAMAGE
            """;

    @TempDir
    Path temp;

    @SuppressWarnings("NullAway.Init")
    private GuidePage runbook;

    @Test
    void theCommandsEndTheChecksAndKeepIntactData() throws IOException {
        runbook = new GuidePage("operate/health-checks.md", temp);
        try {
            run("vstart start --dir /tmp/c --mons 3 --osds 3 --mds 1 --port " + FreePorts.row(3));
            giveUpOrReplaceObjects();
            repairDirectory();
            replaceMonitorStore();
        } finally {
            runbook.run("vstart destroy --dir /tmp/c");
        }
    }

    private void giveUpOrReplaceObjects() {
        assertThat(run(DAMAGE_OBJECTS)).contains("recovery_unfound");
        List<String> commands = runbook.blocks("OBJECT_DAMAGED");
        assertThat(run(commands.getFirst().replace("PG", "1.0"))).contains("\"bad\"");
        run(commands.getLast().replace("PG", "2.0").replace("POOL put OBJECT FILE", "single put bad /tmp/data"));
        run("ended OBJECT_DAMAGED");
        assertThat(run("rados -p shards ls")).isEqualTo("good\n");
        run("rados -p shards get good - | cmp /tmp/data; rados -p single get bad - | cmp /tmp/data");
    }

    private void repairDirectory() {
        assertThat(run(DAMAGE_DIRECTORY)).contains("Metadata damage detected");
        run(runbook.blocks("MDS_DAMAGE").getFirst().replace("FS", "a"));
        assertThat(run("ended MDS_DAMAGE; ceph fs subvolumegroup ls a")).contains("kept");
    }

    private void replaceMonitorStore() {
        run("ceph config-key set key right");
        List<String> ways = runbook.blocks("MON_STORE_DAMAGED");
        assertThat(ways).hasSize(2);
        for (String commands : ways) {
            run("vstart stop --dir /tmp/c mon.b");
            try (RocksKeyValueStore store = RocksKeyValueStore.open(temp.resolve("c/mon.b/store.db"))) {
                store.apply(new StoreTransaction().put("mon_config_key", "key", Bytes.of("wrong")));
            }
            run("vstart start --dir /tmp/c mon.b; await 'ceph mon stat | grep -q 0,1,2'; ceph mon scrub");
            assertThat(run("raised MON_STORE_DAMAGED")).contains("mon.b differs from other monitors");
            run(commands.replace("/var/lib/ceph/mon/ceph-", "/tmp/c/mon.").replace("/var/lib/ceph/mon/", "/tmp/"));
            run("ended MON_STORE_DAMAGED; await 'ceph mon stat | grep -q 0,1,2'");
        }
    }

    private String run(String commands) {
        return runbook.run(SITE + commands).ok().out();
    }
}
