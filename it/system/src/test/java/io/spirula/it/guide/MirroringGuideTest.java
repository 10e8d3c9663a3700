package io.spirula.it.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.Errno;
import io.spirula.it.interop.Await;
import io.spirula.it.interop.Shell;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.IoCtx;
import io.spirula.librados.LockRequest;
import io.spirula.librados.Rados;
import io.spirula.librados.Watch;
import io.spirula.testing.rados.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/operate/rbd-mirroring.md with upstream rbd-mirror. The script it/longrun/mirror-images has more cases,
 * and upstream sites.
 */
@SystemTest
@Tag(Tier.Nightly.SITES)
class MirroringGuideTest {
    /** Shortens the daemons' waits, and defines the test's own steps. */
    private static final String PRELUDE = """
            export CEPH_ARGS='--rbd-mirror-journal-poll-age=1 --rbd-mirror-pool-replayers-refresh-interval=1'
            CEPH_ARGS+=' --rbd-mirror-image-state-check-interval=1'
            step() { /usr/bin/python3 src/test/resources/interop/rbd_mirror.py "$@"; }
            """;

    private String sites = "";

    @Test
    void imagesFollowAPlannedChangeOfSitesAndADisaster(@TempDir Path temp) throws IOException, InterruptedException {
        Prerequisites.installed("ceph-common rbd-mirror", "/usr/bin/rbd", "/usr/bin/rbd-mirror");
        GuidePage guide = new GuidePage("operate/rbd-mirroring.md", temp);
        List<String> start = guide.blocks("Mirroring disk images to another site");
        sites = PRELUDE + start.get(1);
        try {
            int port = FreePorts.row(2);
            guide.run(start.getFirst().replace("13400", "" + port).replace("13410", "" + (port + 1)))
                    .ok();
            run(guide, "for s in east west; do $s ceph config set osd osd_client_watch_timeout 7; done");
            run(guide, String.join("", guide.blocks("Joining two sites")));
            List<String> mirroring = guide.blocks("Mirroring an image");
            run(guide, mirroring.getFirst());
            run(guide, "east step write 1; east step schedule");
            until(guide, "west step has 1");
            aHolderThatTakesNoSnapshotsIsAskedForTheLock(guide, temp.resolve("east/ceph.conf"));
            Await.that(
                    "healthy",
                    () -> run(guide, mirroring.get(1)),
                    text -> text.contains("daemon health: OK")
                            && text.contains("rbd-mirror: 1 daemon active (1 hosts)"));

            List<String> planned = guide.blocks("Changing sites as planned");
            run(guide, planned.get(0));
            until(guide, planned.get(1));
            run(guide, "west step write 2; west step snapshot");
            until(guide, "east step has 2");

            List<String> disaster = guide.blocks("After a disaster");
            run(guide, "kill -STOP $(cat /tmp/east/mirror.pid); west step write 3; kill -9 $(cat /tmp/west/run/*.pid)");
            run(guide, disaster.get(0) + "east step has 2; east step write 4; east step snapshot");
            run(guide, "vstart start --dir /tmp/west\n" + disaster.get(1));
            until(guide, disaster.get(2));
            run(guide, disaster.get(3));
            until(guide, "west step has 4");
        } finally {
            guide.run(
                    "set +e; for s in /tmp/{east,west}; do kill -9 $(cat $s/mirror.pid); vstart destroy --dir $s; done");
        }
    }

    /** Holds an image's lock as the kernel's client does, which refuses all requests but that for the lock. */
    private void aHolderThatTakesNoSnapshotsIsAskedForTheLock(GuidePage guide, Path conf) throws InterruptedException {
        try (Rados rados = Rados.builder().conf(conf).connect()) {
            IoCtx pool = rados.ioCtx("alone");
            String id = new Decoder(pool.exec(Bytes.of("rbd_id.idle"), "rbd", "get_id", Bytes.EMPTY)).string();
            Bytes header = Bytes.of("rbd_header." + id);
            Semaphore requests = new Semaphore(0);
            try (Watch watch = pool.watch(header, notification -> {
                boolean wantsLock = new Decoder(notification.payload()).skip(6).i32() == 2;
                notification.acknowledge(new Encoder()
                        .struct(1, 1, out -> out.u32(wantsLock ? 0 : -Errno.EOPNOTSUPP))
                        .toBytes());
                if (wantsLock) {
                    requests.release();
                }
            })) {
                String cookie = "auto " + watch.cookie();
                LockRequest lock = LockRequest.of("rbd_lock").withCookie(cookie).withTag("internal");
                pool.lockExclusive(header, lock);
                String list = "east rbd snap ls --all alone/idle | tail -n 1 ";
                String before = run(guide, list);
                run(guide, "east step make_due");
                assertThat(requests.tryAcquire(2, TimeUnit.MINUTES)).isTrue();
                pool.unlock(header, "rbd_lock", cookie);
                Await.that("snapshot taken", () -> run(guide, list), now -> !now.equals(before));
            }
        }
    }

    private String run(GuidePage guide, String commands) {
        return guide.run(sites + commands).ok().out();
    }

    private void until(GuidePage guide, String commands) {
        Await.that(commands, () -> complaint(guide.run(sites + commands)), String::isEmpty);
    }

    private static String complaint(Shell.Result result) {
        return result.code() == 0 ? "" : result.toString();
    }
}
