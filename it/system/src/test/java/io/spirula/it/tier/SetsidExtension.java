package io.spirula.it.tier;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Calls {@code setsid} for the test's JVM. Linux divides the processors evenly among process sessions, and each daemon
 * has its own. Without the call, all test JVMs and their clients together would get the share of one daemon.
 */
final class SetsidExtension implements BeforeAllCallback {
    @Override
    @SuppressWarnings("restricted")
    public void beforeAll(ExtensionContext context) {
        Linker linker = Linker.nativeLinker();
        try {
            // A repeated call returns an error code and changes nothing.
            linker.downcallHandle(
                            linker.defaultLookup().findOrThrow("setsid"), FunctionDescriptor.of(ValueLayout.JAVA_INT))
                    .invoke();
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
    }
}
