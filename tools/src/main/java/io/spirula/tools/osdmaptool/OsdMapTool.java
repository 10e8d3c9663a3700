package io.spirula.tools.osdmaptool;

import static io.spirula.common.config.OsdConf.OSD_PGP_BITS;
import static io.spirula.common.config.OsdConf.OSD_PG_BITS;

import io.spirula.common.config.CommonOptions;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.json.JsonFormatter;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdMapHealth;
import io.spirula.common.maps.OsdMapIncremental;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.OsdTree;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.PgId;
import io.spirula.common.types.Uuid;
import io.spirula.crush.CrushEditException;
import io.spirula.crush.CrushEditor;
import io.spirula.crush.CrushLimits;
import io.spirula.crush.CrushMap;
import io.spirula.crush.MalformedCrushMap;
import io.spirula.tools.BinaryFiles;
import io.spirula.tools.CommandFailed;
import io.spirula.tools.ToolSupport;
import io.spirula.tools.cli.HelpHandler;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The {@code osdmaptool} command. Source of its behaviour: tools/osdmaptool.cc. */
public final class OsdMapTool {
    private static final String ME = "osdmaptool: ";
    private static final int FAILURE = 1;
    /** The exit code for an unreadable map. Upstream Ceph's tool returns -1. */
    private static final int UNREADABLE = 255;

    private static final int MAP_BYTES_MAX = 64 << 20;

    private final OsdMapToolOptions options;
    private final Config config;
    private final PrintStream out;
    private final PrintStream err;
    private OsdMap map = OsdMap.empty(Uuid.ZERO);
    private boolean modified;

    private OsdMapTool(OsdMapToolOptions options, Config config, PrintStream out, PrintStream err) {
        this.options = options;
        this.config = config;
        this.out = out;
        this.err = err;
    }

    public static void main(String[] args) {
        ToolSupport.exit(out -> run(args, out, System.err));
    }

    /** Runs the command and returns its exit code. */
    public static int run(String[] args, PrintStream out, PrintStream err) {
        if (HelpHandler.answerFromUsage(() -> UsageText.TEXT + UsageText.OURS, List.of(args), out)) {
            return ToolSupport.wantsHelp(List.of(args)) ? FAILURE : 0; // As in upstream Ceph, help is a failure.
        }
        if (args.length == 0) {
            err.println(ME + "-h or --help for usage");
            return FAILURE;
        }
        try {
            CommonOptions common = ToolSupport.clientOptions(List.of(args), environment(System.getenv()));
            OsdMapToolOptions options = new OsdMapToolOptions(common.rest());
            options.pgBits =
                    options.pgBits < 0 ? common.config().get(OSD_PG_BITS).intValue() : options.pgBits;
            options.pgpBits =
                    options.pgpBits < 0 ? common.config().get(OSD_PGP_BITS).intValue() : options.pgpBits;
            new OsdMapTool(options, common.config(), out, err).run();
            return 0;
        } catch (ConfigException | CrushEditException e) {
            err.println(ME + e.getMessage());
            return FAILURE;
        } catch (CommandFailed e) {
            return e.report(err);
        }
    }

    /**
     * Returns a copy of the environment variables in which {@code CEPH_CONF} defaults to {@code /dev/null}. Like Ceph's
     * osdmaptool, this tool thus reads a configuration file only if the user names one.
     */
    private static Map<String, String> environment(Map<String, String> variables) {
        Map<String, String> environment = new HashMap<>(variables);
        environment.putIfAbsent("CEPH_CONF", "/dev/null");
        return environment;
    }

