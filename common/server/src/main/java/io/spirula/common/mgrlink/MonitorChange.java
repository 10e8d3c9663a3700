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

    /**
     * Asks the monitors to create the cephx key with which a manager module accesses the cluster, unless the key exists
     * and has the current caps.
     */
    record CreateKey(ModuleClient client) implements MonitorChange {}

    /**
     * Runs {@code fs subvolume authorize}, {@code deauthorize} or {@code authorized_list} for a subvolume whose
     * location the manager has looked up. The monitor reads and changes the cephx keys in one step, so that it cannot
     * overwrite a concurrent change of a key.
     */
    record SubvolumeAccess(CommandCall call, SubvolumeLocation location) implements MonitorChange {}

    /**
     * Renames the pools of a CephFS volume after {@code fs volume rename}, and updates the caps of the cephx keys that
     * name these pools.
     */
    record RenameVolumePools(CommandCall call) implements MonitorChange {}
}
