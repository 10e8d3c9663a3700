package io.spirula.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.event.ObjectEvent;
import io.spirula.it.support.Tier;
import io.spirula.librados.EventPage;
import io.spirula.librados.EventPosition;
import io.spirula.librados.IoCtx;
import io.spirula.librados.ListedObject;
import io.spirula.librados.Rados;
import io.spirula.testing.InProcessCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A reader gets each write of a pool once, in order, while OSDs stop and start and placement groups split. */
@Tag(Tier.CI)
class EventsOfPoolTest {
    private static final int OBJECTS = 20;

    private final Map<String, List<String>> written = new TreeMap<>();
    private final Map<String, List<String>> read = new TreeMap<>();
    private EventPosition position = EventPosition.START;

    private static void command(Rados rados, String prefix, String arguments) {
        rados.monCommand("{\"prefix\":\"" + prefix + "\",\"pool\":\"data\"," + arguments + "}")
                .orThrow();
    }

    private void writeAll(IoCtx io) {
        for (int i = 0; i < OBJECTS; i++) {
            String name = "object-" + i;
            List<String> events = written.computeIfAbsent(name, n -> new ArrayList<>());
            if (events.size() % 7 == 6) {
                io.remove(Bytes.of(name));
                events.add("DELETE 0");
            } else {
                io.writeFull(Bytes.of(name), Bytes.zeros(events.size()));
                events.add((events.size() % 7 == 0 ? "CREATE " : "MODIFY ") + events.size());
            }
        }
    }

    /** Reads up to {@code pages} pages. Continues from the text of the position, as after a restart. */
    private void readSome(IoCtx io, int pages) {
        for (int i = 0; i < pages; i++) {
            EventPage page = io.events(EventPosition.parse(position.toString()), 5);
            assertThat(page.isGap()).isFalse();
            for (ObjectEvent event : page.events()) {
                assertThat(event.client()).isEqualTo("client.admin");
                read.computeIfAbsent(event.object().utf8(), n -> new ArrayList<>())
                        .add(event.kind() + " " + event.size());
            }
            position = page.next();
            if (page.events().isEmpty()) {
                return;
            }
        }
    }

    private static boolean hasPgs(Rados rados, int count) {
        return rados.monCommand("{\"prefix\":\"osd pool get\",\"pool\":\"data\",\"var\":\"pg_num\"}")
                .orThrow()
                .output()
                .utf8()
                .contains("pg_num: " + count + "\n");
    }

    @Test
    void allAreReadInOrder() {
        try (InProcessCluster cluster = InProcessCluster.builder()
                        .osds(3)
                        .poolPlacementGroups(4)
                        .start();
                Rados rados = cluster.connect()) {
            rados.createPool("data");
            command(rados, "osd pool application enable", "\"app\":\"spirula\"");
            assertThatThrownBy(() -> command(
                            rados,
                            "osd pool application set",
                            "\"app\":\"spirula\",\"key\":\"events\",\"value\":\"on\""))
                    .hasMessageContaining("needs a number");
            command(rados, "osd pool application set", "\"app\":\"spirula\",\"key\":\"events\",\"value\":\"1000000\"");
            IoCtx io = rados.ioCtx("data");
            for (int osd = 0; osd < 3; osd++) {
                writeAll(io);
                cluster.stopOsd(osd);
                writeAll(io);
                readSome(io, 1);
                cluster.startOsd(osd);
                writeAll(io);
            }
            io.acknowledgeEvents(position);
            command(rados, "osd pool set", "\"var\":\"pg_num\",\"val\":\"16\"");
            while (!hasPgs(rados, 16)) {
                writeAll(io);
                readSome(io, 1);
            }
            writeAll(io);
            io.writeFull(Bytes.of("remains"), Bytes.EMPTY);
            written.put("remains", List.of("CREATE 0"));
            readSome(io, Integer.MAX_VALUE);
            assertThat(read).isEqualTo(written);

            assertThat(io.withAllNamespaces().objects().map(ListedObject::namespace))
                    .containsOnly(Bytes.EMPTY);
            IoCtx events = io.withNamespace(".spirula-events");
            long before = events.objects().count();
            io.acknowledgeEvents(position);
            assertThat(events.objects().count()).isLessThan(before).isLessThanOrEqualTo(16);

            command(rados, "osd pool application set", "\"app\":\"spirula\",\"key\":\"events\",\"value\":\"1\"");
            for (int osd = 0; osd < 3; osd++) {
                cluster.stopOsd(osd); // each interval begins with a new event object
                writeAll(io);
                cluster.startOsd(osd);
                writeAll(io);
            }
            assertThat(io.events(position, 5).isGap()).isTrue();
        }
    }
}
