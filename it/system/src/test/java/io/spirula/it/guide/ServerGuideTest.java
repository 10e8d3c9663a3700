package io.spirula.it.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;

import io.spirula.common.encoding.Bytes;
import io.spirula.host.disk.DiskContents;
import io.spirula.host.disk.DiskDirectory;
import io.spirula.host.disk.DiskLabel;
import io.spirula.host.disk.Membership;
import io.spirula.it.interop.Await;
import io.spirula.it.interop.Shell;
import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.testing.rados.FreePorts;
import io.spirula.tools.s3.S3User;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of docs/operate/server.md and docs/operate/operations.md. it/longrun/thrash-server adds real disks,
 * load and several machines.
 */
@SystemTest
@Tag(Tier.CI)
class ServerGuideTest {
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final Bytes DATA = Bytes.of("larger than an index entry ".repeat(4000));

    private final int port = FreePorts.row(20);
    private final S3User s3 = new S3User(URI.create("http://127.0.0.1:" + port), "root", "a secret key");
    private final List<Process> servers = new ArrayList<>();

    @TempDir
    Path temp;

    @AfterEach
    void killTheServers() {
        servers.forEach(server -> server.destroyForcibly().onExit().join());
    }

    @Test
    void fromTheFirstStartToTheLossOfHalfOfTheDisks() throws Exception {
        UpstreamCeph.require();
        String command = block("Starting", 0) + " --memory 768M --public-addr 127.0.0.1 --port " + port;
        assertThat(start(command))
                .contains("Created the new cluster", "layout 2+2", "NO loss of a disk", "are on one device")
                .doesNotContain(s3.secretKey());
        s3.createBucket("bucket");
        s3.put("bucket", "key", DATA);
        assertThat(run(block("Starting", 1) + "\n/usr/bin/rbd ls").ok().out())
                .contains("4 osds", s3.secretKey(), "vm-disk");
        String smokeTest = "spirula smoke-test " + s3.endpoint();
        run(smokeTest).ok();
        assertThat(run("RGW_SECRET_KEY=wrong " + smokeTest).err())
                .hasLineCount(1)
                .contains("403");
        assertThat(run(smokeTest + " --wait 1s --ready http://127.0.0.1:1").err())
                .hasLineCount(1)
                .contains("127.0.0.1:1 is not ready");
        assertThat(run(command).err()).hasLineCount(1).contains("in use by another process");
        assertThat(run("spirula server /mnt/other --port " + port).err())
                .hasLineCount(1)
                .contains("--port");
        assertThat(run("spirula server /mnt/other --memory 200M").err())
                .hasLineCount(1)
                .contains("needs 480 MiB");
        assertThat(temp.resolve("other")).doesNotExist();

        killTheServers();
        run("rm -r /mnt/disk[23]/*").ok();
        String checksums = "find /mnt/disk[14]/{osd,mon} -type f -exec cksum {} + | sort";
        String before = run(checksums).ok().out();
        assertThat(start(command)).contains("read-only", "osd.1 is missing", "spirula recover");
        assertThat(s3.get("bucket", "key")).isEqualTo(DATA);
        assertThatThrownBy(() -> s3.put("bucket", "key", Bytes.EMPTY)).hasMessageContaining("503");
        killTheServers();
        assertThat(run(checksums).ok().out()).isEqualTo(before);
        run("mv /mnt/disk4 /mnt/away").ok();
        assertThat(run(command).err()).hasLineCount(1).contains("only 1 of the 4 disks", "spirula recover");
        run("mv /mnt/away /mnt/disk4").ok();
        run(block("After losing several disks", 0)).ok();
        assertThat(start(command)).contains("osd.1 is missing");
        assertThat(s3.get("bucket", "key")).isEqualTo(DATA);
        assertThat(temp.resolve("disk2")).isEmptyDirectory();

        String token = run(block("Adding a host", 0)).ok().out().strip();
        String join = "spirula server /mnt/other --port " + (port + 10) + " --join ";
        String otherFsid = token.substring(0, 20) + (token.charAt(20) == 'A' ? 'B' : 'A') + token.substring(21);
        assertThat(run(join + otherFsid).err()).hasLineCount(1).contains("the join token is damaged");
        assertThat(start(join + token)).contains("Joined");
        S3User other = new S3User(URI.create("http://127.0.0.1:" + (port + 10)), s3.accessKey(), s3.secretKey());
        assertThat(other.get("bucket", "key")).isEqualTo(DATA);

        String replace = block("Replacing a disk", 1) + "|| true; cat /mnt/disk2/osd/whoami"; // PGs may still peer.
        Await.that("replaced", PATIENCE, () -> run(replace).out(), out -> out.endsWith("1\n"));
    }

