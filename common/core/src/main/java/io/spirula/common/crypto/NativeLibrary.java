package io.spirula.common.crypto;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.nio.Buffer;
import java.util.List;
import java.util.Optional;

/**
 * Links the functions of a shared library. Uses {@code java.lang.foreign} by reflection, because this module also runs
 * on JDK 21, which has only a preview of it.
 */
final class NativeLibrary {
    private final Object symbols;

    /**
     * Loads a library for the life of the process.
     *
     * @throws ReflectiveOperationException if the library is missing, or this JVM cannot or may not call it
     */
    NativeLibrary(String name) throws ReflectiveOperationException {
        if (!System.getProperty("os.name").equals("Linux")) { // Other systems would search the working directory.
            throw new IllegalAccessException("it needs Linux");
        }
        if (Runtime.version().feature() < 22
                || !(boolean) Module.class
                        .getMethod("isNativeAccessEnabled")
                        .invoke(getClass().getModule())) {
            throw new IllegalAccessException("it needs JDK 22 or newer with --enable-native-access");
        }
        if ((long) type("MemoryLayout").getMethod("byteSize").invoke(layout(Buffer.class)) != Long.BYTES) {
            throw new IllegalAccessException("it needs a 64-bit JVM");
        }
        Object forever = type("Arena").getMethod("global").invoke(null);
        symbols = type("SymbolLookup")
                .getMethod("libraryLookup", String.class, type("Arena"))
                .invoke(null, name, forever);
    }

    /**
     * Returns a function. Its types are {@code int}, {@code long} for an opaque pointer, and {@link Buffer} for a
     * pointer to a buffer's position. A function with buffers must be brief, because the garbage collector waits for
     * it.
     */
    MethodHandle function(String name, Class<?> result, Class<?>... parameters) throws ReflectiveOperationException {
        Object address = ((Optional<?>)
                        type("SymbolLookup").getMethod("find", String.class).invoke(symbols, name))
                .orElseThrow(() -> new NoSuchMethodException(name));
        MethodHandle segmentOf = MethodHandles.publicLookup()
                .findStatic(
                        type("MemorySegment"), "ofBuffer", MethodType.methodType(type("MemorySegment"), Buffer.class));
        Object layouts = Array.newInstance(type("MemoryLayout"), parameters.length);
        MethodHandle[] filters = new MethodHandle[parameters.length];
        for (int i = 0; i < parameters.length; i++) {
            Array.set(layouts, i, layout(parameters[i]));
            if (parameters[i] == Buffer.class) {
                filters[i] = segmentOf;
            }
        }
        Class<?> descriptors = type("FunctionDescriptor");
        Object descriptor = result == void.class
                ? descriptors.getMethod("ofVoid", layouts.getClass()).invoke(null, layouts)
                : descriptors
                        .getMethod("of", type("MemoryLayout"), layouts.getClass())
                        .invoke(null, layout(result), layouts);
        boolean hasBuffers = List.of(parameters).contains(Buffer.class);
        Object options = Array.newInstance(type("Linker$Option"), hasBuffers ? 1 : 0);
        if (hasBuffers) {
            Array.set(
                    options,
                    0,
                    type("Linker$Option").getMethod("critical", boolean.class).invoke(null, true));
        }
        Object linker = type("Linker").getMethod("nativeLinker").invoke(null);
        Object function = type("Linker")
                .getMethod("downcallHandle", type("MemorySegment"), descriptors, options.getClass())
                .invoke(linker, address, descriptor, options);
        return MethodHandles.filterArguments((MethodHandle) function, 0, filters);
    }

    private static Object layout(Class<?> carrier) throws ReflectiveOperationException {
        String name = carrier == int.class ? "JAVA_INT" : carrier == long.class ? "JAVA_LONG" : "ADDRESS";
        return type("ValueLayout").getField(name).get(null);
    }

    private static Class<?> type(String name) throws ClassNotFoundException {
        return Class.forName("java.lang.foreign." + name);
    }
}
