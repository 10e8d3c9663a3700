package io.spirula.mds.request;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandTable;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.mds.harness.TestFileSystem;
import io.spirula.mds.rank.RankCommands;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that each virtual attribute of Ceph 16 to 20, and each argument of a command, takes effect or says otherwise.
 */
class AcceptedSettingsTest {
    private final TestFileSystem fs = new TestFileSystem();
    private int directories;

    @Test
    void aSupportedAttributeIsStored() {
        List<String> layout = List.of(
                " stripe_count=3",
                ".stripe_unit 65536",
                ".stripe_count 2",
                ".object_size 8388608",
                ".pool data",
                ".pool_name data",
                ".pool_namespace n");
        Stream.concat(
                        layout.stream().flatMap(field -> Stream.of("dir.layout" + field, "file.layout" + field)),
                        Stream.of(
                                "quota max_files=7",
                                "quota.max_bytes 7",
                                "quota.max_files 7",
                                "dir.pin 0",
                                "dir.pin.distributed 1",
                                "dir.subvolume 1",
                                "dir.events 1"))
                .map(row -> ("ceph." + row).split(" ", 2))
                .forEach(row -> {
                    String path = inodeFor(row[0]);
                    assertThat(fs.setxattr(fs.admin, path, row[0], row[1]).result())
                            .as(row[0])
                            .isZero();
                    assertThat(get(path, row[0]).extra().utf8()).as(row[0]).contains(row[1]);
                });
    }

    @Test
    void everyOtherAttributeIsRefused() {
        expect(Errno.EOPNOTSUPP, "dir.charmap dir.casesensitive dir.normalization dir.encoding quiesce.block");
        expect(Errno.EOPNOTSUPP, "fscrypt.auth fscrypt.file alternate_name dir.pin.random");
        expect(Errno.EINVAL, "dir.entries dir.files dir.subdirs dir.rentries dir.rfiles dir.rsubdirs dir.rsnaps");
        expect(Errno.EINVAL, "dir.rbytes dir.rctime snap.btime caps cluster_fsid client_id auth_mds");
        expect(Errno.EINVAL, "quota.other quotas dir.pin.other mirror.other other");
        expect(Errno.ENODATA, "dir.layout.other file.layouts");
        assertThat(get("", "ceph.dir.layouts.pool").result()).isEqualTo(-Errno.ENODATA);
    }

    @Test
    void aRequestWithFieldsForEncryptionIsRefused() {
        Bytes set = Bytes.of("1");
        for (var fields : List.of(
                new ClientRequest.Encryption(set, Bytes.EMPTY, Bytes.EMPTY),
                new ClientRequest.Encryption(Bytes.EMPTY, set, Bytes.EMPTY),
                new ClientRequest.Encryption(Bytes.EMPTY, Bytes.EMPTY, set))) {
            var request = new ClientRequest(
                    ++fs.admin.lastTid,
                    0,
                    0,
                    0,
                    0,
                    0,
                    MdsOp.MKDIR.code(),
                    CallerCredentials.ROOT,
                    0,
                    new RequestArgs.MknodMkdir(0, 0),
                    TestFileSystem.path("d"),
                    FilePath.NONE,
                    List.of(),
                    Instant.EPOCH,
                    Bytes.EMPTY,
                    fields);
            assertThat(fs.await(fs.admin.start(request)).result()).isEqualTo(-Errno.EOPNOTSUPP);
        }
    }

    @Test
    void everyArgumentOfACommandIsKnownAndOthersAreRefused() {
        fs.stat("");
        var table = new CommandTable();
        new RankCommands(table, () -> null).register();
        Map<String, Object> samples = Map.of(
                "filters",
                List.of("id=1"),
                "timeout",
                1,
                "path",
                "/",
                "scrubops",
                List.of("force"),
                "damage_id",
                1,
                "after",
                0);
        for (CommandTable.Command command : table.all()) {
            String prefix = command.spec().prefix();
            Json call = Json.object().put("prefix", prefix);
            if (prefix.equals("quiesce db")) { // Its arguments exclude each other. QuiesceDbTest has each of them.
                assertThat(tell(call.put("all", true)).result()).isZero();
                assertThat(tell(call.put("tag", "t")).result()).isEqualTo(-Errno.EINVAL);
                continue;
            }
            command.spec()
                    .arguments()
                    .forEach(a -> call.put(a.name(), requireNonNull(samples.get(a.name()), a.name())));

            CommandHandlerResult outcome = tell(call);
            assertThat(outcome.result()).as(prefix).isZero();
            assertThat(outcome.text().contains("has no effect"))
                    .as(prefix)
                    .isEqualTo(List.of("cache drop", "scrub start").contains(prefix));
            assertThat(tell(call.put("tag", "t")).result()).as(prefix).isEqualTo(-Errno.EINVAL);
        }
        for (String filter : List.of("id=x", "state=opne", "reconnecting=no", "other=1")) {
            assertThat(tell(Json.object().put("prefix", "session evict").put("filters", List.of(filter)))
                            .result())
                    .isEqualTo(-Errno.EINVAL);
        }
        assertThat(tell(Json.object()
                                .put("prefix", "scrub start")
                                .put("path", "/")
                                .put("scrubops", List.of("scrub_mdsdir")))
                        .result())
                .isEqualTo(-Errno.EINVAL);
    }

    private CommandHandlerResult tell(Json call) {
        return fs.tell(call);
    }

    private void expect(int errno, String names) {
        Stream.of(names.split(" "))
                .map(name -> "ceph." + name)
                .forEach(name -> assertThat(
                                fs.setxattr(fs.admin, inodeFor(name), name, "1").result())
                        .as(name)
                        .isEqualTo(-errno));
    }

    private ClientReply get(String path, String name) {
        return fs.await(fs.admin.call(MdsOp.GETVXATTR, RequestArgs.NONE, path, name, ""));
    }

    private String inodeFor(String attribute) {
        String path = "i" + directories++;
        fs.make(fs.admin, attribute.startsWith("ceph.file.") ? MdsOp.MKNOD : MdsOp.MKDIR, path, "777");
        return path;
    }
}
