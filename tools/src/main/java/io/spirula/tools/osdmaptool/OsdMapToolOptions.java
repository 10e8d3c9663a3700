package io.spirula.tools.osdmaptool;

import io.spirula.tools.cli.CephStyleParser;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Unmatched;

/**
 * The parsed command line of osdmaptool. Options may appear in any place, and dashes in their names may be underscores.
 * Source: tools/osdmaptool.cc and common/ceph_argparse.cc.
 */
final class OsdMapToolOptions {
    @Unmatched
    List<String> files = new ArrayList<>();

    @Option(names = {"-p", "--print"})
    boolean print;

    @Option(names = "--dump", arity = "0..1")
    String dumpFormat = "";

    boolean tree;

    @Option(names = "--tree", arity = "0..1")
    String treeFormat = "";

    @Option(names = "--health")
    boolean health;

    boolean createSimple;

    @Option(names = "--create-from-conf")
    boolean createFromConf;

    @Option(names = "--with-default-pool")
    boolean withDefaultPool;

    @Option(names = "--createsimple")
    int numOsds;
    /** The number of placement groups per OSD as a power of two; negative for the configuration's value. */
    @Option(names = {"--pg-bits", "--osd-pg-bits"})
    int pgBits = -1;

    @Option(names = {"--pgp-bits", "--osd-pgp-bits"})
    int pgpBits = -1;

    @Option(names = "--clobber")
    boolean clobber;

    @Option(names = "--export-crush")
    String exportCrush = "";

    @Option(names = "--import-crush")
    String importCrush = "";

    @Option(names = "--test-map-pg")
    String testMapPg = "";

    @Option(names = "--test-map-object")
    String testMapObject = "";

    @Option(names = "--test-map-pgs")
    boolean testMapPgs;

    @Option(names = "--test-map-pgs-dump")
    boolean testMapPgsDump;

    @Option(names = "--test-map-pgs-dump-all")
    boolean testMapPgsDumpAll;

    @Option(names = "--pool")
    int pool = -1;

    @Option(names = "--pg-num")
    int pgNum = -1;

    @Option(names = "--mark-up-in")
    boolean markUpIn;

    @Option(names = "--mark-out")
    int markOut = -1;

    @Option(names = "--mark-up")
    int markUp = -1;

    @Option(names = "--mark-in")
    int markIn = -1;

    @Option(names = "--clear-temp")
    boolean clearTemp;

    @Option(names = "--clean-temps")
    boolean cleanTemps;

    @Option(names = "--test-random")
    boolean testRandom;

    @Option(names = "--test-crush")
    boolean testCrush;

    @Option(names = "--save")
    boolean save;

    @Option(names = "--adjust-crush-weight")
    String adjustCrushWeight = "";

    @Option(names = "--range-first")
    int rangeFirst = -1;

    @Option(names = "--range-last")
    int rangeLast = -1;

    @Option(names = "--apply-incremental")
    String applyIncremental = "";

    @Option(names = {"-o", "--output"})
    String output = "";
    /** An option of upstream Ceph's tool that this one does not support, or an empty text. */
    String unsupported = "";

    @Option(
            names = {"--upmap", "--upmap-cleanup", "--upmap-max", "--upmap-deviation", "--upmap-pool", "--upmap-active"
            },
            arity = "0..1")
    @Nullable
    String upmap;

    OsdMapToolOptions(List<String> words) {
        CommandLine.ParseResult given = new CephStyleParser(this).greedy().parse(words);
        print |= given.hasMatchedOption("--dump");
        tree = given.hasMatchedOption("--tree");
        createSimple = given.hasMatchedOption("--createsimple");
        if (upmap != null) {
            given.originalArgs().stream()
                    .filter(word -> word.startsWith("--upmap"))
                    .forEach(word -> unsupported = word.split("=", 2)[0]);
        }
    }

    boolean creates() {
        return createSimple || createFromConf;
    }

    boolean testsPgs() {
        return testMapPgs || testMapPgsDump || testMapPgsDumpAll;
    }

    /** Returns whether the command line requests anything beyond reading the map. */
    boolean hasAction() {
        boolean namesAny = Stream.of(
                        exportCrush, importCrush, adjustCrushWeight, testMapPg, testMapObject, applyIncremental)
                .anyMatch(value -> !value.isEmpty());
        return print || tree || health || creates() || testsPgs() || namesAny;
    }
}
