/**
 * The CRUSH algorithm with exactly Ceph's results: maps, rules, mappings, edits and the text form. The package depends
 * on the JDK alone, performs no I/O and can be used from any application.
 *
 * <p>Create a map from its encoded form, from its text form, or with an editor:
 *
 * <pre>{@code
 * CrushMap map = CrushMap.decode(Files.readAllBytes(path));            // ceph osd getcrushmap -o path
 * CrushMap same = CrushCompiler.compile(CrushDecompiler.decompile(map), "map.txt");
 *
 * CrushEditor editor = new CrushEditor(InitialCrushMap.of(0));
 * for (int osd = 0; osd < 12; osd++) {
 *     editor.insertItem(osd, 1.0f, "osd." + osd, Map.of("host", "host" + osd / 3, "root", "default"), true);
 * }
 * CrushMap built = editor.build();
 * }</pre>
 *
 * <p>A mapper maps an input to devices by a rule. Threads may share it; each needs its own workspace:
 *
 * <pre>{@code
 * CrushMapper mapper = new CrushMapper(built);
 * Workspace workspace = mapper.newWorkspace();
 * int[] in = new int[built.maxDevices()];                              // 0x10000: in, 0: out
 * Arrays.fill(in, 0x10000);
 * int[] devices = new int[3];
 * int found = mapper.map(built.ruleId("replicated_rule"), 4711, 3, devices, in, 0, workspace);
 * }</pre>
 *
 * <p>Rules may also be of the types of Ceph's newer releases that place several devices in each failure domain
 * ({@link io.spirula.crush.Rule#MSR_INDEP}, {@link io.spirula.crush.Rule#MSR_FIRSTN}, with {@code choosemsr} steps).
 * Clients older than squid cannot map with them.
 *
 * <p>{@link io.spirula.crush.AbstractCrushMap} has the queries on a map, {@link io.spirula.crush.CrushDump} and
 * {@link io.spirula.crush.CrushTree} write it as text or JSON, {@link io.spirula.crush.CrushEditor} has the edits.
 */
@NullMarked
package io.spirula.crush;

import org.jspecify.annotations.NullMarked;
