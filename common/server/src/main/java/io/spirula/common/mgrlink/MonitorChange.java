package io.spirula.common.mgrlink;

import io.spirula.common.command.CommandCall;
import io.spirula.common.encoding.Bytes;
import org.jspecify.annotations.Nullable;

/** A change of the monitors' state that the manager asks for. */
public sealed interface MonitorChange {
    /** Runs a command of the monitors, such as {@code osd pool set}. */
    record RunCommand(CommandCall call) implements MonitorChange {}

    /** Sets a value of the config-key store, or removes it if {@code value} is null. */
    record StoreValue(String key, @Nullable Bytes value) implements MonitorChange {}

    /** Sets the address of a module's HTTP service in the manager map, or removes it if {@code url} is empty. */
    record PublishService(String module, String url) implements MonitorChange {}

    /** Creates the key of a module's client, unless it exists and is up to date. */
    record CreateKey(ModuleClient client) implements MonitorChange {}

    /**
     * Runs {@code fs subvolume authorize}, {@code deauthorize} or {@code authorized_list} for a subvolume that the
     * manager has found. Reading and changing the keys is one step of the monitor, so no other change is lost.
     */
    record SubvolumeAccess(CommandCall call, SubvolumeLocation location) implements MonitorChange {}

    /** Renames the pools of a volume after {@code fs volume rename}, together with the keys that name them. */
    record RenameVolumePools(CommandCall call) implements MonitorChange {}
}
