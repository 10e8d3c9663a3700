package io.spirula.mgr.volumes.client;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.types.Errno;
import java.util.List;

/** One command of {@code fs subvolumegroup}. A subvolume group is the directory {@code /volumes/GROUP}. */
record SubvolumeGroupCommand(VolumeDirectoryTree tree, CommandInvocation call) {
    /**
     * Runs the {@code fs subvolumegroup} command.
     *
     * @param verb the words after {@code fs subvolumegroup}, such as {@code create}
     */
    CommandHandlerResult run(String verb) {
        return switch (verb) {
            case "ls" -> VolumeDirectoryTree.names(all());
            case "exist" -> VolumeDirectoryTree.line((all().isEmpty() ? "no " : "") + "subvolumegroup exists");
            case "create" -> create();
            case "rm" -> tree.removing(this::remove);
            case "getpath" -> VolumeDirectoryTree.line(tree.group().path());
            case "info" -> VolumeDirectoryTree.object(tree.info(tree.group()));
            case "resize" -> tree.resize(tree.group(), "subvolume group");
            case "pin" -> tree.pin(tree.group());
            case "snapshot ls" -> VolumeDirectoryTree.snapshotNames(tree.group());
            case "snapshot rm" ->
                tree.removing(() -> VolumeDirectoryTree.removeSnapshot(tree.group(), call.string("snap_name")));
            case "snapshot create" -> {
                tree.group();
                yield CommandHandlerResult.refused(Errno.ENOSYS, "subvolume group snapshots are not supported");
            }
            default -> throw new IllegalArgumentException(call.prefix());
        };
    }

    private List<String> all() {
        CephFsDirectory volumes = tree.findVolumes();
        return volumes == null
                ? List.of()
                : volumes.directories().stream()
                        .filter(name -> !VolumeDirectoryTree.INTERNAL.contains(name))
                        .toList();
    }

    private CommandHandlerResult create() {
        boolean isNew = tree.findGroup() == null;
        ModeAndOwner owner = tree.wantedOwnership(new ModeAndOwner(0, 0, 0));
        CephFsDirectory group = tree.volumes().make(tree.groupName(), VolumeDirectoryTree.MODE);
        try {
            tree.configure(group, owner, "Invalid pool layout '%s'. It must be a valid data pool");
        } catch (CommandException r) {
            if (isNew) {
                remove();
            }
            throw r;
        }
        return VolumeDirectoryTree.DONE;
    }

    private void remove() {
        CephFsDirectory group = tree.group();
        if (!CephFsDirectory.unless(
                Errno.ENOTEMPTY, () -> tree.volumes().removeDirectory(Bytes.of(tree.groupName())))) {
            throw new CommandException(Errno.ENOTEMPTY, "error in rmdir " + group.path());
        }
    }
}
