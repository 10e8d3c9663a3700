package io.spirula.simulator.hosts;

/** A daemon of a {@link SimServer}. Each stop that follows an order passes the {@link StopChecker}. */
abstract sealed class SupervisedDaemon permits SimDisk, HomeMonitor {
    final SimServer server;
    private boolean isWanted;
    private boolean isStopping;

    SupervisedDaemon(SimServer server) {
        this.server = server;
    }

    abstract String name();

    abstract boolean isUp();

    abstract boolean hasJoined();

    abstract void launch();

    /** Checks that the cluster can do without the daemon, and begins its shutdown. */
    abstract void shutDown();

    abstract void kill();

    /** Returns why the daemon cannot start, or an empty string. */
    String obstacle() {
        return "";
    }

    /** Returns whether the daemon serves, and has not been told to stop. */
    boolean serves() {
        return hasJoined() && !isStopping;
    }

    boolean isStopping() {
        return isStopping;
    }

    /** Starts the daemon, unless it runs or has yet to end. */
    void run() {
        isWanted = true;
        if (!isUp() && obstacle().isEmpty()) {
            isStopping = false;
            launch();
            server.step("start", name());
        }
    }

    void stop() {
        restart();
        isWanted = false;
    }

    /** Ends the daemon's present run. The next call of {@link #run} begins another. */
    void restart() {
        if (isUp() && !isStopping) {
            shutDown();
            isStopping = true;
            server.step("stop", name());
        }
    }

    /** Ends the daemon with the server's process. */
    void crash() {
        isWanted = false;
        kill();
    }

    boolean isWanted() {
        return isWanted;
    }

    boolean isRestarting() {
        return isWanted && obstacle().isEmpty() && !serves();
    }

    /** Returns the daemon's entry in the server's report. */
    String problem() {
        return hasJoined() ? "" : obstacle().isEmpty() ? "it is starting" : obstacle();
    }
}
