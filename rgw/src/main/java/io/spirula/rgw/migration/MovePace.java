package io.spirula.rgw.migration;

import io.spirula.rgw.store.StoreException;

/** Tells a migration when to stop, and when to make way for clients. */
interface MovePace {
    /** The pace of an administrator's command. */
    MovePace FULL = new MovePace() {
        @Override
        public void requireGoingOn() {}

        @Override
        public boolean hasClients() {
            return false;
        }
    };

    /** The end of a migration that is to continue later. */
    final class Interrupted extends StoreException {
        Interrupted() {
            super("the move was interrupted");
        }
    }

    /** Throws {@link Interrupted} if the migration must stop now. */
    void requireGoingOn();

    /** Returns whether clients have sent requests since the last call. */
    boolean hasClients();
}
