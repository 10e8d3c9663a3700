package io.spirula.common.mgrlink;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.encoding.Bytes;
import org.jspecify.annotations.Nullable;

/** A change of the monitors' state that the manager asks for. */
public sealed interface MonitorStateChange {
    /** Runs a command of the monitors, such as {@code osd pool set}. */
    record RunCommand(CommandInvocation call) implements MonitorStateChange {}

    /** Sets a value of the config-key store, or removes it if {@code value} is null. */
    record SetConfigKey(String key, @Nullable Bytes value) implements MonitorStateChange {}

    /** Sets the address of a module's HTTP service in the manager map, or removes it if {@code url} is empty. */
    record SetModuleServiceUrl(String module, String url) implements MonitorStateChange {}

    /**
     * Asks the monitors to create the cephx key with which a manager module accesses the cluster, unless the key exists
     * and has the current caps.
     */
    record CreateModuleCephxKey(MgrModuleIdentity client) implements MonitorStateChange {}

    /**
     * Rules out pool snapshots in a pool, before an administrator creates an rbd image there. The manager's rbd client
     * may not do that by taking the first snapshot id, because it also works for tenants.
     */
    record EnableSelfManagedSnaps(long pool) implements MonitorStateChange {}

    /**
     * Runs {@code fs subvolume authorize}, {@code deauthorize} or {@code authorized_list} for a subvolume whose
     * location the manager has looked up. The monitor reads and changes the cephx keys in one step, so that it cannot
     * overwrite a concurrent change of a key.
     */
    record RunSubvolumeAuthCommand(CommandInvocation call, SubvolumeLocation location) implements MonitorStateChange {}

    /**
     * Renames the pools of a CephFS volume after {@code fs volume rename}, and updates the caps of the cephx keys that
     * name these pools.
     */
    record RenameVolumePools(CommandInvocation call) implements MonitorStateChange {}
}
