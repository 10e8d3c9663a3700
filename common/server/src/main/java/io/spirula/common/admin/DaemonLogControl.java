package io.spirula.common.admin;

/** Controls this process's log for admin commands: reopens the log file and sets debug levels. */
public interface DaemonLogControl {
    DaemonLogControl NONE = new DaemonLogControl() {
        @Override
        public void reopen() {}

        @Override
        public void level(String option, int level) {}
    };

    /** Reopens the log file, for example after log rotation renamed it. */
    void reopen();

    /**
     * Sets how much a subsystem logs, on Ceph's scale.
     *
     * @param option the subsystem's option, such as {@code debug_osd}
     */
    void level(String option, int level);
}
