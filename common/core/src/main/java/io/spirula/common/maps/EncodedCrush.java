package io.spirula.common.maps;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.crush.CrushMap;
import io.spirula.crush.CrushMapper;
import io.spirula.crush.CrushRuleExecutor;
import io.spirula.crush.MalformedCrushMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A CRUSH map in encoded and decoded form, with its mapper. All OSD maps between two changes of the CRUSH map share it.
 */
final class EncodedCrush {
    static final EncodedCrush EMPTY = of(CrushMap.empty());

    final Bytes encoded;
    final CrushMapper mapper;
    /**
     * Scratch memory of the CRUSH mapper that is kept for the next mapping, to save allocations; null while a thread
     * uses it. One is enough, because threads rarely map at the same time.
     */
    private final AtomicReference<@Nullable CrushRuleExecutor> idle = new AtomicReference<>();

    private EncodedCrush(Bytes encoded, CrushMap map) {
        this.encoded = encoded;
        this.mapper = new CrushMapper(map);
    }

    static EncodedCrush of(CrushMap map) {
        return new EncodedCrush(Bytes.wrap(map.encode()), map);
    }

    /**
     * Decodes a CRUSH map.
     *
     * @throws MalformedInput if the encoding is invalid
     */
    static EncodedCrush of(Bytes encoded) {
        try {
            return new EncodedCrush(encoded, CrushMap.decode(encoded.toArray()));
        } catch (MalformedCrushMap e) {
            throw new MalformedInput("invalid CRUSH map: " + e.getMessage(), e);
        }
    }

    int map(int rule, int x, int size, int[] result, int[] weights, long pool) {
        CrushRuleExecutor workspace = idle.getAndSet(null);
        if (workspace == null) {
            workspace = mapper.newWorkspace();
        }
        int count = mapper.map(rule, x, size, result, weights, pool, workspace);
        idle.set(workspace);
        return count;
    }
}
