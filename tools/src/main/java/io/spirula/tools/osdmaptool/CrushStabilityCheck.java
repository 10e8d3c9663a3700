package io.spirula.tools.osdmaptool;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.PgId;
import java.io.PrintStream;
import java.util.List;

/**
 * Implements {@code --test-crush}: maps every placement group repeatedly and checks that the results are equal. Runs
 * until its output is closed or the process is stopped.
 */
record CrushStabilityCheck(OsdMap map, PrintStream out) {
    private static final int ATTEMPTS = 100;

    void run() {
        for (long pass = 1; !out.checkError(); pass++) {
            out.println("pass " + pass);
            map.pools().forEach((id, pool) -> {
                for (int seed = 0; seed < pool.pgNum() && !out.checkError(); seed++) {
                    attempts(new PgId(id, seed));
                }
            });
        }
    }

    private void attempts(PgId pg) {
        List<Integer> before = map.pgToUpActing(pg).acting();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            out.println(pg + " attempt " + attempt);
            List<Integer> now = map.pgToUpActing(pg).acting();
            if (!before.equals(now)) {
                throw new IllegalStateException(
                        pg + " had " + PlacementReport.list(before) + " now " + PlacementReport.list(now));
            }
        }
    }
}
