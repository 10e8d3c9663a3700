package io.spirula.mon.crush;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orMissing;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.maps.CephRelease;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.Errno;
import io.spirula.crush.BucketAlgorithm;
import io.spirula.crush.ChooseArgs;
import io.spirula.crush.CrushMap;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;

/**
 * The commands that manage weight sets. A weight set replaces the weights of the hierarchy for one pool, or (the compat
 * weight set) for all pools that have no weight set of their own. Replies follow Ceph's mon/OSDMonitor.cc.
 */
public record CrushWeightSetCommands(OsdmapService osdmap, PendingCrushEditor crush) {

    public void register(CommandCatalog commands) {
        commands.on("osd crush weight-set create-compat", c -> create(ChooseArgs.DEFAULT, 1));
        commands.on("osd crush weight-set create", this::createForPool);
        commands.on("osd crush weight-set rm", c -> remove(pool(c)));
        commands.on("osd crush weight-set rm-compat", c -> remove(ChooseArgs.DEFAULT));
        commands.on("osd crush weight-set reweight", c -> reweight(c, () -> pool(c)));
        commands.on("osd crush weight-set reweight-compat", c -> reweight(c, () -> ChooseArgs.DEFAULT));
    }

    private long pool(CommandInvocation call) {
        String name = call.string("pool");
        long id = osdmap.pendingMap().poolId(name);
        refuseIf(id < 0, Errno.ENOENT, "pool '" + name + "' not found");
        return id;
    }

    private CommandHandlerResult createForPool(CommandInvocation call) {
        requireStraw2();
        OsdMap map = osdmap.pendingMap();
        refuseIf(
                !map.requireMinCompatClient().atLeast(CephRelease.LUMINOUS),
                Errno.EPERM,
                "require_min_compat_client " + map.requireMinCompatClient()
                        + " < luminous, which is required for per-pool weight-sets. Try 'ceph osd"
                        + " set-require-min-compat-client luminous' before using the new interface");
        long id = pool(call);
        int size = Objects.requireNonNull(map.pool(id)).size();
        return create(id, call.string("mode").equals("flat") ? 1 : size);
    }

    private void requireStraw2() {
        if (crush.pending().buckets().stream().anyMatch(b -> b.algorithm() != BucketAlgorithm.STRAW2)) {
            throw new CommandException(Errno.EPERM, "crush map contains one or more bucket(s) that are not straw2");
        }
    }

    private CommandHandlerResult create(long pool, int positions) {
        requireStraw2();
        boolean created = crush.changeIf(e -> e.createChooseArgs(pool, positions));
        if (created) {
            return CommandHandlerResult.committed("");
        }
        return CommandHandlerResult.text(
                pool == ChooseArgs.DEFAULT
                        ? "compat weight-set already created"
                        : "weight-set for pool '" + crush.weightSetName(pool) + "' already created");
    }

    private CommandHandlerResult remove(long pool) {
        crush.apply(e -> e.removeChooseArgs(pool));
        return CommandHandlerResult.committed("");
    }

    private CommandHandlerResult reweight(CommandInvocation call, LongSupplier wanted) {
        String name = call.string("item");
        List<String> words = call.strings("weight");
        invalidIf(call.has("weight") && (words.isEmpty() || words.contains("")), "bad or missing field 'weight'");
        long pool = wanted.getAsLong();
        CrushMap map = crush.pending();
        refuseIf(
                map.chooseArgs().get(pool) == null,
                Errno.ENOENT,
                pool == ChooseArgs.DEFAULT
                        ? "no backward-compatible weight-set"
                        : "no weight-set for pool '" + crush.weightSetName(pool) + "'");
        int item = orMissing(map.itemId(name), "item '" + name + "' does not exist");
        int positions = Objects.requireNonNull(map.chooseArgs().get(pool)).positions();
        invalidIf(
                pool != ChooseArgs.DEFAULT && words.size() != positions,
                "must specify exact " + positions + " weight values");
        int[] weights = new int[words.size()];
        for (int i = 0; i < weights.length; i++) {
            weights[i] = (int) (Float.parseFloat(words.get(i)) * 0x10000);
        }
        crush.apply(e -> e.adjustChooseArgsWeight(pool, item, weights), PendingCrushEditor::explained);
        return CommandHandlerResult.committed("");
    }
}