    private void run() {

        if (!options.unsupported.isEmpty()) {
            throw fail(options.unsupported + " is not supported");
        }
        if (options.files.size() != 1) {
            throw misuse(options.files.isEmpty() ? "must specify osdmap filename" : "too many arguments");
        }
        String file = options.files.get(0);
        if (options.rangeFirst >= 0 && options.rangeLast >= 0) {
            readRange(file);
            return;
        }
        err.println(ME + "osdmap file '" + file + "'");
        if (options.creates()) {
            create(file);
        } else {
            read(file);
        }
        CrushLimits.checkHierarchy(map.crushMap());
        mark();
        if (!options.applyIncremental.isEmpty()) {
            applyIncremental();
        }
        if (!options.importCrush.isEmpty()) {
            importCrush();
        }
        if (!options.exportCrush.isEmpty()) {
            exportCrush();
        }
        test();
        if (!options.hasAction()) {
            throw misuse("no action specified?");
        }
        if (modified) {
            map = map.toBuilder().epoch(map.epoch() + 1).build();
        }
        show();
        if (modified) {
            out.println(ME + "writing epoch " + Integer.toUnsignedString(map.epoch()) + " to " + file);
            BinaryFiles.write(file, map.encoded(), ME + "error writing to '" + file + "': ");
        }
    }

    private CommandFailed misuse(String message) {
        err.println(ME + message);
        out.print(UsageText.TEXT);
        return new CommandFailed(FAILURE);
    }

    private static CommandFailed fail(String message) {
        return new CommandFailed(ME + message);
    }

    private void create(String file) {
        if (!options.clobber && Files.exists(Path.of(file))) {
            throw new CommandFailed(UNREADABLE, ME + file + " exists, --clobber to overwrite");
        }
        if (options.createSimple && options.numOsds < 1) {
            throw fail("osd count must be > 0");
        }
        OsdMapFactory creation = new OsdMapFactory(config, Instant.now());
        map = options.createSimple ? creation.ofSize(options.numOsds) : creation.ofSections();
        if (options.withDefaultPool) {
            int bits = CommandFailed.inRange(ME + "--pg-bits", options.pgBits, 0, Integer.SIZE - 2);
            CommandFailed.inRange(ME + "the number of PGs", (long) map.maxOsd() << bits, 1, PgPool.PG_NUM_MAX);
            map = creation.withPool(map, options.pgBits, options.pgpBits);
        }
        modified = true;
    }

    private void read(String file) {
        try {
            map = OsdMap.CODEC.fromBytes(BinaryFiles.read(file, MAP_BYTES_MAX));
        } catch (IOException e) {
            throw new CommandFailed(UNREADABLE, ME + "couldn't open " + file + ": " + e.getMessage());
        } catch (MalformedInput e) {
            throw new CommandFailed(UNREADABLE, ME + "error decoding osdmap '" + file + "'");
        }
    }

    /** Reads the maps of a range of epochs. Each is in a file that is named after its epoch. */
    private void readRange(String directory) {
        for (long epoch = options.rangeFirst; epoch <= options.rangeLast; epoch++) {
            String file = directory + "/" + epoch;
            try {
                Bytes bytes = BinaryFiles.read(file, MAP_BYTES_MAX);
                out.println(file + " got " + bytes.size() + " bytes");
                OsdMap.CODEC.fromBytes(bytes);
            } catch (IOException e) {
                throw new CommandFailed("unable to read " + file + ": " + BinaryFiles.reason(e));
            } catch (MalformedInput e) {
                throw fail("error decoding osdmap '" + file + "'");
            }
        }
    }

    // ---- changes to the map in memory

