package io.spirula.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.NotifyReplies;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.Notification;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.librados.WatchHandler;
import io.spirula.testing.InProcessCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests one object with a thousand watchers, as the header of a disk image that many hosts have open. */
@Tag(Tier.Nightly.LIMITS)
class ManyWatchersTest {
    private static final int CLIENTS = 4;
    private static final int WATCHERS = 1000;
    private static final int NOTIFICATIONS = 200;
    private static final int AT_ONCE = 20;
    private static final Bytes OBJECT = Bytes.of("header");

    private static final WatchHandler ANSWERS = new WatchHandler() {
        @Override
        public void notified(Notification notification) {
            notification.acknowledge(notification.payload());
        }

        @Override
        public void lost(long cookie, RadosException why) {}
    };

    @Test
    void allWatchersAnswerAllNotifications() {
        try (InProcessCluster cluster = InProcessCluster.builder().osds(1).start();
                Rados notifier = cluster.connect()) {
            notifier.createPool("pool");
            AsyncIoCtx io = notifier.ioCtx("pool").async();
            io.writeFull(OBJECT, Bytes.of("data")).join();
            List<Rados> clients = new ArrayList<>();
            try {
                List<CompletableFuture<?>> watches = new ArrayList<>();
                for (int i = 0; i < CLIENTS; i++) {
                    Rados client = cluster.connect();
                    clients.add(client);
                    AsyncIoCtx watching = client.ioCtx("pool").async();
                    for (int n = 0; n < WATCHERS / CLIENTS; n++) {
                        watches.add(watching.watch(OBJECT, ANSWERS));
                    }
                }
                watches.forEach(CompletableFuture::join);
                for (int begun = 0; begun < NOTIFICATIONS; begun += AT_ONCE) {
                    List<CompletableFuture<NotifyReplies>> some = new ArrayList<>();
                    for (int i = 0; i < AT_ONCE; i++) {
                        some.add(io.notify(OBJECT, Bytes.of("changed")));
                    }
                    for (CompletableFuture<NotifyReplies> one : some) {
                        assertThat(one.join().replies().size())
                                .as("%s", one.join().missed())
                                .isEqualTo(WATCHERS);
                        assertThat(one.join().missed()).isEmpty();
                    }
                }
            } finally {
                clients.forEach(Rados::close);
            }
        }
    }
}
