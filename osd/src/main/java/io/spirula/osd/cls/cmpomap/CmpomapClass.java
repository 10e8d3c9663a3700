package io.spirula.osd.cls.cmpomap;

import static io.spirula.osd.cls.ClassMethod.Flag.READ;
import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.inStruct;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ObjectClass;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The object class {@code cmpomap}: checks, sets and removes omap entries depending on a comparison with their values.
 */
public final class CmpomapClass implements ObjectClass {
    @Override
    public String name() {
        return "cmpomap";
    }

    @Override
    public List<ClassMethod> methods() {
        return List.of(
                change("cmp_vals", Set.of(READ), inStruct(CmpomapClass::compare)),
                change("cmp_set_vals", inStruct(CmpomapClass::set)),
                change("cmp_rm_keys", inStruct(CmpomapClass::remove)));
    }

    /**
     * Decodes the optional default value that stands in for missing omap keys. Returns null if there is none; a missing
     * key then fails every comparison.
     */
    private static @Nullable Bytes fallback(Decoder in) {
        return in.bool() ? in.bytes() : null;
    }

    /** Implements {@code cmp_vals}: fails with ECANCELED unless the comparison succeeds for all given omap keys. */
    private static void compare(ClassMethodContext object, Decoder in) {
        OmapComparison comparison = OmapComparison.decode(in);
        Bytes fallback = fallback(in);
        SortedMap<Bytes, Bytes> stored = object.omapValues(comparison.given().keySet());
        comparison.given().forEach((key, given) -> {
            Bytes value = stored.getOrDefault(key, fallback);
            require(value != null && comparison.holds(given, value), Errno.ECANCELED);
        });
    }

    /** Implements {@code cmp_set_vals}: sets each omap key to the given value if its comparison succeeds. */
    private static void set(ClassMethodContext object, Decoder in) {
        OmapComparison comparison = OmapComparison.decode(in);
        Bytes fallback = fallback(in);
        SortedMap<Bytes, Bytes> stored = object.omapValues(comparison.given().keySet());
        SortedMap<Bytes, Bytes> changed = new TreeMap<>();
        comparison.given().forEach((key, given) -> {
            Bytes value = stored.getOrDefault(key, fallback);
            if (value != null && comparison.selects(given, value)) {
                changed.put(key, given);
            }
        });
        if (!changed.isEmpty()) {
            object.setOmap(changed);
        }
    }

    /** Implements {@code cmp_rm_keys}: removes each omap key whose comparison succeeds. */
    private static void remove(ClassMethodContext object, Decoder in) {
        OmapComparison comparison = OmapComparison.decode(in);
        List<Bytes> removed = new ArrayList<>();
        object.omapValues(comparison.given().keySet()).forEach((key, value) -> {
            if (comparison.selects(comparison.given().getOrDefault(key, Bytes.EMPTY), value)) {
                removed.add(key);
            }
        });
        if (!removed.isEmpty()) {
            object.removeOmap(removed);
        }
    }
}
