package io.spirula.crush;

import java.util.Arrays;

/**
 * Maps an input number to an ordered list of devices by a rule, with exactly the results of Ceph's src/crush/mapper.c.
 * Immutable, and may be shared between threads. Each thread uses its own {@link CrushRuleExecutor}; a mapping then
 * allocates no memory.
 */
public final class CrushMapper {
    /** Marks a position for which an indep rule found no device. Ceph: CRUSH_ITEM_NONE. */
    public static final int NONE = 0x7fffffff;

    private final CrushMap map;
    private final FlatCrushMap flat;

    public CrushMapper(CrushMap map) {
        this.map = map;
        this.flat = new FlatCrushMap(map);
    }

    public CrushMap map() {
        return map;
    }

    public CrushRuleExecutor newWorkspace() {
        return new CrushRuleExecutor(flat);
    }

    /**
     * Maps an input to devices by a rule.
     *
     * @param rule the rule's number; the result is empty if there is no such rule
     * @param x the input, for example a placement group's seed
     * @param size the maximum number of devices, usually the pool's size
     * @param result receives the devices (or {@link #NONE}); must have at least {@code size} elements
     * @param weights each device's reweight: 0x10000 is in, 0 is out; devices beyond the end are out
     * @param pool the pool whose {@link ChooseArgs} apply, or those of {@link ChooseArgs#DEFAULT} if it has none
     * @param workspace a workspace of this mapper that no other thread uses
     * @return the number of devices in the result
     */
    public int map(int rule, int x, int size, int[] result, int[] weights, long pool, CrushRuleExecutor workspace) {
        if (workspace.flat != flat) {
            throw new IllegalArgumentException("the workspace belongs to another mapper");
        }
        return workspace.run(rule, x, size, result, weights, flat.strawsFor(pool));
    }

    /** Maps an input to devices with a new workspace. Use the other method for many mappings. */
    public int[] map(int rule, int x, int size, int[] weights, long pool) {
        int[] result = new int[size];
        return Arrays.copyOf(result, map(rule, x, size, result, weights, pool, newWorkspace()));
    }
}