    private void mark() {
        List<OsdMapEntry> osds = new ArrayList<>(map.osds());
        if (options.markUpIn) {
            out.println("marking all OSDs up and in");
            CrushEditor crush = new CrushEditor(map.crushMap());
            for (int i = 0; i < osds.size(); i++) {
                osds.set(i, in(up(osds.get(i))));
                Integer weight = map.crushMap().itemWeight(i);
                if (weight != null && weight == 0) {
                    crush.adjustItemWeight(i, 1, true);
                }
            }
            map = map.toBuilder().crush(crush.build()).build();
        }
        if (exists(options.markOut)) {
            out.println("marking OSD@" + options.markOut + " as out");
            osds.set(options.markOut, up(osds.get(options.markOut)).withWeight(OsdMapEntry.OUT));
        }
        if (exists(options.markUp)) {
            out.println("marking OSD@" + options.markUp + " as up");
            osds.set(options.markUp, up(osds.get(options.markUp)));
        }
        if (options.markIn >= 0
                && exists(options.markUp)) { // The bug is upstream Ceph's: it uses the number of --mark-up.
            out.println("marking OSD@" + options.markUp + " as up");
            osds.set(options.markUp, in(osds.get(options.markUp)));
        }
        map = map.toBuilder().osds(osds).build();
        adjustWeights();
        OsdMap.Builder changed = map.toBuilder();
        if (options.clearTemp) {
            out.println("clearing pg/primary temp");
            changed.pgTemp(new TreeMap<>()).primaryTemp(new TreeMap<>());
        }
        if (options.cleanTemps) {
            out.println("cleaning pg temps"); // Ceph finds the unneeded temporary mappings, but does not remove them.
        }
        if (options.pgNum > 0) {
            CommandFailed.inRange(ME + "--pg-num", options.pgNum, 1, PgPool.PG_NUM_MAX);
            TreeMap<Long, PgPool> pools = new TreeMap<>(map.pools());
            pools.replaceAll((id, pool) -> options.pool == -1 || options.pool == id
                    ? pool.toBuilder().pgNum(options.pgNum).build()
                    : pool);
            changed.pools(pools);
        }
        map = changed.build();
    }

    private void adjustWeights() {
        for (String each : options.adjustCrushWeight.split(",")) {
            int colon = each.indexOf(':');
            if (each.isEmpty()) {
                continue;
            }
            if (colon < 0) {
                throw misuse("use ':' as separator of osd id and its weight");
            }
            int osd = ToolSupport.integer(each.substring(0, colon));
            float weight = ToolSupport.real(each.substring(colon + 1));
            CrushEditor crush = new CrushEditor(map.crushMap());
            if (crush.itemWeight(osd) != null) {
                crush.adjustItemWeight(osd, weight, true);
                map = map.toBuilder().crush(crush.build()).build();
            }
            out.println("Adjusted osd." + osd + " CRUSH weight to " + NumberFormats.plain(weight));
            if (options.save) {
                map = map.apply(OsdMapIncremental.after(map).build());
                modified = true;
            }
        }
    }

    private boolean exists(int osd) {
        return osd >= 0 && osd < map.maxOsd();
    }

    private static OsdMapEntry up(OsdMapEntry osd) {
        return osd.withState(osd.state() | OsdState.UP);
    }

    private static OsdMapEntry in(OsdMapEntry osd) {
        return osd.withWeight(OsdMapEntry.IN).withState(osd.state() | OsdState.EXISTS);
    }

    // ---- files

    private void applyIncremental() {
        if (options.output.isEmpty()) {
            throw fail("--apply-incremental needs -o OUT for the map that results");
        }
        OsdMapIncremental inc;
        try {
            inc = OsdMapIncremental.CODEC.fromBytes(BinaryFiles.read(options.applyIncremental, MAP_BYTES_MAX));
        } catch (IOException e) {
            throw fail("error reading incremental from " + options.applyIncremental + ": " + e.getMessage());
        } catch (MalformedInput e) {
            throw fail("error decoding incremental '" + options.applyIncremental + "': " + e.getMessage());
        }
        try {
            map = map.apply(inc);
            CrushLimits.checkHierarchy(map.crushMap());
        } catch (IllegalArgumentException | MalformedInput e) {
            throw fail("error applying incremental '" + options.applyIncremental + "': " + e.getMessage());
        }
        if (inc.fullCrc() != 0 && map.crc() != inc.fullCrc()) {
            throw fail("the resulting map is not the one that the incremental was made for");
        }
        out.println(ME + "writing epoch " + Integer.toUnsignedString(map.epoch()) + " to " + options.output);
        BinaryFiles.write(options.output, map.encoded(), ME + "error writing to '" + options.output + "': ");
    }

