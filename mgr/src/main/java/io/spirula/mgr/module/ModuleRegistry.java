package io.spirula.mgr.module;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.mgr.cluster.LocalMonitorClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the manager's modules. A module that throws is stopped and raises the health check {@code MGR_MODULE_ERROR}; the
 * manager, its other modules and the monitor go on. Ceph: PyModuleRegistry.
 */
public final class ModuleRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(ModuleRegistry.class);

    private final Reactor reactor;
    private final LocalMonitorClient monitor;
    private final Consumer<Throwable> observer;
    private final Map<String, ManagerModule> modules = new LinkedHashMap<>();

    /** The errors of the stopped modules, by their names. */
    private final SortedMap<String, String> failures = new TreeMap<>();

    /** @param observer receives each error that stops a module */
    public ModuleRegistry(Reactor reactor, LocalMonitorClient monitor, Consumer<Throwable> observer) {
        this.observer = observer;
        this.reactor = reactor;
        this.monitor = monitor;
    }

    /**
     * Adds a module. Modules are called in the order in which they were added.
     *
     * @param create receives the reactor that the module must use. An exception of one of its tasks stops the module,
     *     and the tasks of a stopped module do not run.
     */
    public <M extends ManagerModule> M add(String name, Function<Reactor, M> create) {
        M module = create.apply(new ModuleReactor(name));
        modules.put(name, module);
        return module;
    }

    public void register(ManagerCommandDispatcher commands) {
        modules.values().forEach(module -> module.register(commands));
    }

    /** Calls each module that has not failed. */
    public void forEach(Consumer<ManagerModule> call) {
        modules.forEach((name, module) -> guarded(name, () -> call.accept(module)));
    }

    /**
     * Ticks the running modules, and removes the URLs of the failed ones from the MgrMap. The removal happens here
     * because a module may fail while the manager cannot commit. Must be called only while the manager is active.
     */
    public void tick() {
        forEach(ManagerModule::tick);
        for (String name : failures.keySet()) {
            monitor.publishService(name, "");
            monitor.commitInBackground(name);
        }
    }

    private void guarded(String name, Runnable task) {
        if (failures.containsKey(name)) {
            return;
        }
        try {
            task.run();
        } catch (RuntimeException | AssertionError | StackOverflowError | LinkageError e) {
            monitor.discard();
            fail(name, e);
            return;
        }
        monitor.commitInBackground(name);
    }

    private void fail(String name, Throwable error) {
        String text = CommandInvocation.shown(error.toString());
        failures.put(name, text);
        observer.accept(error);
        LOG.error("module {} has failed and is stopped", name, error);
        monitor.log(LogEntry.Level.ERROR, "Unhandled exception from module '" + name + "': " + text);
        ManagerModule module = Objects.requireNonNull(modules.get(name));
        for (Runnable step : List.<Runnable>of(module::pause, module::deactivate, module::stop)) {
            try {
                step.run();
            } catch (RuntimeException | AssertionError | StackOverflowError | LinkageError e) {
                LOG.error("module {} has failed again while it was stopped", name, e);
            }
        }
        monitor.discard();
    }

    /** Restarts the failed modules whose names match a predicate. */
    public void restart(Predicate<String> which) {
        for (String name : failures.keySet().stream().filter(which).toList()) {
            failures.remove(name);
            guarded(name, Objects.requireNonNull(modules.get(name))::start);
        }
    }

    /** Returns the error that has stopped a module, or null if it runs or does not exist. */
    @Nullable
    String failure(String name) {
        return failures.get(name);
    }

    /**
     * Returns the health checks that the modules currently raise. Includes {@code MGR_MODULE_ERROR} if a module was
     * stopped by an exception.
     */
    public List<HealthCheck> checks() {
        List<HealthCheck> checks = new ArrayList<>();
        forEach(module -> module.check(checks::add));
        List<String> details = failures.entrySet().stream()
                .map(e -> "Module '" + e.getKey() + "' has failed: " + e.getValue())
                .toList();
        if (!details.isEmpty()) {
            String summary = details.size() == 1 ? details.getFirst() : details.size() + " mgr modules have failed";
            checks.add(new HealthCheck("MGR_MODULE_ERROR", HealthCheck.ERR, summary, details.size(), details));
        }
        return List.copyOf(checks);
    }

    /**
     * Wraps the manager's reactor for one module: a task that throws stops the module, and a stopped module's tasks are
     * dropped.
     */
    private final class ModuleReactor implements Reactor {
        private final String name;

        ModuleReactor(String name) {
            this.name = name;
        }

        @Override
        public void execute(Runnable task) {
            reactor.execute(() -> guarded(name, task));
        }

        @Override
        public Timer schedule(Duration delay, Runnable task) {
            return reactor.schedule(delay, () -> guarded(name, task));
        }

        @Override
        public Clock clock() {
            return reactor.clock();
        }

        @Override
        public boolean isCurrent() {
            return reactor.isCurrent();
        }
    }
}
