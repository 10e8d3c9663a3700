package io.spirula.host.daemon;

/** A daemon that an operator can restart through its server. */
public interface RestartableDaemon {
    /** Returns its name, such as {@code osd.3}. */
    String name();

    /** Returns why it does not serve, or an empty string. */
    String problem();

    /** Stops it if it runs, and starts it without the delay that its failures have earned. Does not wait. */
    void restart();

    /** Returns whether the start that follows {@link #restart} has neither succeeded nor failed yet. */
    boolean isRestarting();
}
