package io.spirula.tools.crush;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.ClasspathResources;
import io.spirula.common.env.TextFile;
import io.spirula.common.json.JsonFormatter;
import io.spirula.common.maps.CrushTreeTable;
import io.spirula.crush.AbstractCrushMap;
import io.spirula.crush.ChooseArgs;
import io.spirula.crush.CrushCompiler;
import io.spirula.crush.CrushDecompiler;
import io.spirula.crush.CrushDump;
import io.spirula.crush.CrushEditException;
import io.spirula.crush.CrushEditException.Errno;
import io.spirula.crush.CrushEditor;
import io.spirula.crush.CrushLimits;
import io.spirula.crush.CrushMap;
import io.spirula.crush.CrushReclassifier;
import io.spirula.crush.MalformedCrushMap;
import io.spirula.crush.Rule;
import io.spirula.crush.text.CrushCompileException;
import io.spirula.tools.BinaryFiles;
import io.spirula.tools.CommandFailed;
import io.spirula.tools.cli.HelpHandler;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/**
 * The {@code crushtool} command, which builds, compiles, edits, prints and tests CRUSH maps. Ceph:
 * src/tools/crushtool.cc.
 */
public final class CrushTool {
    private static final String ME = "crushtool";

    private final CrushToolOptions options;
    private final InputStream in;
    private final PrintStream out;
    private final PrintStream err;
    private CrushMap map = CrushMap.empty();

    private CrushTool(CrushToolOptions options, InputStream in, PrintStream out, PrintStream err) {
        this.options = options;
        this.in = in;
        this.out = out;
        this.err = err;
    }

    public static void main(String[] args) {
        PrintStream out =
                new PrintStream(new FileOutputStream(java.io.FileDescriptor.out), false, StandardCharsets.ISO_8859_1);
        int exitCode = run(args, System.in, out, System.err);
        out.flush();
        System.exit(exitCode);
    }

    /** Runs the command and returns the same exit code as upstream Ceph's crushtool. */
    public static int run(String[] args, InputStream in, PrintStream out, PrintStream err) {
        if (HelpHandler.answerFromUsage(
                () -> ClasspathResources.text(CrushTool.class, "usage.txt"), List.of(args), out)) {
            return 0;
        }
        if (args.length == 0) {
            err.println(ME + ": -h or --help for usage");
            return 1;
        }
        try {

            if (java.util.Arrays.asList(args).contains("--help-output")) {
                out.print(ClasspathResources.text(CrushTool.class, "help-output.txt"));
                return 0;
            }
            return new CrushTool(new CrushToolOptions(new CrushArgumentParser(args), out), in, out, err).run();
        } catch (CommandFailed failure) {
            return failure.report(err);
        } catch (IOException | CrushEditException | CrushCompileException e) {
            err.println(ME + ": " + e.getMessage());
            return 1;
        }
    }

    private int run() throws IOException {
        validate();
        input();
        edit();
        if (options.modifies() || options.test || options.check || !options.compare.isEmpty()) {
            CrushLimits.check(map);
        }
        display();
        if (options.modifies()) {
            output();
        }
        return 0;
    }

    private void validate() {
        if (options.test
                && !options.check
                && !options.testing.showsAnything()
                && !options.csv
                && options.compare.isEmpty()) {
            err.println("WARNING: no output selected; use --output-csv or --show-X");
        }
        int sources = (options.decompile ? 1 : 0) + (options.compile ? 1 : 0) + (options.build ? 1 : 0);
        if (sources > 1) {
            throw new CommandFailed("cannot specify more than one of compile, decompile, and build");
        }
        if (!options.hasAction()) {
            throw new CommandFailed("no action specified; -h for help");
        }
        if (!options.build && !options.layers.isEmpty()) {
            throw new CommandFailed("unrecognized arguments: [" + String.join(",", options.layers) + "]");
        }
        if (options.layers.size() % 3 != 0) {
            err.println("remaining args: [" + String.join(",", options.layers) + "]");
            throw new CommandFailed("layers must be specified with 3-tuples of (name, buckettype, size)");
        }
    }

    // ---- input

    private void input() throws IOException {
        if (!options.input.isEmpty()) {
            map = read(options.input);
        }
        if (options.compile) {
            compile();
        }
        if (options.build) {
            map = new LayeredMapBuilder(options, new CrushEditor(CrushMap.empty()), err).build();
        }
    }

    private CrushMap read(String file) {
        try {
            int most = CrushLimits.ENCODED_BYTES;
            Bytes bytes = file.equals("-") ? BinaryFiles.read("the input", in, most) : BinaryFiles.read(file, most);
            CrushMap read = CrushMap.decode(bytes.toArray());
            CrushLimits.checkHierarchy(read);
            return read;
        } catch (IOException e) {
            throw new CommandFailed(ME + ": error reading '" + file + "': " + e.getMessage());
        } catch (MalformedCrushMap e) {
            throw new CommandFailed(ME + ": unable to decode " + file);
        } catch (CrushEditException e) {
            throw new CommandFailed(ME + ": " + file + ": " + e.getMessage());
        }
    }

    private void compile() throws IOException {
        Path path = Path.of(options.source);
        if (!Files.exists(path)) {
            throw new CommandFailed(-Errno.ENOENT.number(), "input file " + options.source + " not found");
        }
        map = CrushCompiler.compile(TextFile.read(path), options.source);
    }

    // ---- changes

