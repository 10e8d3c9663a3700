package io.spirula.simulator;

import static io.spirula.osd.cls.ClassMethod.Flag.READ;
import static io.spirula.osd.cls.ClassMethod.Flag.WRITE;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ObjectClass;
import io.spirula.osd.cls.ObjectClassRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;

/**
 * The test object class {@code sim}, which only simulated OSDs have. Unlike the shipped classes, its method writes
 * before it reads. An OSD runs a method again if a read has to wait for the disk, and this class reveals whether the
 * OSD wrongly keeps the writes of the first run.
 */
final class SimObjectClass implements ObjectClass {
    /** Returns the object class {@code sim} together with all object classes on the class path. */
    static ObjectClassRegistry withInstalled() {
        List<ObjectClass> all = new ArrayList<>(List.of(new SimObjectClass()));
        ServiceLoader.load(ObjectClass.class).forEach(all::add);
        return ObjectClassRegistry.of(all);
    }

    @Override
    public String name() {
        return "sim";
    }

    @Override
    public List<ClassMethod> methods() {
        return List.of(new ClassMethod("quote", Set.of(READ, WRITE), SimObjectClass::quote));
    }

    /** Appends the name of an xattr to the object's data, and then the xattr's value if it exists. */
    private static ClassMethod.Result quote(ClassMethodContext object, Bytes name) {
        object.write(object.size(), name);
        Bytes value = object.attribute(name);
        if (value != null) {
            object.write(object.size(), value);
        }
        return ClassMethod.Result.OK;
    }
}
