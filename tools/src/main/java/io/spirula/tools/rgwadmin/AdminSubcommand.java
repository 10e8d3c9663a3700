package io.spirula.tools.rgwadmin;

/** A subcommand of {@code radosgw-admin}. It throws a {@link AdminCommandFailed} to end with an error. */
@FunctionalInterface
interface AdminSubcommand {
    void run(AdminInvocation session);
}
