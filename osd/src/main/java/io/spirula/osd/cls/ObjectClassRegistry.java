package io.spirula.osd.cls;

import static io.spirula.common.config.OsdConf.OSD_CLASS_LOAD_LIST;

import io.spirula.common.config.Config;
import io.spirula.common.types.Errno;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The object classes of this OSD, by class and method name. */
public final class ObjectClassRegistry {
    /** An empty set of classes. */
    public static final ObjectClassRegistry NONE = of(List.of());

    /**
     * The classes whose methods the capability {@code x} permits. Other classes must be granted by name. Ceph:
     * osd_class_default_list.
     */
    private static final Set<String> LISTED =
            Set.of(OSD_CLASS_LOAD_LIST.defaultValue().split(" "));

    /** A class's methods and filters by their names. */
    private record MethodsAndFilters(Map<String, ClassMethod> methods, Map<String, ListingFilter.Factory> filters) {}

    private final Map<String, MethodsAndFilters> classes;

    private final ClassMethodLimits budget;

    private final Supplier<Set<String>> loadList;

    private ObjectClassRegistry(
            Map<String, MethodsAndFilters> classes, ClassMethodLimits budget, Supplier<Set<String>> loadList) {
        this.loadList = loadList;
        this.classes = classes;
        this.budget = budget;
    }

    /**
     * Returns the object classes that {@link ServiceLoader} finds on the class path.
     *
     * @throws java.util.ServiceConfigurationError if one cannot be loaded
     */
    public static ObjectClassRegistry installed() {
        return of(ServiceLoader.load(ObjectClass.class));
    }

    /**
     * Creates a registry of the given object classes.
     *
     * @throws IllegalStateException if two classes, or two methods of a class, have the same name
     */
    public static ObjectClassRegistry of(Iterable<ObjectClass> classes) {
        Map<String, MethodsAndFilters> byName = new HashMap<>();
        for (ObjectClass one : classes) {
            Map<String, ClassMethod> methods = one.methods().stream()
                    .collect(Collectors.toUnmodifiableMap(ClassMethod::name, Function.identity()));
            if (byName.put(one.name(), new MethodsAndFilters(methods, one.filters())) != null) {
                throw new IllegalStateException("two object classes have the name " + one.name());
            }
        }
        return new ObjectClassRegistry(Map.copyOf(byName), ClassMethodLimits.DEFAULT, () -> LISTED);
    }

    public ObjectClassRegistry withBudget(ClassMethodLimits changed) {
        return new ObjectClassRegistry(classes, changed, loadList);
    }

    /** Returns the names in the option osd_class_load_list. The name {@code *} stands for all classes. */
    public static Set<String> loadList(Config config) {
        return Set.copyOf(Arrays.asList(config.get(OSD_CLASS_LOAD_LIST).split("[\\s,;]+", -1)));
    }

    /**
     * Returns a registry that hides Ceph's standard classes unless {@code names} (osd_class_load_list) contains them.
     * Third-party classes need no entry.
     */
    public ObjectClassRegistry withLoadList(Supplier<Set<String>> names) {
        return new ObjectClassRegistry(classes, budget, names);
    }

    public ClassMethodLimits budget() {
        return budget;
    }

    /** Returns whether the capability {@code x} permits calls to a class. */
    public static boolean isListed(String className) {
        return LISTED.contains(className);
    }

    /**
     * Returns whether an object class may be loaded: osd_class_load_list allows it, or it is an installed third-party
     * class. As in upstream Ceph, calls to other classes fail with EPERM.
     */
    public boolean isKnown(String className) {
        Set<String> names = loadList.get();
        return names.contains(className)
                || names.contains("*")
                || (classes.containsKey(className) && !LISTED.contains(className));
    }

    private @Nullable MethodsAndFilters loaded(String className) {
        return isKnown(className) ? classes.get(className) : null;
    }

    /** Returns a method, or null if the class or the method does not exist. */
    public @Nullable ClassMethod find(String className, String method) {
        MethodsAndFilters members = loaded(className);
        return members == null ? null : members.methods.get(method);
    }

    /**
     * Returns the factory of the PGLS filter with a name such as {@code cephfs.inode_tag}.
     *
     * @throws ClassMethodException with EINVAL if there is no such filter, or with EPERM if its class may not be loaded
     */
    public ListingFilter.Factory filter(String name) {
        int dot = name.indexOf('.');
        String className = name.substring(0, Math.max(dot, 0));
        MethodsAndFilters members = loaded(className);
        ListingFilter.Factory filter = members == null ? null : members.filters.get(name.substring(dot + 1));
        if (filter == null) {
            throw new ClassMethodException(className.isEmpty() || isKnown(className) ? Errno.EINVAL : Errno.EPERM);
        }
        return filter;
    }
}
