package io.spirula.tools.osdmaptool;

import io.spirula.tools.CommandFailed;
import io.spirula.tools.CommandLineReader;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The parsed command line of osdmaptool. Options may appear in any place, and dashes in their names may be underscores.
 * Source: tools/osdmaptool.cc and common/ceph_argparse.cc.
 */
final class OsdMapToolOptions {
    final List<String> files;
    boolean help;
    boolean print;
    String dumpFormat = "";
    boolean tree;
    String treeFormat = "";
    boolean health;
    boolean createSimple;
    boolean createFromConf;
    boolean withDefaultPool;
    int numOsds;
    /** The number of placement groups per OSD as a power of two; negative for the configuration's value. */
    int pgBits = -1;

    int pgpBits = -1;
    boolean clobber;
    String exportCrush = "";
    String importCrush = "";
    String testMapPg = "";
    String testMapObject = "";
    boolean testMapPgs;
    boolean testMapPgsDump;
    boolean testMapPgsDumpAll;
    int pool = -1;
    int pgNum = -1;
    boolean markUpIn;
    int markOut = -1;
    int markUp = -1;
    boolean markIn;
    boolean clearTemp;
    boolean cleanTemps;
    boolean testRandom;
    boolean testCrush;
    boolean save;
    String adjustCrushWeight = "";
    int rangeFirst = -1;
    int rangeLast = -1;
    String applyIncremental = "";
    String output = "";
    /** An option of upstream Ceph's tool that this one does not support, or an empty text. */
    String unsupported = "";

    OsdMapToolOptions(List<String> words) {
        CommandLineReader line = new CommandLineReader(
                words, option -> new CommandFailed("Option " + option.replace('_', '-') + " requires an argument.\n"));
        files = line.parse(word -> take(line.name().replace('_', '-'), line));
    }

    private boolean take(String name, CommandLineReader line) {
        switch (name) {
            case "-h", "--help" -> help = true;
            case "-p", "--print" -> print = true;
            case "--health" -> health = true;
            case "--with-default-pool" -> withDefaultPool = true;
            case "--create-from-conf" -> createFromConf = true;
            case "--clobber" -> clobber = true;
            case "--mark-up-in" -> markUpIn = true;
            case "--clear-temp" -> clearTemp = true;
            case "--test-map-pgs" -> testMapPgs = true;
            case "--test-map-pgs-dump" -> testMapPgsDump = true;
            case "--test-map-pgs-dump-all" -> testMapPgsDumpAll = true;
            case "--clean-temps" -> cleanTemps = true;
            case "--test-random" -> testRandom = true;
            case "--test-crush" -> testCrush = true;
            case "--save" -> save = true;
            case "--upmap-active" -> unsupported = name;
            case "--dump" -> {
                print = true;
                dumpFormat = Objects.requireNonNullElse(line.valueIf(next -> true), "");
            }
            case "--tree" -> {
                tree = true;
                treeFormat = Objects.requireNonNullElse(line.valueIf(next -> true), "");
            }
            case "--createsimple" -> {
                createSimple = true;
                numOsds = number(line.value());
            }
            case "--pg-bits", "--osd-pg-bits" -> pgBits = number(line.value());
            case "--pgp-bits", "--osd-pgp-bits" -> pgpBits = number(line.value());
            case "--export-crush" -> exportCrush = line.value();
            case "--import-crush" -> importCrush = line.value();
            case "--test-map-pg" -> testMapPg = line.value();
            case "--test-map-object" -> testMapObject = line.value();
            case "--pool" -> pool = number(line.value());
            case "--pg-num" -> pgNum = number(line.value());
            case "--mark-out" -> markOut = number(line.value());
            case "--mark-up" -> markUp = number(line.value());
            case "--mark-in" -> markIn = number(line.value()) >= 0;
            case "--apply-incremental" -> applyIncremental = line.value();
            case "-o", "--output" -> output = line.value();
            case "--adjust-crush-weight" -> adjustCrushWeight = line.value();
            case "--range-first" -> rangeFirst = number(line.value());
            case "--range-last" -> rangeLast = number(line.value());
            case "--upmap", "--upmap-cleanup", "--upmap-max", "--upmap-deviation", "--upmap-pool" -> {
                line.value();
                unsupported = name;
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private static int number(String text) {
        try {
            return Integer.decode(text);
        } catch (NumberFormatException e) {
            throw new CommandFailed("The option value '" + text + "' is invalid");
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
