package io.spirula.it.interop.cephfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Shell;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the results of unusual paths and attribute values with those that the same libcephfs gets from Ceph 20. */
@SystemTest
@Tag(Tier.CI)
class FileSystemErrnoTest {
    private static final Path RESOURCES = Path.of("src/test/resources/interop");

    @Test
    void eachCaseHasTheRecordedResultOrAReasonToDiffer() throws IOException {
        Prerequisites.installed("python3-cephfs", "/usr/lib/python3/dist-packages/ceph_volume_client.py");
        List<String> ours;
        try (VstartCluster cluster = VstartCluster.start("--osds", "1", "--mds", "1", "--objectstore", "memory")) {
            Shell shell = cluster.shell();
            shell.run(VstartCluster.BIN.resolve("ceph").toString(), "fs", "volume", "create", "a")
                    .ok();
            String script = RESOURCES.resolve("cephfs_errno.py").toString();
            ours = shell.run(List.of("/usr/bin/python3", script, cluster.conf().toString()), Duration.ofMinutes(9))
                    .ok()
                    .out()
                    .lines()
                    .toList();
        }
        List<List<String>> recorded = rows("cephfs_errno.tsv");
        List<List<String>> accepted = rows("cephfs_errno.accepted.tsv");
        int column = recorded.getFirst().indexOf(ours.getFirst());
        assertThat(column).as("the column for " + ours.getFirst()).isPositive();
        assertThat(ours).as("record again: the cases have changed").hasSameSizeAs(recorded);

        List<String> wrong = new ArrayList<>();
        for (int i = 1; i < ours.size(); i++) {
            List<String> row = recorded.get(i);
            String ceph = row.get(column < row.size() && !row.get(column).isEmpty() ? column : 1);
            String line = ours.get(i);
            if (!line.equals(row.getFirst() + "\t" + ceph)
                    && accepted.stream().noneMatch(a -> line.matches("(?:" + a.get(0) + ")\t(?:" + a.get(1) + ")"))) {
                wrong.add(line + " for Ceph's " + ceph);
            }
        }
        assertThat(String.join("\n", wrong)).isEmpty();
    }

    private static List<List<String>> rows(String file) throws IOException {
        return Files.readAllLines(RESOURCES.resolve(file)).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> List.of(line.split("\t", -1)))
                .toList();
    }
}
