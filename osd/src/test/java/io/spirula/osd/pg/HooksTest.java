package io.spirula.osd.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.event.ObjectEvent;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.message.pg.OsdPgCreate2;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.hook.ObjectHook;
import io.spirula.osd.hook.ObjectHookRegistry;
import io.spirula.osd.hook.ProposedWrite;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A pool's hook decides on clients' writes, and hears of those that are durable. */
class HooksTest {
    private final ThreeOsdCluster cluster = new ThreeOsdCluster();
    private final ThreeOsdCluster.Client client = new ThreeOsdCluster.Client();
    private final ShardPgId pg = ShardPgId.replica(new PgId(cluster.map.pools().firstKey(), 0));
    private final List<ObjectEvent> committed = new ArrayList<>();
    private final ArrayDeque<ObjectHook.VerdictCallback> asked = new ArrayDeque<>();
    private BiConsumer<ProposedWrite, ObjectHook.VerdictCallback> decides = (write, answer) -> answer.allow();
    private long tid;

    @BeforeEach
    void thePoolHasAHook() {
        cluster.hooks = ObjectHookRegistry.of(List.of(new ObjectHook() {
            @Override
            public String name() {
                return "guard";
            }

            @Override
            public void before(ProposedWrite write, VerdictCallback answer) {
                decides.accept(write, answer);
            }

            @Override
            public void committed(ObjectEvent event) {
                committed.add(event);
                throw new IllegalStateException("a failure that must not matter");
            }
        }));
        cluster.applicationSettings(Map.of("hooks", "guard"));
        cluster.primary(pg)
                .pgs
                .create(new OsdPgCreate2(2, Map.of(pg, new OsdPgCreate2.CreationStamp(2, Instant.EPOCH)), Map.of()));
        cluster.settle();
    }

    private void send(String object, OsdOpCode code, String data) {
        ObjectId id = ObjectId.head(pg.pg().pool(), Bytes.EMPTY, Bytes.EMPTY, Bytes.of(object), 0);
        cluster.ask(client, cluster.map.epoch(), pg, id, ++tid, 0, ThreeOsdCluster.op(code, Bytes.of(data)));
        cluster.settle();
    }

    /** Returns the results of the answered requests by their numbers. */
    private List<String> answers() {
        return client.answers.stream()
                .map(OsdOpReply.class::cast)
                .map(reply -> reply.tid() + ": " + reply.result())
                .toList();
    }

    private String read(String object) {
        send(object, OsdOpCode.READ, "");
        OsdOpReply reply = (OsdOpReply) client.answers.removeLast();
        return reply.result() < 0
                ? "error " + -reply.result()
                : reply.ops().getFirst().output().utf8();
    }

    @Test
    void itSeesTheWriteAndLaterItsCommit() {
        List<String> seen = new ArrayList<>();
        decides = (write, answer) -> {
            seen.add(write.client() + " " + write.object() + " "
                    + write.operations().getFirst().op() + " "
                    + write.operations().getFirst().input().utf8());
            answer.allow();
        };
        send("a", OsdOpCode.WRITEFULL, "new");
        send("a", OsdOpCode.DELETE, "");
        assertThat(seen).containsExactly("client.4100 a writefull new", "client.4100 a delete ");
        assertThat(committed)
                .extracting(ObjectEvent::kind)
                .containsExactly(ObjectEvent.Kind.CREATE, ObjectEvent.Kind.DELETE);
        assertThat(answers()).containsExactly("1: 0", "2: 0");
    }

    @Test
    void aRefusedWriteHasNoEffect() {
        decides = (write, answer) -> answer.refuse(Errno.EACCES);
        send("a", OsdOpCode.WRITEFULL, "new");
        assertThat(answers()).containsExactly("1: " + -Errno.EACCES);
        assertThat(read("a")).isEqualTo("error " + Errno.ENOENT);
        assertThat(committed).isEmpty();
    }

