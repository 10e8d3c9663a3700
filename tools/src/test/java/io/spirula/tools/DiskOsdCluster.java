package io.spirula.tools;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.EntityName;
import io.spirula.librados.Rados;
import io.spirula.mgr.daemon.MgrDaemon;
import io.spirula.testing.rados.RadosCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A cluster in a directory for the offline tools. Its data is on {@code osd.1}, which is stopped; osd.0 is out. */
public final class DiskOsdCluster implements AutoCloseable {
    public static final EntityName OSD = EntityName.parse("osd.1");

    private final RadosCluster cluster;
    private final Rados rados;
    private final Path conf;
    private final Path osdData;

    public DiskOsdCluster(Path directory) throws IOException {
        cluster = RadosCluster.builder(MgrDaemon::factory)
                .directory(directory.resolve("stores"))
                .osds(2)
                .option("osd pool default size", "1")
                .option("mon data avail crit", "0")
                .boot();
        rados = cluster.probe();
        conf = cluster.writeConf(directory);
        osdData = directory.resolve("stores/osd.1");
        command("{'prefix':'osd out','ids':['0']}");
        cluster.stopOsdAndRethrowFailure(1);
        Files.writeString(
                osdData.resolve("keyring"), cluster.blueprint().keyringOf(OSD).print());
    }

    public Rados rados() {
        return rados;
    }

    public Path conf() {
        return conf;
    }

    public Path osdData() {
        return osdData;
    }

    /** Runs a command of the monitors, whose JSON has single quotes. */
    public Bytes command(String json) {
        return rados.monCommand(json.replace('\'', '"')).orThrow().output();
    }

    /** Runs the OSD for the duration of {@code work}. */
    public void whileOsdRuns(Runnable work) {
        cluster.startOsd(1);
        try {
            work.run();
            cluster.rethrowFailure();
        } finally {
            cluster.stopOsdAndRethrowFailure(1);
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
