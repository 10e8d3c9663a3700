package io.spirula.simulator.fs;

import static io.spirula.common.message.cephfs.CapBits.FILE_READ;
import static io.spirula.simulator.fs.Tenants.GETATTR;
import static io.spirula.simulator.fs.Tenants.WRITE;
import static io.spirula.simulator.fs.Tenants.target;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ReaddirPage;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests what the kernel's client needs and libcephfs does not. The model client applies the {@link KernelReplyChecker}.
 */
class KernelClientBehaviorTest {
    private static final RequestArgs READ = new RequestArgs.Open(RequestArgs.Open.READ_ONLY, 0, FileLayout.NONE, 0);

    private final Tenants fs = new Tenants(1L << 30);
    private final SimCephFsClient kernel = fs.client("allow *").asKernel();

    @ParameterizedTest
    @ValueSource(strings = {"d/f", "d//s/f"})
    void anOpeningByNameDescribesTheName(String path) {
        fs.mkdir(fs.admin, "d");
        fs.make(fs.admin, MdsOp.MKNOD, "d/f", "644");
        snapshot("d", "s");

        ClientReply reply = fs.call(kernel, MdsOp.OPEN, READ, path);

        ClientReply.Dentry dentry = requireNonNull(reply.dentry());
        assertThat(dentry.name()).isEqualTo(Bytes.of("f"));
        assertThat(dentry.directory().snap()).isEqualTo(target(reply).snap());
    }

    @Test
    void aFailedOpeningLetsTheClientCacheTheMissingName() {
        ClientReply reply = fs.call(kernel, MdsOp.OPEN, READ, "f");

        assertThat(reply.result()).isEqualTo(-Errno.ENOENT);
        assertThat(reply.dentry()).isNotNull();
    }

    @Test
    void theClientThatTruncatesAFileStopsReadingFirst() {
        long ino = target(fs.call(kernel, MdsOp.CREATE, WRITE, "f")).ino();
        ClientCache.CachedInode file = requireNonNull(kernel.cache.nodes.get(ino));
        fs.setattr(kernel, "f", RequestArgs.Setattr.LENGTH, "0", 9);
        fs.pass(1);
        assertThat(file.has(FILE_READ)).isTrue();

        fs.setattr(kernel, "f", RequestArgs.Setattr.LENGTH, "0", 1);

        fs.pass(1);
        assertThat(file.has(FILE_READ)).isTrue();
        assertThat(file.size.bytes()).isOne();
    }

    @Test
    void aRepeatedMkdirGetsAReplyThatTheKernelCanParse() {
        fs.mkdir(kernel, "d");
        kernel.lastTid--;
        fs.pass(1);

        ClientReply reply = fs.mkdir(kernel, "d");

        assertThat(reply.result()).isZero();
        assertThat(reply.extra().isEmpty()).isTrue();
    }

    @Test
    void aListingGivesNoCapabilityInARealmThatItDoesNotDescribe() {
        fs.mkdir(fs.admin, "d");
        fs.setxattr(fs.admin, "d", "ceph.quota.max_files", "9");

        ClientReply reply = fs.call(kernel, MdsOp.READDIR, new RequestArgs.Readdir(0, 0, 0, 0, 0), "");

        InodeStat entry =
                ReaddirPage.CODEC.fromBytes(reply.extra()).entries().getFirst().inode();
        assertThat(entry.cap()).isEqualTo(InodeStat.CapGrant.NONE);
    }

