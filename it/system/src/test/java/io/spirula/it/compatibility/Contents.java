package io.spirula.it.compatibility;

import io.spirula.common.encoding.Bytes;
import java.util.Locale;

/**
 * The data of one subject in the fixtures. Each {@link Round} writes it under other names. The checks must hold for the
 * data of all releases, so new kinds of data get a new implementation.
 */
interface Contents {
    /** One of the times at which data is written. */
    enum Round {
        /** The release has restarted its daemons since, so the data is in the databases' tables. */
        SETTLED,
        /** The release has crashed right afterwards, so the data is in journals. */
        JOURNALED,
        /** The build under test writes the data into the release's stores. */
        ADDED;

        /** Returns compressible data that differs between rounds and subjects, and from block to block. */
        Bytes data(String subject, int length) {
            StringBuilder text = new StringBuilder();
            while (text.length() < length) {
                text.append((this + " " + subject + " " + text.length() + "\n").repeat(100));
            }
            return Bytes.of(text.substring(0, length));
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Creates the pools and other things that all rounds share. */
    default void prepare() {}

    void write(Round round);

    /** Checks the data of a round. Then changes it, and checks the result. */
    void checkAndChange(Round round);
}
