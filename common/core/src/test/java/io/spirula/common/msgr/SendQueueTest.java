package io.spirula.common.msgr;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.message.Payload;
import io.spirula.common.message.cephfs.ClientSession;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SendQueueTest {
    private static final Bytes DATA = Bytes.of("some data");

    private final AtomicInteger givenBack = new AtomicInteger();
    private final SendQueue queue = new SendQueue();

    private void addLent() {
        ByteBuffer buffer =
                ByteBuffer.allocateDirect(DATA.size()).put(DATA.toArray()).flip();
        Bytes lent = PooledBuffer.wrap(buffer, DATA.sums(), givenBack::incrementAndGet);
        queue.add(new Payload(1, 1, 1, 0, 0, 0, Bytes.EMPTY, Bytes.EMPTY, lent));
    }

    private void send() {
        queue.writeNext(true, SendQueueTest::checkData);
    }

    private static void checkData(Payload payload) {
        assertThat(PooledBuffer.view(payload.data())).isEqualTo(DATA.asReadOnlyBuffer());
    }

    @Test
    void lentDataCanBeSentAgainUntilItIsAcknowledged() {
        addLent();
        send();
        queue.requeueSent();
        send();
        assertThat(givenBack).hasValue(0);

        queue.acknowledged(1);
        assertThat(givenBack).hasValue(1);
    }

    @Test
    void lentDataOfALossySessionIsGivenBackOnceItIsWritten() {
        addLent();
        queue.writeNext(false, SendQueueTest::checkData);

        assertThat(givenBack).hasValue(1);
    }

    @Test
    void lentDataIsGivenBackIfItsMessageIsNotRepeated() {
        for (int i = 0; i < 2; i++) {
            addLent();
            send();
        }
        addLent();
        queue.requeueSent();
        queue.discardUpTo(1);
        assertThat(givenBack).hasValue(1);
        queue.reset();
        assertThat(givenBack).hasValue(2);
        send();
        queue.clear();
        assertThat(givenBack).hasValue(3);
    }

    @Test
    void aMessageCountsUntilItIsAcknowledged() {
        SendQueue counted = new SendQueue();
        counted.add(ClientSession.TYPE.encode(ClientSession.of(ClientSession.RENEWCAPS, 1)));
        long queued = counted.bytes();
        counted.writeNext(true, payload -> {});
        assertThat(counted.bytes()).isPositive().isEqualTo(queued);

        counted.acknowledged(1);
        assertThat(counted.bytes()).isZero();
    }
}
