package io.spirula.mon.crush;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.CephRelease;
import io.spirula.common.maps.OsdTree;
import io.spirula.common.types.Errno;
import io.spirula.crush.CrushEditException;
import io.spirula.crush.CrushEditor;
import io.spirula.crush.CrushLimits;
import io.spirula.crush.CrushMap;
import io.spirula.crush.MalformedCrushMap;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Gives the monitor's commands access to the CRUSH map of the next, uncommitted OSD map epoch. Converts rejected edits
 * to command errors.
 */
public record PendingCrushEditor(OsdmapService osdmap) {
    CrushMap committed() {
        return osdmap.map().crushMap();
    }

    /** Returns the CRUSH map with the pending changes. */
    public CrushMap pending() {
        return osdmap.pendingMap().crushMap();
    }

    /**
     * Applies an edit to the pending CRUSH map, and returns the edit's result. If the edit is rejected, the command
     * fails with only the errno's standard text, as in Ceph. Callers that need a more specific message use the overload
     * that takes one.
     */
    public <T> T change(Function<CrushEditor, T> change) {
        return change(change, e -> e.errno().text());
    }

    /**
     * Changes the pending CRUSH map like {@link #change(Function)}. {@code complaint} returns the command's error
     * message if the editor refuses the change.
     */
    public <T> T change(Function<CrushEditor, T> change, Function<CrushEditException, String> complaint) {
        try {
            return tryChange(change);
        } catch (CrushEditException e) {
            throw new CommandException(e.errno().number(), complaint.apply(e));
        }
    }

    /** Changes the pending CRUSH map if {@code change} returns true. Returns whether it did. */
    boolean changeIf(Predicate<CrushEditor> change) {
        CrushEditor editor = new CrushEditor(pending());
        try {
            if (!change.test(editor)) {
                return false;
            }
        } catch (CrushEditException e) {
            throw refusal(e);
        }
        put(editor.build());
        return true;
    }

    public void apply(Consumer<CrushEditor> change) {
        change(withoutResult(change));
    }

    void apply(Consumer<CrushEditor> change, Function<CrushEditException, String> complaint) {
        change(withoutResult(change), complaint);
    }

    private static Function<CrushEditor, Boolean> withoutResult(Consumer<CrushEditor> change) {
        return editor -> {
            change.accept(editor);
            return true;
        };
    }

    /** Returns the message of a CRUSH editing error. */
    public static String explained(CrushEditException e) {
        return String.valueOf(e.getMessage());
    }

    /**
     * Changes the pending CRUSH map. Throws CrushEditException if the editor refuses the change, which then has no
     * effect.
     */
    <T> T tryChange(Function<CrushEditor, T> change) {
        CrushEditor editor = new CrushEditor(pending());
        T result = change.apply(editor);
        put(editor.build());
        return result;
    }

    void put(CrushMap map) {
        String excess = excess(map);
        // A map that is beyond a limit already stays editable, so that OSDs can start.
        refuseIf(!excess.isEmpty() && excess(pending()).isEmpty(), Errno.ERANGE, excess);
        requireOldClients(map);
        Bytes encoded = Bytes.wrap(map.encode());
        try {
            CrushMap.decode(encoded.toArray());
        } catch (MalformedCrushMap e) {
            // The encoding cannot represent empty names, because a length of 0 has another meaning there.
            throw new CommandException(Errno.EINVAL, "invalid CRUSH map: names must not be empty");
        }
        osdmap.change(inc -> inc.crush(encoded));
    }

    /** Returns the error message for a map that exceeds a limit, or an empty string. */
    static String excess(CrushMap map) {
        try {
            CrushLimits.check(map);
            return "";
        } catch (CrushEditException e) {
            return "invalid CRUSH map: " + e.getMessage();
        }
    }

    /** Throws a CommandException if a CRUSH map needs newer clients than {@code require_min_compat_client}. */
    private void requireOldClients(CrushMap map) {
        CephRelease supported = osdmap.pendingMap().requireMinCompatClient();
        CephRelease needed = osdmap.pendingMap().minCompatClient(map);
        invalidIf(
                supported != CephRelease.UNKNOWN && !supported.atLeast(needed),
                "new crush map requires client version " + needed + " but require_min_compat_client is " + supported);
    }

    static CommandException refusal(CrushEditException e) {
        return new CommandException(e.errno().number(), e.errno().text());
    }

    /** Returns the name of a weight set: the name of its pool, or {@code (compat)}. */
    String weightSetName(long pool) {
        return OsdTree.weightSetName(osdmap.map(), pool);
    }

    /** Parses a location such as {@code host=a root=default} to a map of types to names. */
    static Map<String, String> location(CommandInvocation call) {
        Map<String, String> location = new TreeMap<>();
        for (String word : call.strings("args")) {
            int equals = word.indexOf('=');
            invalidIf(equals <= 0 || equals == word.length() - 1, "(22) Invalid argument");
            location.put(word.substring(0, equals), word.substring(equals + 1));
        }
        return location;
    }
}
