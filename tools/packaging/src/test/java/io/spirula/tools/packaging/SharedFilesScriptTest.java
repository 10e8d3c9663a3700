package io.spirula.tools.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs shared-files.sh below a directory, around what ceph-common's installation and purge do. */
class SharedFilesScriptTest {
    private static final String PURGE = "rm -r etc/ceph etc/default/ceph var/lib/dpkg/info/ceph-common.postrm";

    @TempDir
    Path root;

    @BeforeEach
    void install() throws Exception {
        String script = Files.readString(Path.of("src/main/dist/debian/usr/libexec/spirula/shared-files.sh"));
        Files.writeString(root.resolve("script"), script.replaceAll("(?<=[ =\"])/(?=usr|lib|var|etc|run)", root + "/"));
        run("""
            mkdir -p usr/lib/spirula/bin usr/bin usr/share/spirula lib/systemd/system etc/ceph etc/default \\
              var/lib/dpkg/info var/log/ceph
            echo ours | tee usr/lib/spirula/bin/ceph usr/lib/spirula/bin/rbd usr/share/spirula/ceph.target
            echo theirs | tee usr/bin/rbd var/lib/dpkg/info/ceph-common.postrm
            echo secret | tee etc/ceph/keyring etc/default/ceph
            sh script provide""");
    }

    private void run(String commands) throws Exception {
        Process process = new ProcessBuilder("sh", "-ec", "export DPKG_HOOK_ACTION=purge; " + commands)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    @Test
    void onlyMissingFilesAreProvidedAndOnlyOwnOnesWithdrawn() throws Exception {
        assertThat(root.resolve("usr/bin/ceph")).hasContent("ours");
        assertThat(root.resolve("lib/systemd/system/ceph.target")).hasContent("ours");
        run("echo theirs > lib/systemd/system/ceph.target; sh script withdraw");
        assertThat(root.resolve("usr/bin/ceph")).doesNotExist();
        assertThat(root.resolve("usr/bin/rbd")).hasContent("theirs");
        assertThat(root.resolve("lib/systemd/system/ceph.target")).hasContent("theirs");
    }

    @Test
    void theKeysAndTheCommandsOutliveAPurgeOfCephCommon() throws Exception {
        run("sh script before-dpkg; rm usr/bin/rbd; " + PURGE + "; sh script after-dpkg");
        assertThat(root.resolve("etc/ceph/keyring")).hasContent("secret");
        assertThat(root.resolve("etc/default/ceph")).hasContent("secret");
        assertThat(root.resolve("usr/bin/rbd")).hasContent("ours");
        assertThat(root.resolve("etc/ceph.before-purge")).doesNotExist();
    }

    @Test
    void theKeysOutliveAPurgeOfBothPackages() throws Exception {
        run("touch etc/ceph/ceph.conf; sh script withdraw; " + PURGE);
        assertThat(root.resolve("etc/ceph.before-purge/ceph/keyring")).hasContent("secret");
        run("sh script provide");
        assertThat(root.resolve("etc/ceph/keyring")).hasContent("secret");
    }

    @Test
    void theNextPurgeRestoresWhatAnInterruptedOneHasDeleted() throws Exception {
        run("sh script before-dpkg; rm etc/ceph/keyring; sh script before-dpkg; " + PURGE + "; sh script after-dpkg");
        assertThat(root.resolve("etc/ceph/keyring")).hasContent("secret");
    }
}
