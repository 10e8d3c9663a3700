package io.spirula.tools.packaging;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.EntityName;
import io.spirula.mgr.volumes.client.CephFsDirectory;
import io.spirula.mgr.volumes.client.MdsClient;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

/** The workload that trains the MDS's AOT cache: creates, looks up, lists and removes small files. */
final class CephFsTrainingLoad {
    private static final int FIRST_FILE_SYSTEM = 1;
    private static final int DIRECTORIES = TrainingLength.of(100);
    private static final int FILES = 64;
    private static final int MODE = 0x1ed;
    private static final RequestArgs CREATE =
            new RequestArgs.Open(RequestArgs.Open.CREATE | RequestArgs.Open.WRITE_ONLY, MODE, FileLayout.NONE, 0);

    /**
     * The setattr arguments that give a file a nonzero size. Only then does removing the file make the MDS purge it
     * from the data pool, so that this code is trained, too.
     */
    private static final RequestArgs GROW = new RequestArgs.Setattr(
            RequestArgs.Setattr.LENGTH,
            new ModeAndOwner(0, 0, 0),
            Instant.EPOCH,
            Instant.EPOCH,
            Instant.EPOCH,
            4096,
            0);

    private CephFsTrainingLoad() {}

    /**
     * Runs the CephFS workload that trains the MDS's AOT cache.
     *
     * @param args the cluster's configuration file
     */
    public static void main(String[] args) {
        Config config = Config.of(EntityName.client("admin"), CephConf.load(Path.of(args[0])));
        try (MdsClient client = MdsClient.connect(config, FIRST_FILE_SYSTEM)) {
            CephFsDirectory root = CephFsDirectory.root(client);
            for (int i = 0; i < DIRECTORIES; i++) {
                use(client, root.make("training", MODE));
                root.removeDirectory(Bytes.of("training"));
            }
        }
    }

    private static void use(MdsClient client, CephFsDirectory directory) {
        List<FilePath> files = IntStream.range(0, FILES)
                .mapToObj(i -> FilePath.of(directory.stat().ino(), "file-" + i))
                .toList();
        client.callAll(files, file -> client.request(MdsOp.CREATE, CREATE, file));
        client.callAll(files, file -> client.request(MdsOp.SETATTR, GROW, file));
        // Sequential requests also make the code for sockets hot.
        files.forEach(file -> client.call(client.request(MdsOp.LOOKUP, CephFsDirectory.EVERYTHING, file)));
        directory.unlink(directory.entries(FILES).keySet());
    }
}
