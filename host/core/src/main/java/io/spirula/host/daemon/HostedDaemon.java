package io.spirula.host.daemon;

import io.spirula.common.config.Config;
import io.spirula.common.daemon.DaemonOwner;
import io.spirula.common.msgr.MessageRegistry;
import io.spirula.common.msgr.MessengerFactory;
import io.spirula.common.msgr.local.LocalNetwork;
import io.spirula.common.msgr.netty.NettyMessenger;
import io.spirula.common.msgr.netty.NettyReactor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of a daemon in a process that has others. Whatever ends this daemon leaves the others running. */
public final class HostedDaemon extends DaemonOwner {
    private static final Logger LOG = LoggerFactory.getLogger(HostedDaemon.class);

    /**
     * The links between all hosted daemons. Their addresses are unique in the process, even if their clusters differ.
     */
    private static final LocalNetwork NETWORK = new LocalNetwork();

    private final String host;
    private final Map<String, String> deployment;
    private final List<NettyReactor> reactors = new CopyOnWriteArrayList<>();
    private volatile Duration longestDelay = Duration.ZERO;
    private volatile boolean hasJoined;
    private volatile boolean isRunning;
    private volatile boolean hasMessengers;

    /** The daemon's code, which returns when the daemon has stopped and throws if it has failed. */
    public interface Main {
        void run(DaemonOwner owner) throws InterruptedException;
    }

    HostedDaemon(String host, Set<Class<? extends RuntimeException>> userErrors, long heapBytes) {
        this(host, Map.of(), userErrors, heapBytes);
    }

    HostedDaemon(
            String host,
            Map<String, String> deployment,
            Set<Class<? extends RuntimeException>> userErrors,
            long heapBytes) {
        super("spirula", userErrors, heapBytes);
        this.host = host;
        this.deployment = deployment;
    }

    @Override
    public SortedMap<String, String> deployment() {
        SortedMap<String, String> all = super.deployment();
        all.putAll(deployment);
        return all;
    }

    @Override
    public String hostName() {
        return host;
    }

    List<NettyReactor> reactors() {
        return reactors.stream().filter(reactor -> reactor.thread().isAlive()).toList();
    }

    /** Runs the daemon on this thread, and returns its failure, or null after an orderly end. */
    @Nullable
    RuntimeException run(Main main) {
        try {
            main.run(this);
        } catch (Throwable e) {
            // The first failure counts. Later ones come from closing what it has broken.
            die(e);
        }
        reactors.forEach(NettyReactor::close);
        RuntimeException why = failure();
        if (why != null && !isUserError(why)) {
            LOG.error("fatal error", why);
            recordCrash(why);
        }
        endCrashReporting();
        return why;
    }

    @Override
    public NettyReactor startReactor(String name, Consumer<Throwable> onFailure) {
        NettyReactor reactor = super.startReactor(name, onFailure);
        reactor.execute(() -> {}); // Starts the thread in the daemon's thread group.
        reactors.removeIf(earlier -> !earlier.thread().isAlive());
        reactors.add(reactor);
        return reactor;
    }

    @Override
    public MessengerFactory messengers(NettyReactor reactor, RandomGenerator random, MessageRegistry messages) {
        hasMessengers = true;
        return NettyMessenger.factory(reactor, random, messages, NETWORK);
    }

    boolean hasMessengers() {
        return hasMessengers;
    }

    @Override
    public void die(Throwable broken) {
        RuntimeException why = broken instanceof RuntimeException e ? e : new IllegalStateException(broken);
        failed(why);
        reactors.forEach(reactor -> reactor.abort(why));
    }

    @Override
    protected void hung(Throwable why) {
        LOG.error("{}; the daemon starts again when the thread has ended", why.getMessage());
        die(why);
    }

    /** Returns at once, because the {@link Supervisor} has waited before this run. */
    @Override
    public boolean awaitRestartDelay(Duration longest) {
        longestDelay = longest;
        return true;
    }

    @Override
    public void joining() {
        hasJoined = true;
    }

    @Override
    public void awaitStop(Config config, NettyReactor... own) throws InterruptedException {
        isRunning = true;
        super.awaitStop(config, own);
    }

    /** Returns whether the start has succeeded. Gateways and metadata servers never tell that they have joined. */
    boolean hasStarted() {
        return hasJoined || isRunning;
    }

    boolean hasJoined() {
        return hasJoined;
    }

    /** Returns the longest wait before the next run. */
    Duration longestDelay() {
        return longestDelay;
    }

    @Override
    public boolean outlivesDaemon() {
        return true;
    }
}