    @Test
    void snapshotsAreListedInPagesOfTheSizeThatTheClientAsksFor() {
        List<String> names = List.of("a", "b", "c", "d", "e");
        names.forEach(name -> snapshot("", name));

        List<String> listed = new ArrayList<>();
        for (boolean ended = false; !ended; ) {
            FilePath last = FilePath.of(0, listed.isEmpty() ? "" : listed.getLast());
            var two = new RequestArgs.Readdir(0, 2, 0, 0, 0);
            ClientReply reply = fs.await(fs.start(kernel, MdsOp.LSSNAP, two, Tenants.path(""), last, ""));
            ReaddirPage page = ReaddirPage.CODEC.fromBytes(reply.extra());
            page.entries().forEach(entry -> listed.add(entry.name().utf8()));
            ended = page.isEnd();
        }

        assertThat(listed).isEqualTo(names);
    }

    @Test
    void theKernelHasToAskBeforeItWritesAFileThatItsKeyMayOnlyRead() {
        fs.mkdir(fs.admin, "own");
        fs.make(fs.admin, MdsOp.MKNOD, "own/f", "666");
        fs.make(fs.admin, MdsOp.MKNOD, "f", "666");
        SimCephFsClient tenant = fs.client("allow r, allow rw path=/own").asKernel();

        assertThat(isAuthoritative(tenant, "own/f")).isTrue();
        assertThat(isAuthoritative(tenant, "f")).isFalse();

        // The size of a file that another client writes reaches the kernel only with an authoritative capability.
        fs.call(fs.admin, MdsOp.OPEN, WRITE, "f");
        assertThat(isAuthoritative(tenant, "f")).isTrue();
    }

    @Test
    void theKernelHasToAskBeforeItsFirstWriteIfItsKeyDependsOnTheUser() {
        fs.make(fs.admin, MdsOp.MKNOD, "f", "666");
        SimCephFsClient tenant = fs.client("allow rw root_squash").asKernel();

        assertThat(isAuthoritative(tenant, "f")).isFalse();
        assertThat(fs.call(tenant, MdsOp.OPEN, WRITE, "f").result()).isEqualTo(-Errno.EACCES);
        fs.caller = new CallerCredentials(1000, 1000, List.of());
        assertThat(target(fs.call(tenant, MdsOp.OPEN, WRITE, "f")).cap().authoritative())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        allow r | -1 [] / NOBODY
        allow rw path=/own, allow r | -1 [] / NOBODY; -1 [] /own ALL
        allow rw path=/own, allow rw root_squash | -1 [] / ALL_BUT_ROOT; -1 [] /own ALL
        allow r, allow rw path=/own uid=7 gids=8 | -1 [] / NOBODY; -1 [] /own NOBODY; 7 [8] /own ALL
        allow rw, allow r fsname=other | ''
        """)
    void theKernelLearnsWhoMayWriteAlsoAfterAFailover(String caps, String rules) {
        SimCephFsClient tenant = fs.client(caps).asKernel();
        fs.call(tenant, MdsOp.GETATTR, GETATTR, "");
        assertThat(rulesOf(tenant)).isEqualTo(rules);
        tenant.capAuths = List.of();

        fs.active().restart();

        fs.call(tenant, MdsOp.GETATTR, GETATTR, "");
        assertThat(rulesOf(tenant)).isEqualTo(rules);
    }

    private static String rulesOf(SimCephFsClient client) {
        return client.capAuths.stream()
                .map(rule -> rule.uid() + " " + rule.gids() + " /" + rule.path().utf8() + " " + rule.writers())
                .collect(Collectors.joining("; "));
    }

    @Test
    void aClientThatReconnectsToAnActiveServerIsEvictedInsteadOfWaitingForEver() {
        fs.mkdir(kernel, "d");

        kernel.cache.reconnect(0);

        fs.pass(10);
        assertThat(kernel.isLost()).isTrue();
    }

    private boolean isAuthoritative(SimCephFsClient client, String path) {
        return target(fs.call(client, MdsOp.LOOKUP, GETATTR, path)).cap().authoritative();
    }

    private void snapshot(String directory, String name) {
        target(fs.call(
                fs.admin,
                MdsOp.MKSNAP,
                RequestArgs.NONE,
                FilePath.of(fs.stat(directory).ino(), name)));
    }
}
