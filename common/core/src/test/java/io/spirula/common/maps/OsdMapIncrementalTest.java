package io.spirula.common.maps;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.PgId;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests how the changes in one builder combine. The later of two contradictory changes takes effect. */
class OsdMapIncrementalTest {
    private static final PgId PG = new PgId(2, 1);
    private static final OsdMap MAP = OsdMapCorpus.map(99);

    @Test
    void aMappingIsThereThatWasRemovedAndSetAgain() {
        OsdMap next = MAP.apply(OsdMapIncremental.after(MAP)
                .removePgUpmap(PG)
                .removePgUpmapItems(PG)
                .putPgUpmap(PG, List.of(1, 2))
                .putPgUpmapItems(PG, List.of(new UpmapItem(2, 3)))
                .build());
        assertThat(next.pgUpmap()).containsEntry(PG, List.of(1, 2));
        assertThat(next.pgUpmapItems()).containsEntry(PG, List.of(new UpmapItem(2, 3)));
    }

    @Test
    void aClientIsShutOutThatWasLetInAndShutOutAgain() {
        EntityAddr client = EntityAddr.msgr2("10.9.9.9", 0, 7).withKind(EntityAddr.Kind.ANY);
        OsdMap next = MAP.apply(OsdMapIncremental.after(MAP)
                .unblock(client)
                .block(client, Instant.ofEpochSecond(2_000_000_000L))
                .build());
        assertThat(next.isBlocklisted(client)).isTrue();
    }

    @Test
    void laterChangesLeaveABuiltIncrementalAlone() {
        OsdMapIncremental.Builder builder =
                OsdMapIncremental.after(MAP).putWeight(0, 1).putWeight(1, 1);
        OsdMapIncremental built = builder.build();

        assertThat(builder.putWeight(2, 1).build().newWeight()).containsOnlyKeys(0, 1, 2);
        assertThat(built.toBuilder().putWeight(3, 1).build().newWeight()).containsOnlyKeys(0, 1, 3);
        assertThat(built.newWeight()).containsOnlyKeys(0, 1);
    }

    @Test
    void aProfileIsGoneThatWasSetAndRemoved() {
        OsdMap next = MAP.apply(OsdMapIncremental.after(MAP)
                .putErasureCodeProfile("wide", new TreeMap<>())
                .removeErasureCodeProfile("wide")
                .build());
        assertThat(next.erasureCodeProfiles()).doesNotContainKey("wide");
    }
}
