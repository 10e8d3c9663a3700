package io.spirula.mon.crush;

import static io.spirula.mon.service.Refusals.refuseIf;

import io.spirula.common.command.Json;
import io.spirula.common.format.TextTable;
import io.spirula.common.maps.Osd;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdState;
import io.spirula.common.types.Errno;
import io.spirula.crush.Bucket;
import io.spirula.crush.CrushMap;
import io.spirula.crush.CrushTree;
import io.spirula.mon.osdmap.OsdIds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Prints {@code ceph osd tree}: the CRUSH hierarchy with the state of each OSD. Source: OSDMap.cc, OSDTreePlainDumper
 * and OSDTreeFormattingDumper.
 */
public final class OsdTree {
    private final OsdMap map;
    private final CrushMap crush;
    private final List<String> states;
    private final List<CrushTree.Node> nodes;
    private final boolean whole;

    /**
     * @param states the states that listed OSDs must have: up, down, in, out, destroyed
     * @param bucket the bucket whose contents are listed; empty for the whole hierarchy
     */
    public OsdTree(OsdMap map, List<String> states, String bucket) {
        this.map = map;
        this.states = states;
        crush = map.crushMap();
        Integer root = bucket.isEmpty() ? null : crush.itemId(bucket);
        refuseIf(!bucket.isEmpty() && root == null, Errno.ENOENT, "bucket '" + bucket + "' does not exist");
        whole = root == null;
        nodes = root == null ? CrushTree.of(crush, false) : CrushTree.of(crush, List.of(root));
    }

    private boolean wanted(CrushTree.Node node) {
        if (states.isEmpty()) {
            return true;
        }
        return node.isBucket() ? node.children().stream().anyMatch(this::wantedBelow) : wanted(node.id());
    }

    private boolean wantedBelow(int id) {
        return id >= 0 ? wanted(id) : crush.leaves(id).stream().anyMatch(this::wanted);
    }

    private boolean wanted(int osd) {
        Osd row = map.osd(osd);
        return states.isEmpty()
                || states.stream().anyMatch(s -> switch (s) {
                    case "up" -> row.isUp();
                    case "down" -> row.exists() && !row.isUp();
                    case "in" -> row.isIn();
                    case "out" -> row.exists() && !row.isIn();
                    case "destroyed" -> row.has(OsdState.DESTROYED);
                    default -> true;
                });
    }

    /** Returns the existing OSDs that are not in the hierarchy. */
    public static List<Integer> stray(OsdMap map, CrushMap crush, IntPredicate wanted) {
        Set<Integer> placed = new HashSet<>();
        CrushTree.of(crush, false).forEach(n -> placed.add(n.id()));
        return OsdIds.existing(map, osd -> !placed.contains(osd) && wanted.test(osd));
    }

    private List<Integer> stray() {
        return whole ? stray(map, crush, this::wanted) : List.of();
    }

    /** Returns the type and the name of an item, indented by its depth in the tree. */
    public static String label(CrushMap crush, int id, int depth) {
        Bucket bucket = id < 0 ? crush.bucket(id) : null;
        String type = bucket == null ? "" : crush.typeName(bucket.type()) + " ";
        return "    ".repeat(depth) + type + (id < 0 ? crush.itemName(id) : "osd." + id);
    }

    private String status(int osd) {
        return map.isUp(osd) ? "up" : map.osd(osd).has(OsdState.DESTROYED) ? "destroyed" : "down";
    }

    public static String fixed(double value) {
        return value == 0 ? "0" : String.format(Locale.ROOT, "%.5f", value);
    }

    public String text() {
        TextTable table = new TextTable("ID", "CLASS", "WEIGHT", "TYPE NAME", "STATUS", "REWEIGHT", "PRI-AFF")
                .rightUnderLeft(0, 1, 2, 4, 5, 6);
        for (CrushTree.Node node : nodes) {
            if (wanted(node)) {
                row(table, node.id(), node.depth(), node.weight(), crush.itemClass(node.id()));
            }
        }
        for (int osd : stray()) {
            row(table, osd, 0, 0, null);
        }
        return table.toString();
    }

    private void row(TextTable table, int id, int depth, double weight, @Nullable String deviceClass) {

        boolean isOsd = id >= 0;
        boolean exists = isOsd && map.exists(id);
        table.row(
                Integer.toString(id),
                deviceClass == null ? "" : deviceClass,
                fixed(weight),
                label(crush, id, depth),
                !isOsd ? "" : exists ? status(id) : "DNE",
                !isOsd ? "" : exists ? fixed(map.osd(id).weight() / 65536.0) : "0",
                !isOsd || !exists ? "" : fixed(map.osd(id).primaryAffinity() / 65536.0));
    }

    public Json json() {
        List<Json> shown = nodes.stream().filter(this::wanted).map(this::node).toList();
        List<Object> stray = Json.list(stray(), osd -> osd(strayJson(crush, osd), osd));
        Json json = Json.object().put("nodes", shown);
        return whole ? json.put("stray", stray) : json;
    }

    private Json node(CrushTree.Node node) {
        if (!node.isBucket()) {
            return osd(nodeJson(crush, node), node.id());
        }
        List<Integer> children = new ArrayList<>(node.children().reversed());
        children.removeIf(child -> !states.isEmpty() && !wantedBelow(child));
        return nodeJson(crush, node).put("children", children);
    }

    /** Returns the first members of the JSON of a node, which all dumps of the tree have in common. */
    public static Json nodeJson(CrushMap crush, CrushTree.Node node) {
        Json json = Json.object().put("id", node.id());
        if (node.isBucket()) {
            Bucket bucket = crush.bucket(node.id());
            int type = bucket == null ? 0 : bucket.type();
            json.put("name", crush.itemName(node.id()))
                    .put("type", crush.typeName(type))
                    .put("type_id", type);
        } else {
            String deviceClass = crush.itemClass(node.id());
            if (deviceClass != null) {
                json.put("device_class", deviceClass);
            }
            json.putAll(deviceJson(crush, node.id(), node.weight(), node.depth()));
        }
        return node.parent() < 0 ? json.put("pool_weights", Json.object()) : json;
    }

    /** Works like {@link #nodeJson}, for an OSD outside the tree. */
    public static Json strayJson(CrushMap crush, int osd) {
        return Json.object().put("id", osd).putAll(deviceJson(crush, osd, 0, 0));
    }

    private static Json deviceJson(CrushMap crush, int osd, double weight, int depth) {
        return Json.object()
                .put("name", "osd." + osd)
                .put("type", crush.typeName(0))
                .put("type_id", 0)
                .put("crush_weight", weight)
                .put("depth", depth);
    }

    private Json osd(Json json, int osd) {
        boolean exists = map.exists(osd);
        return json.put("exists", exists ? 1 : 0)
                .put("status", status(osd))
                .put("reweight", exists ? map.osd(osd).weight() / 65536.0 : 0.0)
                .put("primary_affinity", exists ? map.osd(osd).primaryAffinity() / 65536.0 : 0.0);
    }
}
