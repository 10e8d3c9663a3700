package io.spirula.osd.cls;

import java.util.List;
import java.util.Map;

/**
 * A set of methods that clients call on objects, such as {@code lock}. An OSD finds its classes with
 * {@link java.util.ServiceLoader}: a class is public, has a public constructor without parameters, and is named in
 * {@code META-INF/services/io.spirula.osd.cls.ObjectClass}. All placement groups of an OSD share one instance.
 */
public interface ObjectClass {
    /** Returns the name by which clients and capabilities know the class. */
    String name();

    List<ClassMethod> methods();

    /** Returns the object class's PGLS filters by name. Clients request a filter as {@code class.filter}. */
    default Map<String, ListingFilter.Factory> filters() {
        return Map.of();
    }
}
