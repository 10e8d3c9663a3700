package io.spirula.mgr.pg;

import io.spirula.common.command.CommandException;
import io.spirula.common.types.Errno;

/** The most PGs whose statistics one command lists. The answer is built in the heap, which the monitor shares. */
enum PgListingLimit {
    JSON(32_768),
    TABLE(131_072);

    private final int pgsMax;

    PgListingLimit(int pgsMax) {
        this.pgsMax = pgsMax;
    }

    /**
     * Checks the length of a listing.
     *
     * @throws CommandException if it has too many PGs
     */
    void check(int pgs) {
        if (pgs > pgsMax) {
            throw new CommandException(
                    Errno.EFBIG,
                    pgs + " PGs are more than the " + pgsMax + " that this format lists: use 'ceph pg dump pgs_brief',"
                            + " or select PGs by pool, OSD or state with 'ceph pg ls'");
        }
    }
}
