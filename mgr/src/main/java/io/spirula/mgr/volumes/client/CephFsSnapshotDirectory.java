package io.spirula.mgr.volumes.client;

import static io.spirula.common.command.CommandPreconditions.orMissing;

import io.spirula.common.command.CommandException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import io.spirula.mgr.volumes.SnapshotDirectory;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Takes and removes scheduled snapshots with requests to the metadata servers.
 *
 * @param names the components of the directory's path
 */
record CephFsSnapshotDirectory(CephFsDirectory root, CephFsDirectory directory, List<String> names)
        implements SnapshotDirectory {
    /** The key in a snapshot's metadata that marks it as scheduled. No mkdir in {@code .snap} sets it. */
    private static final Bytes MARK = Bytes.of("snap_schedule");

    /** Looks a directory up without following symbolic links. */
    static CephFsSnapshotDirectory of(MdsClient client, String path) {
        List<String> names =
                Stream.of(path.split("/", -1)).filter(name -> !name.isEmpty()).toList();
        CephFsDirectory root = CephFsDirectory.root(client);
        CephFsDirectory directory =
                orMissing(root.findBelow(names.toArray(String[]::new)), "there is no such directory");
        var found = new CephFsSnapshotDirectory(root, directory, names);
        // Snapshots of the empty directory would expire those that 'rm --retain-snapshots' has kept.
        if (found.isSubvolume() && SubvolumeCommand.dataName(directory) == null) {
            throw new CommandException(Errno.ENOENT, "the subvolume is removed or incomplete");
        }
        return found;
    }

    private boolean isSubvolume() {
        return names.size() == 3 && names.getFirst().equals(VolumeDirectoryTree.VOLUMES);
    }

    @Override
    public SortedMap<String, Boolean> list() {
        SortedMap<String, Boolean> all = new TreeMap<>();
        directory
                .snapshots()
                .forEach(
                        (name, stat) -> all.put(name.utf8(), stat.snapMetadata().containsKey(MARK)));
        return all;
    }

    @Override
    public void create(String name) {
        directory.makeSnapshot(name, Map.of(MARK, Bytes.of("1")));
    }

    @Override
    public boolean remove(String name) {
        if (isSubvolume()) {
            var source = new SubvolumeClone.SourceSnapshot(names.get(1), names.get(2), name);
            if (!SubvolumeClone.waiting(root.existing(VolumeDirectoryTree.VOLUMES), source::equals, 1)
                    .isEmpty()) {
                return false;
            }
            directory.removeAttributes(SubvolumeCommand.snapshotMetadata(name));
        }
        return CephFsDirectory.unless(Errno.ENOENT, () -> directory.removeSnapshot(name));
    }
}
