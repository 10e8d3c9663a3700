package io.spirula.common.maps;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.PgId;
import io.spirula.crush.CrushMap;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the removal of invalid upmaps with repeated runs of upstream Ceph's {@code osdmaptool --upmap-cleanup}, on
 * random maps. The tool's output is recorded; {@code -Dspirula.record=upmaps} runs the installed tool again.
 */
class UpmapCleanupTest {
    private static final int MAPS = Integer.getInteger("spirula.maps", 60);
    private static final String ANSWERS = "/osdmap/upmap-cleanup.txt";
    private static final boolean RECORDS =
            System.getProperty("spirula.record", "").equals("upmaps");

    private static OsdMap cleaned(OsdMap map) {
        OsdMapIncremental.Builder changes = OsdMapIncremental.after(map);
        UpmapCleanup.of(map).addTo(changes);
        return map.apply(changes.build());
    }

    /** Formats the upmaps of a map, one per line. */
    private static String print(long seed, OsdMap map) {
        StringBuilder text = new StringBuilder("map " + seed + "\n");
        map.pgUpmap()
                .forEach(
                        (pg, osds) -> text.append(pg).append(" = ").append(osds).append('\n'));
        map.pgUpmapItems().forEach((pg, items) -> {
            text.append(pg);
            items.forEach(i -> text.append(' ').append(i.from()).append("->").append(i.to()));
            text.append('\n');
        });
        return text.toString();
    }

    @Test
    void aRandomMapKeepsTheMappingsThatUpstreamKeeps(@TempDir Path dir) throws IOException, InterruptedException {
        if (RECORDS) {
            StringBuilder text = new StringBuilder();
            for (long seed = 1; seed <= MAPS; seed++) {
                text.append(print(seed, withoutCrowded(cleanedByUpstream(withoutCrowded(RandomUpmaps.of(seed)), dir))));
            }
            Files.writeString(Path.of("src/test/resources" + ANSWERS), text);
            return;
        }
        StringBuilder ours = new StringBuilder();
        for (long seed = 1; seed <= MAPS; seed++) {
            ours.append(print(seed, cleaned(RandomUpmaps.of(seed))));
        }
        try (InputStream in = Objects.requireNonNull(UpmapCleanupTest.class.getResourceAsStream(ANSWERS))) {
            assertThat(ours.toString()).isEqualTo(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /** Returns the map after repeated cleanups by upstream Ceph's osdmaptool, as successive epochs would apply them. */
    private static OsdMap cleanedByUpstream(OsdMap map, Path dir) throws IOException, InterruptedException {
        Path file = dir.resolve("osdmap");
        Path commands = dir.resolve("commands");
        while (true) {
            Files.write(file, map.encoded().toArray());
            Files.writeString(commands, "");
            int code = new ProcessBuilder("osdmaptool", file.toString(), "--upmap-cleanup", commands.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor();
            assertThat(code).isZero();
            List<String> lines = Files.readAllLines(commands);
            if (lines.isEmpty()) {
                return map;
            }
            map = carriedOut(map, lines);
        }
    }

    /**
     * Returns the map without upmaps that Spirula removes and upstream Ceph keeps: those that place more OSDs in a
     * bucket than the rule's next step chooses there.
     */
    private static OsdMap withoutCrowded(OsdMap map) {
        OsdMapIncremental.Builder changes = OsdMapIncremental.after(map);
        PgMapping mapping = new PgMapping(map);
        map.pools()
                .forEach((id, pool) -> IntStream.range(0, pool.pgNum())
                        .mapToObj(seed -> new PgId(id, seed))
                        .filter(pg ->
                                isCrowded(map.crushMap(), pool.crushRule(), mapping.upmapped(pg, mapping.raw(pg))))
                        .forEach(pg -> changes.removePgUpmap(pg).removePgUpmapItems(pg)));
        return map.apply(changes.build());
    }

    private static boolean isCrowded(CrushMap crush, int rule, List<Integer> osds) {
        Map<Integer, Integer> byHost = new HashMap<>();
        Map<Integer, Integer> byRack = new HashMap<>();
        for (int osd : osds.contains(UpActing.NONE) ? List.<Integer>of() : osds) {
            int host = Objects.requireNonNull(crush.parent(osd)).id();
            byHost.merge(host, 1, Integer::sum);
            byRack.merge(Objects.requireNonNull(crush.parent(host)).id(), 1, Integer::sum);
        }
        return switch (Objects.requireNonNull(crush.ruleName(rule))) {
            case "hosts-then-osds" -> byHost.values().stream().anyMatch(n -> n > 1);
            case "two-racks" -> byRack.values().stream().anyMatch(n -> n > 2);
            default -> false;
        };
    }

    private static OsdMap carriedOut(OsdMap map, List<String> commands) {
        OsdMapIncremental.Builder changes = OsdMapIncremental.after(map);
        for (String command : commands) {
            String[] words = command.split(" "); // Parses lines such as "ceph osd rm-pg-upmap-items 1.0".
            PgId pg = PgId.parse(words[3]);
            switch (words[2]) {
                case "rm-pg-upmap" -> changes.removePgUpmap(pg);
                case "rm-pg-upmap-items" -> changes.removePgUpmapItems(pg);
                default -> {
                    List<UpmapItem> items = new ArrayList<>();
                    for (int i = 4; i + 1 < words.length; i += 2) {
                        items.add(new UpmapItem(Integer.parseInt(words[i]), Integer.parseInt(words[i + 1])));
                    }
                    changes.putPgUpmapItems(pg, items);
                }
            }
        }
        return map.apply(changes.build());
    }

    @Test
    void onlyTheUpmapsThatAChangeConcernsAreCheckedAgain() {
        for (int seed = 0; seed < 20; seed++) {
            OsdMap map = RandomUpmaps.of(seed);
            assertThat(UpmapCleanup.since(Racks.down(map, 0), map).dropped().keySet())
                    .allMatch(pg -> map.pool(pg.pool()) == null);
            TreeMap<Long, PgPool> resized = new TreeMap<>(map.pools());
            resized.replaceAll(
                    (id, pool) -> pool.toBuilder().size(pool.size() + 1).build());
            for (OsdMap before : List.of(
                    Racks.with(map, 0, osd -> osd.withWeight(7)),
                    Racks.with(map, 0, osd -> osd.withState(0)),
                    map.toBuilder().crush(CrushMap.empty()).build(),
                    map.toBuilder().pools(resized).build(),
                    map.toBuilder()
                            .pgUpmap(new TreeMap<>())
                            .pgUpmapItems(new TreeMap<>())
                            .build())) {
                assertThat(UpmapCleanup.since(before, map)).isEqualTo(UpmapCleanup.of(map));
            }
        }
    }
}