    private void edit() {
        CrushEditor editor = new CrushEditor(map);
        options.tunables.forEach((name, value) -> {
            if (value >= 0) {
                int most = Math.clamp(CrushLimits.most(name), 0, Integer.MAX_VALUE);
                CommandFailed.inRange(ME + ": " + name.name().toLowerCase(Locale.ROOT), value, 0, most);
                editor.setTunables(editor.tunables().with(name, value));
            }
        });
        try {
            new HierarchyEdits(options, editor, out, err).items();
            rules(editor);
            if (options.reweight) {
                editor.reweight();
            }
            if (options.rebuildClassRoots) {
                try {
                    editor.rebuildShadowTrees();
                } catch (CrushEditException e) {
                    throw new CommandFailed("failed to rebuidl roots with classes"); // The typo is upstream Ceph's.
                }
            }
            options.subtreeClasses.forEach((bucket, name) -> {
                if (editor.itemId(bucket) != null) { // Like upstream Ceph, ignores a missing name.
                    editor.setSubtreeClass(bucket, name);
                }
            });
            if (options.reclassify) {
                reclassify(editor);
            }
        } catch (CrushEditException e) {
            throw new CommandFailed(
                    -e.errno().number(),
                    ME + " "
                            + (e.errno() == Errno.ERANGE
                                    ? e.getMessage()
                                    : e.errno().text()));
        }
        if (options.modifies()) {
            map = editor.build();
        }
    }

    private void reclassify(CrushEditor editor) {
        try {
            CrushReclassifier reclassification = new CrushReclassifier(editor, out::println);
            options.reclassifyRoots.forEach(reclassification::root);
            reclassification.buckets(options.reclassifyBuckets);
        } catch (CrushEditException e) {
            if (e.getMessage() != null && !e.getMessage().isEmpty()) {
                err.println(e.getMessage());
            }
            throw new CommandFailed("failed to reclassify map");
        }
    }

    private void rules(CrushEditor editor) {
        if (options.addRule) {
            if (editor.ruleId(options.ruleName) >= 0) {
                throw new CommandFailed("rule " + options.ruleName + " already exists");
            }
            try {
                editor.addSimpleRule(
                        options.ruleName,
                        options.ruleRoot,
                        options.ruleType,
                        options.ruleClass,
                        options.ruleMode,
                        Rule.REPLICATED);
            } catch (CrushEditException e) {
                throw new CommandFailed(String.valueOf(e.getMessage()));
            }
        }
        if (options.removeRule) {
            int number = editor.ruleId(options.ruleName);
            if (number < 0) {
                throw new CommandFailed(0, "rule " + options.ruleName + " does not exist");
            }
            editor.removeRule(number);
        }
    }

    // ---- display

    private void display() throws IOException {
        if (options.location >= 0) {
            TreeMap<String, String> location = new TreeMap<>();
            for (AbstractCrushMap.AncestorBucket step : map.fullLocation(options.location)) {
                location.putIfAbsent(step.type(), step.name());
            }
            location.forEach((type, name) -> out.println(type + "\t" + name));
        }
        if (options.tree) {
            out.print(CrushTreeTable.of(
                    map, true, pool -> pool == ChooseArgs.DEFAULT ? "(compat)" : Long.toString(pool)));
        }
        if (options.bucketTree) {
            bucketTree();
        }
        if (options.dump) {
            JsonFormatter json = options.format.equals("json") ? JsonFormatter.compact() : JsonFormatter.pretty();
            json.object("crush_map", new CrushDump(map, json)::all);
            out.print(json + "\n");
        }
        if (options.decompile) {
            decompile();
        }
        if (options.check) {
            check();
        }
        if (options.test) {
            options.testing.statistics |= options.testing.utilization || options.testing.utilizationAll;
            options.testing.csvPrefix = options.csv ? options.csvName : null;
            new CrushTester(map, options.testing, out, err).test();
        }
        if (!options.compare.isEmpty()) {
            CrushMap other = read(options.compare);
            CrushLimits.check(other);
            if (!new CrushTester(map, options.testing, out, err).compare(other)) {
                throw new CommandFailed(1);
            }
        }
    }

    private void bucketTree() {
        if (options.bucketName.isEmpty()) {
            err.println(": error bucket_name is empty");
            return;
        }
        Integer id = map.itemId(options.bucketName);
        if (id != null) {
            map.leaves(id).stream().sorted().distinct().forEach(device -> out.println("osd." + device));
        }
    }

    private void decompile() {
        String text = CrushDecompiler.decompile(map);
        if (options.output.isEmpty()) {
            out.print(text);
        } else {
            try {
                Files.writeString(Path.of(options.output), text, StandardCharsets.ISO_8859_1);
            } catch (IOException e) {
                throw new CommandFailed(ME + ": error writing '" + options.output + "'");
            }
        }
    }

    private void check() {
        CrushMapCheck check = new CrushMapCheck(map);
        out.print(check.overlappingRules());
        if (options.maxId >= 0) {
            String complaint = check.names(options.maxId);
            if (!complaint.isEmpty()) {
                out.println(complaint);
                throw new CommandFailed(1);
            }
        }
    }

    private void output() {
        if (options.output.isEmpty()) {
            out.println(ME + " successfully built or modified map.  Use '-o <file>' to write it out.");
            return;
        }
        BinaryFiles.write(options.output, Bytes.wrap(map.encode()), ME + ": error writing '" + options.output + "': ");
        if (options.verbose > 0) {
            out.println("wrote crush map to " + options.output);
        }
    }
}