    @Test
    void anExceptionFailsOnlyItsWrite() {
        decides = (write, answer) -> {
            if (write.object().equals(Bytes.of("bad"))) {
                throw new IllegalStateException("no");
            }
            answer.allow();
        };
        send("bad", OsdOpCode.WRITEFULL, "new");
        send("good", OsdOpCode.WRITEFULL, "new");
        assertThat(answers()).containsExactly("1: " + -Errno.EIO, "2: 0");
    }

    @Test
    void theObjectsLaterRequestsWaitForItsAnswerAndOthersDoNot() {
        decides = (write, answer) -> asked.add(answer);
        send("a", OsdOpCode.APPEND, "1");
        send("a", OsdOpCode.APPEND, "2");
        assertThat(asked).hasSize(1);
        send("a", OsdOpCode.READ, "");
        send("b", OsdOpCode.READ, "");
        assertThat(answers()).containsExactly("4: " + -Errno.ENOENT);
        asked.remove().allow();
        cluster.settle();
        asked.remove().allow();
        cluster.settle();
        assertThat(answers()).containsExactly("4: " + -Errno.ENOENT, "1: 0", "2: 0", "3: 0");
        assertThat(read("a")).isEqualTo("12");
    }

    @Test
    void waitingWritesOfAClientThatIsBlocklistedMeanwhileAreRefused() {
        decides = (write, answer) -> asked.add(answer);
        send("a", OsdOpCode.APPEND, "1");
        send("a", OsdOpCode.APPEND, "2");
        TreeMap<EntityAddr, Instant> blocklist = new TreeMap<>(cluster.map.blocklist());
        blocklist.put(ThreeOsdCluster.Client.ADDRESS, Instant.MAX);
        cluster.next(cluster.map.toBuilder().blocklist(blocklist));
        while (!asked.isEmpty()) {
            asked.remove().allow();
            cluster.settle();
        }
        assertThat(answers()).containsExactly("1: " + -Errno.ESHUTDOWN, "2: " + -Errno.ESHUTDOWN);
    }

    @Test
    void aWriteWithoutAnAnswerFailsAtTheDeadline() {
        decides = (write, answer) -> asked.add(answer);
        send("a", OsdOpCode.WRITEFULL, "late");
        cluster.pass(Duration.ofMillis(999));
        assertThat(answers()).isEmpty();
        cluster.pass(Duration.ofMillis(1));
        assertThat(answers()).containsExactly("1: " + -Errno.ETIMEDOUT);
        asked.remove().allow();
        cluster.settle();
        assertThat(read("a")).isEqualTo("error " + Errno.ENOENT);
        decides = (write, answer) -> answer.allow();
        send("a", OsdOpCode.WRITEFULL, "new");
        assertThat(read("a")).isEqualTo("new");
    }

    @Test
    void aWriteThatWaitsWhenTheIntervalEndsIsAskedAboutAgain() {
        cluster.applicationSettings(Map.of("hooks", "guard", "hook_timeout_ms", "60000"));
        decides = (write, answer) -> asked.add(answer);
        send("a", OsdOpCode.APPEND, "once");
        int replica = cluster.map.pgToUpActing(pg.pg()).acting().getLast();
        cluster.setUp(false, List.of(replica));
        cluster.pass(Duration.ofSeconds(20)); // until the primary's lease has expired
        assertThat(asked).hasSize(2);
        asked.forEach(ObjectHook.VerdictCallback::allow);
        cluster.settle();
        assertThat(answers()).containsExactly("1: 0");
        assertThat(read("a")).isEqualTo("once");
    }

    @Test
    void aPoolWithAHookThatIsNotInstalledTakesNoWrites() {
        cluster.applicationSettings(Map.of("hooks", "guard.other"));
        send("a", OsdOpCode.WRITEFULL, "new");
        assertThat(answers()).containsExactly("1: " + -Errno.EOPNOTSUPP);
        assertThat(read("a")).isEqualTo("error " + Errno.ENOENT);
    }
}
