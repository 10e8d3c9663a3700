package io.spirula.mgr.volumes.client;

import io.spirula.common.command.CommandCall;
import io.spirula.common.command.Outcome;
import io.spirula.common.command.Refusal;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.Ownership;
import io.spirula.common.types.Errno;
import java.util.List;

/** One command of {@code fs subvolumegroup}. A subvolume group is the directory {@code /volumes/GROUP}. */
record GroupCommand(VolumeTree tree, CommandCall call) {
    /**
     * Runs the {@code fs subvolumegroup} command.
     *
     * @param verb the words after {@code fs subvolumegroup}, such as {@code create}
     */
    Outcome run(String verb) {
        return switch (verb) {
            case "ls" -> VolumeTree.names(all());
            case "exist" -> VolumeTree.line((all().isEmpty() ? "no " : "") + "subvolumegroup exists");
            case "create" -> create();
            case "rm" -> tree.removing(this::remove);
            case "getpath" -> VolumeTree.line(tree.group().path());
            case "info" -> VolumeTree.object(tree.info(tree.group()));
            case "resize" -> tree.resize(tree.group(), "subvolume group");
            case "pin" -> tree.pin(tree.group());
            case "snapshot ls" -> VolumeTree.snapshotNames(tree.group());
            case "snapshot rm" ->
                tree.removing(() -> VolumeTree.removeSnapshot(tree.group(), call.string("snap_name")));
            case "snapshot create" -> {
                tree.group();
                yield Outcome.refused(Errno.ENOSYS, "subvolume group snapshots are not supported");
            }
            default -> throw new IllegalArgumentException(call.prefix());
        };
    }

    private List<String> all() {
        Directory volumes = tree.findVolumes();
        return volumes == null
                ? List.of()
                : volumes.directories().stream()
                        .filter(name -> !VolumeTree.INTERNAL.contains(name))
                        .toList();
    }

    private Outcome create() {
        boolean isNew = tree.findGroup() == null;
        Ownership owner = tree.wantedOwnership(new Ownership(0, 0, 0));
        Directory group = tree.volumes().make(tree.groupName(), VolumeTree.MODE);
        try {
            tree.configure(group, owner, "Invalid pool layout '%s'. It must be a valid data pool");
        } catch (Refusal r) {
            if (isNew) {
                remove();
            }
            throw r;
        }
        return VolumeTree.DONE;
    }

    private void remove() {
        Directory group = tree.group();
        if (!Directory.unless(Errno.ENOTEMPTY, () -> tree.volumes().removeDirectory(Bytes.of(tree.groupName())))) {
            throw new Refusal(Errno.ENOTEMPTY, "error in rmdir " + group.path());
        }
    }
}
