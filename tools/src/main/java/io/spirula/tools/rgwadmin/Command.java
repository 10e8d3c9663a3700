package io.spirula.tools.rgwadmin;

/** A subcommand of {@code radosgw-admin}. It throws a {@link Failure} to end with an error. */
@FunctionalInterface
interface Command {
    void run(Session session);
}
