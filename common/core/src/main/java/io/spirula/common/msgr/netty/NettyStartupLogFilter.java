package io.spirula.common.msgr.netty;

import io.netty.util.internal.logging.InternalLogLevel;
import io.netty.util.internal.logging.InternalLogger;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.Slf4JLoggerFactory;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Objects;
import org.slf4j.LoggerFactory;

/**
 * Keeps Netty's startup messages out of an application's log. While a client loads its classes, Netty logs some 80
 * lines at DEBUG; this class moves them to TRACE. Loggers that Netty creates at other times, because the application
 * uses it too, are not changed.
 */
public final class NettyStartupLogFilter extends InternalLoggerFactory {
    private static int startingClients;
    private static boolean installed;

    private NettyStartupLogFilter() {}

    /** Called before a client starts. Changes nothing if the application's log would not show Netty's DEBUG lines. */
    public static synchronized void clientStarts() {
        startingClients++;
        if (!installed && LoggerFactory.getLogger("io.netty").isDebugEnabled()) {
            installed = true;
            InternalLoggerFactory.setDefaultFactory(new NettyStartupLogFilter());
        }
    }

    /** Called after a client has started or failed to start. */
    public static synchronized void clientStarted() {
        startingClients--;
    }

    private static synchronized boolean isClientStarting() {
        return startingClients > 0;
    }

    @Override
    protected InternalLogger newInstance(String name) {
        InternalLogger usual = ((Slf4JLoggerFactory) Slf4JLoggerFactory.INSTANCE).newInstance(name);
        return isClientStarting() ? debugAsTrace(usual) : usual;
    }

    private static InternalLogger debugAsTrace(InternalLogger logger) {
        return (InternalLogger) Proxy.newProxyInstance(
                InternalLogger.class.getClassLoader(),
                new Class<?>[] {InternalLogger.class},
                (proxy, method, arguments) -> {
                    String name = method.getName().replace("debug", "trace").replace("Debug", "Trace");
                    Object[] lowered = arguments == null ? new Object[0] : arguments.clone();
                    if (lowered.length > 0 && lowered[0] == InternalLogLevel.DEBUG) {
                        lowered[0] = InternalLogLevel.TRACE;
                    }
                    try {
                        return InternalLogger.class
                                .getMethod(name, method.getParameterTypes())
                                .invoke(logger, lowered);
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNullElse(e.getCause(), e);
                    }
                });
    }
}
