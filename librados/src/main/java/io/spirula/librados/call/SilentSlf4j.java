package io.spirula.librados.call;

import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.SLF4JServiceProvider;

/** Suppresses the warning that SLF4J prints to standard error if the application has no logging provider. */
public final class SilentSlf4j {
    private static final String VERBOSITY = "slf4j.internal.verbosity";

    private SilentSlf4j() {}

    /**
     * Initializes SLF4J without the warning. Must be called before the first logger is created. Does nothing if SLF4J
     * has a provider or is already initialized.
     */
    public static synchronized void start() {
        if (System.getProperty(VERBOSITY) != null || !lacksProvider()) {
            return;
        }
        System.setProperty(VERBOSITY, "ERROR"); // read once, when SLF4J starts
        try {
            LoggerFactory.getILoggerFactory();
        } finally {
            System.clearProperty(VERBOSITY);
        }
    }

    private static boolean lacksProvider() {
        try { // The search opens all jars of the class path.
            return ServiceLoader.load(SLF4JServiceProvider.class).stream()
                    .findAny()
                    .isEmpty();
        } catch (NoClassDefFoundError | ServiceConfigurationError e) {
            return false; // SLF4J 1.7 has no providers, and a named module may not look for them.
        }
    }
}
