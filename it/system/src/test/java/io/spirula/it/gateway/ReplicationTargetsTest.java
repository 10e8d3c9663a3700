package io.spirula.it.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Shell;
import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Seeds;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.InstalledPrograms;
import io.spirula.it.tier.SystemTest;
import io.spirula.testing.rados.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scenarios of {@code it/longrun/replication}, which replicate buckets to real servers. */
@SystemTest
@Tag(Tier.Nightly.REPLICATION)
class ReplicationTargetsTest {
    @TempDir
    Path temp;

    @Test
    void aServerIsRestoredFromMinioAfterFaultsOnBothSides() {
        run("faults", "server", "minio");
    }

    @Test
    void aStandaloneGatewayIsRestoredFromCephAfterFaultsOnBothSides() {
        run("faults", "standalone", "radosgw");
    }

    @Test
    void theOldMinioStaysCurrentAfterAnImportFromIt() {
        run("move-in", "standalone", "minio");
    }

    @Test
    void anEmptyOrRestoredSourceDestroysNothingAtTheTarget() {
        run("old-source", "standalone", "minio");
    }

    @Test
    void aFullOrRefusingTargetHoldsUpNeitherClientsNorOtherKeys() {
        Prerequisites.root();
        run("refusals", "standalone", "minio");
    }

    @Test
    void encryptedObjectsAreStoredInPlainTextOnlyIfTheAdministratorAllowsIt() {
        Prerequisites.installed("openssl", "openssl");
        run("encryption", "standalone", "minio");
    }

    private void run(String scenario, String source, String target) {
        Prerequisites.installed("python3-boto3", "/usr/lib/python3/dist-packages/boto3");
        if (target.equals("radosgw")) {
            UpstreamCeph.require();
            InstalledPrograms.unpacked(target);
        } else {
            InstalledPrograms.fromConda(target);
        }
        List<String> command = List.of(
                "../longrun/replication",
                "--only=" + scenario,
                "--source=" + source,
                "--target=" + target,
                "--rounds=1",
                "--seed=" + Seeds.ofCommit(),
                "--dir=" + temp.resolve("run"),
                "--first-port=" + FreePorts.row(20));
        Shell shell =
                new Shell(Map.of("SPIRULA_HOME", VstartCluster.BIN.resolve("..").toString()));

        assertThat(shell.run(command, Duration.ofMinutes(20)).ok().out()).contains("all checks have passed");
    }
}