    @Test
    void aDiskThatLeavesLosesItsKeysButOnlyADrainedOneItsStore() throws Exception {
        start("spirula server --layout copies=3 /mnt/disk{1..5} --memory 1G --public-addr 127.0.0.1 --port " + port);
        s3.createBucket("bucket");
        s3.put("bucket", "key", DATA);

        assertThat(run(block("Removing a disk", 0)).ok().out()).contains("Its keys and its store are deleted");
        assertThat(temp.resolve("disk5").toFile().list()).containsOnly("spirula.removed", "spirula.lock");
        assertThat(run("spirula server /mnt/disk5 --port " + (port + 10)).err())
                .hasLineCount(1)
                .contains("has been removed");

        // A removal that is interrupted and cancelled leaves its request behind.
        String ceph = "ceph --conf /mnt/disk1/ceph.conf ";
        run(ceph + "config-key set server/erase/$(sed -n s/^uuid=//p /mnt/disk4/spirula.label) true")
                .ok();
        Await.that(
                "withdrawn",
                PATIENCE,
                () -> run(ceph + "config-key dump server/erase/").ok().out(),
                out -> !out.contains("erase"));
        run(ceph + "osd set noup; " + ceph + "osd down 3; " + ceph + "osd purge 3 --force")
                .ok();
        Await.that(
                "given up",
                PATIENCE,
                () -> run("ls /mnt/disk4").ok().out(),
                "osd\nspirula.lock\nspirula.removed\n"::equals);
        assertThat(s3.get("bucket", "key")).isEqualTo(DATA);
        run("ceph-osd -i 3 --osd-data /mnt/disk4/osd --fsck").ok();

        String undo = new GuidePage("operate/repair.md", temp)
                .blocks("OSDs that were purged")
                .getFirst();
        run("export CEPH_CONF=/mnt/disk1/ceph.conf; ceph osd unset noup\n"
                        + undo.replace("osd.N", "osd.3").replace("DIR", "/mnt/disk4/osd"))
                .ok();
        Await.that("back", PATIENCE, () -> run(ceph + "osd dump").ok().out(), out -> out.contains("osd.3 up"));
    }

    @Test
    void aServerTradesTheSharedKeyForItsOwnAndGetsAnotherWithAToken() throws Exception {
        String command = "spirula server /mnt/disk1 --memory 512M --public-addr 127.0.0.1 --port " + port;
        String ceph = "ceph --conf /mnt/disk1/ceph.conf ";
        start(command);
        s3.createBucket("bucket");
        run("spirula token /mnt/disk1").ok();
        String shared =
                run(ceph + "auth get-key client.spirula-server").ok().out().strip();
        killTheServers();
        DiskDirectory disk = new DiskDirectory(temp.resolve("disk1"));
        DiskLabel label = ((DiskContents.Labeled) disk.examine()).label();
        String own = label.membership().client().toString();
        disk.write(label.with(label.membership().withKey(new Membership.Key(shared, 0)))); // As release 0.2 has it.

        start(command);
        run(ceph + "auth rm $(" + ceph + "auth ls | grep ^client.join-until)").ok();
        Await.that(
                "the shared key is gone",
                PATIENCE,
                () -> run(ceph + "auth ls").ok().out(),
                keys -> !keys.contains("client.spirula-server\n"));
        assertThat(contentOf(temp.resolve("disk1/spirula.label").toFile())).doesNotContain(shared);

        run(ceph + "auth rotate " + own).ok();
        Await.that(
                "the server notices",
                PATIENCE,
                () -> contentOf(temp.resolve("log1").toFile()),
                log -> log.contains("the monitors refuse the key " + own));
        s3.put("bucket", "key", DATA);
        String token = run("spirula token /mnt/disk1").ok().out().strip();
        killTheServers();
        assertThat(start(command + " --join " + token)).contains("S3 endpoint");
        killTheServers();
        start(command);
        assertThat(s3.get("bucket", "key")).isEqualTo(DATA);
    }

    private String block(String heading, int number) throws IOException {
        return new GuidePage(heading.equals("Starting") ? "operate/server.md" : "operate/operations.md", temp)
                .blocks(heading)
                .get(number)
                .strip();
    }

    private Map<String, String> environment() {
        return Map.of(
                "PATH",
                VstartCluster.BIN + ":" + System.getenv("PATH"),
                "SPIRULA_JAVA_OPTS",
                "-XX:TieredStopAtLevel=1",
                "XDG_STATE_HOME",
                temp + "/state",
                "RGW_ACCESS_KEY",
                s3.accessKey(),
                "RGW_SECRET_KEY",
                s3.secretKey());
    }

    private Shell.Result run(String commands) {
        return new Shell(environment()).run("bash", "-euc", commands.replace("/mnt/", temp + "/"));
    }

    /** Starts a server, and returns its output once it serves S3. */
    private String start(String command) throws Exception {
        Path log = temp.resolve("log" + servers.size());
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", "exec " + command.replace("/mnt/", temp + "/"));
        builder.environment().putAll(environment());
        servers.add(
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start());
        return Await.that(
                "serving",
                PATIENCE,
                () -> contentOf(log.toFile()),
                out -> out.contains("S3 endpoint") && out.contains("survives")
                        || out.contains("read-only  ")
                        || !servers.getLast().isAlive());
    }
}