    private void importCrush() {
        Bytes bytes;
        CrushMap crush;
        try {
            bytes = BinaryFiles.read(options.importCrush, CrushLimits.ENCODED_BYTES);
            crush = CrushMap.decode(bytes.toArray());
        } catch (IOException e) {
            throw fail("error reading crush map from " + options.importCrush + ": " + e.getMessage());
        } catch (MalformedCrushMap e) {
            throw fail("error decoding crush map '" + options.importCrush + "': " + e.getMessage());
        }
        CrushLimits.check(crush);
        if (crush.maxDevices() > map.maxOsd()) {
            throw fail("crushmap max_devices " + crush.maxDevices() + " > osdmap max_osd " + map.maxOsd());
        }
        map = map.apply(OsdMapIncremental.after(map).crush(bytes).build());
        out.println(ME + "imported " + bytes.size() + " byte crush map from " + options.importCrush);
        modified = true;
    }

    private void exportCrush() {
        BinaryFiles.write(options.exportCrush, map.crush(), ME + "error writing crush map to ");
        out.println(ME + "exported crush map to " + options.exportCrush);
    }

    // ---- questions

    private void test() {
        if (!options.testMapObject.isEmpty()
                || !options.testMapPg.isEmpty()
                || options.testsPgs()
                || options.testCrush) {
            CrushLimits.check(map.crushMap());
            map.pools().forEach(this::requireKnownPlacement);
        }
        if (!options.testMapObject.isEmpty()) {
            testObject();
        }
        if (!options.testMapPg.isEmpty()) {
            testPg();
        }
        if (options.testsPgs()) {
            if (options.pool != -1) {
                existingPool(options.pool);
            }
            long pgs = map.pools().values().stream()
                    .mapToLong(pool -> Integer.toUnsignedLong(pool.pgNum()))
                    .sum();
            CommandFailed.inRange(ME + "the number of PGs", pgs, 0, PgPool.PG_NUM_MAX);
            new PlacementReport(map, options, new Random(), out).print();
        }
        if (options.testCrush) {
            new CrushStabilityCheck(map, out).run();
        }
    }

    private void requireKnownPlacement(long id, PgPool pool) {
        String unknown = options.pool == -1 || options.pool == id ? map.unknownPlacementFeature(pool) : null;
        if (unknown != null) {
            throw fail("the placement of pool " + id + " depends on " + unknown + ", which this tool does not know");
        }
    }

    private void existingPool(int pool) {
        if (map.pool(pool) == null) {
            throw new CommandFailed("There is no pool " + pool);
        }
    }

    private void testObject() {
        int pool = options.pool;
        if (pool == -1) {
            out.println(ME + "assuming pool 1 (use --pool to override)");
            pool = 1;
        }
        existingPool(pool);
        PgId pg = map.objectToPg(pool, Bytes.EMPTY, Bytes.EMPTY, Bytes.of(options.testMapObject));
        out.println(" object '" + options.testMapObject + "' -> " + pg + " -> "
                + PlacementReport.list(map.pgToUpActing(pg).acting()));
    }

    private void testPg() {
        PgId pg;
        try {
            pg = PgId.parse(options.testMapPg);
        } catch (IllegalArgumentException e) {
            throw misuse("failed to parse pg '" + options.testMapPg);
        }
        out.println(" parsed '" + options.testMapPg + "' -> " + pg);
        out.println(PlacementReport.line(map, pg));
    }

    private void show() {
        if (options.health) {
            out.print(json(
                    "json-pretty", f -> OsdMapHealth.dump(OsdMapHealth.of(map).values(), f)));
        }
        if (options.print) {
            out.print(isPlain(options.dumpFormat) ? map.print() : json(options.dumpFormat, map::dump));
        }
        if (options.tree) {
            OsdTree tree = new OsdTree(map, null, null);
            out.print(isPlain(options.treeFormat) ? tree.print() : json(options.treeFormat, tree::dump) + "\n");
        }
    }

    private static boolean isPlain(String format) {
        return format.isEmpty() || format.equals("plain");
    }

    /**
     * Returns the fields that {@code members} writes as a JSON object. The output is JSON even if {@code format} names
     * an unknown format.
     */
    private static String json(String format, Consumer<JsonFormatter> members) {
        JsonFormatter f = format.equals("json-pretty") ? JsonFormatter.pretty() : JsonFormatter.compact();
        return f.object("", () -> members.accept(f)).toString();
    }
}
