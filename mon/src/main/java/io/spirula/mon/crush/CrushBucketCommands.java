package io.spirula.mon.crush;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orMissing;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.types.Errno;
import io.spirula.crush.CrushEditException;
import io.spirula.crush.CrushEditor;
import io.spirula.crush.CrushMap;
import java.util.Map;
import java.util.Optional;

/**
 * The commands that create, rename, move and swap buckets of the CRUSH map. Replies follow Ceph's mon/OSDMonitor.cc.
 */
public record CrushBucketCommands(PendingCrushEditor crush) {
    public void register(CommandCatalog commands) {
        commands.on("osd crush add-bucket", this::add);
        commands.on("osd crush rename-bucket", this::rename);
        commands.on("osd crush move", this::move);
        commands.on("osd crush swap-bucket", this::swap);
        commands.on("osd crush link", c -> place(c, "linked ", CrushEditor::linkBucket));
        commands.on("osd crush rm", c -> remove(c, false));
        commands.on("osd crush unlink", c -> remove(c, true));
    }

    private CommandHandlerResult add(CommandInvocation call) {
        String name = call.string("name");
        CrushMap map = crush.pending();
        Map<String, String> location = PendingCrushEditor.location(call);
        if (map.itemId(name) != null) {
            return CommandHandlerResult.text("bucket '" + name + "' already exists");
        }
        int type = map.typeId(call.string("type"));
        invalidIf(type < 0, "type '" + call.string("type") + "' does not exist");
        invalidIf(type == 0, "type '" + call.string("type") + "' is for devices, not buckets");
        crush.apply(editor -> {
            int id = editor.addBucket(0, Optional.empty(), type, new int[0], new int[0]);
            named(editor, id, name);
            if (!location.isEmpty()) {
                editor.moveBucket(id, location);
            }
        });
        return CommandHandlerResult.committed("added bucket " + name + " type " + call.string("type")
                + (location.isEmpty() ? " to crush map" : " to location " + CommandOutputFormats.braced(location)));
    }

    private static void named(CrushEditor editor, int id, String name) {
        try {
            editor.setItemName(id, name);
        } catch (CrushEditException e) {
            throw new CommandException(Errno.EINVAL, "error setting bucket name to '" + name + "'");
        }
    }

    private CommandHandlerResult rename(CommandInvocation call) {
        String from = call.string("srcname");
        String to = call.string("dstname");
        try {
            crush.apply(editor -> editor.renameBucket(from, to), PendingCrushEditor::explained);
        } catch (CommandException r) {
            return r.errno() == Errno.EALREADY
                    ? CommandHandlerResult.text(r.text())
                    : CommandHandlerResult.refused(r.errno(), r.text());
        }
        return CommandHandlerResult.committed("renamed bucket " + from + " into " + to);
    }

    /** An operation that places a CRUSH item at a location, either by moving it or by adding a second link to it. */
    private interface MoveOrLink {
        void place(CrushEditor editor, int id, Map<String, String> location);
    }

    private CommandHandlerResult move(CommandInvocation call) {
        return place(call, "moved ", (editor, id, location) -> {
            if (id >= 0) {
                editor.createOrMoveItem(id, 0, call.string("name"), location, true);
            } else {
                editor.moveBucket(id, location);
            }
        });
    }

    private CommandHandlerResult place(CommandInvocation call, String done, MoveOrLink placing) {
        String name = call.string("name");
        CrushMap map = crush.pending();
        call.strings("args"); // Refuses a wrong type of argument first; its contents are checked later.
        int id = orMissing(map.itemId(name), "item " + name + " does not exist");
        Map<String, String> location = PendingCrushEditor.location(call);
        String what = "item id " + id + " name '" + name + "' to location " + CommandOutputFormats.braced(location)
                + " in crush map";
        if (new CrushEditor(map).isAt(id, location)) {
            return CommandHandlerResult.text("no need to move " + what);
        }
        crush.apply(editor -> placing.place(editor, id, location));
        return CommandHandlerResult.committed(done + what);
    }

    private CommandHandlerResult swap(CommandInvocation call) {
        String source = call.string("source");
        String dest = call.string("dest");
        boolean sure = call.flag("yes_i_really_mean_it");
        CrushMap map = crush.pending();
        int from = orMissing(map.itemId(source), "source item " + source + " does not exist");
        int to = orMissing(map.itemId(dest), "dest item " + dest + " does not exist");
        if (map.parent(from) != null && !sure) {
            return CommandHandlerResult.refused(
                    Errno.EPERM,
                    "source item " + source
                            + " is not an orphan bucket; pass --yes-i-really-mean-it to proceed anyway");
        }
        crush.apply(
                editor -> editor.swapBuckets(from, to),
                e -> "failed to swap bucket contents: " + e.errno().text());
        return CommandHandlerResult.committed("swapped bucket of " + source + " to " + dest);
    }

    private CommandHandlerResult remove(CommandInvocation call, boolean unlinkOnly) {
        String name = call.string("name");
        CrushMap map = crush.pending();
        Integer id = map.itemId(name);
        if (id == null) {
            return CommandHandlerResult.text("device '" + name + "' does not appear in the crush map");
        }
        try {
            crush.tryChange(editor -> {
                if (call.has("ancestor")) {
                    int ancestor = orMissing(
                            map.itemId(call.string("ancestor")),
                            "ancestor item '" + call.string("ancestor") + "' does not appear in the crush map");
                    editor.removeItemUnder(id, ancestor, unlinkOnly);
                } else {
                    editor.removeItem(id, unlinkOnly);
                }
                return true;
            });
        } catch (CrushEditException e) {
            if (e.errno() == CrushEditException.Errno.ENOENT) {
                return CommandHandlerResult.text("item " + id + " does not appear in that position");
            }
            throw PendingCrushEditor.refusal(e);
        }
        return CommandHandlerResult.committed("removed item id " + id + " name '" + name + "' from crush map");
    }
}
