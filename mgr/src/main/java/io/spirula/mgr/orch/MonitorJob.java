package io.spirula.mgr.orch;

import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.MonitorPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Follows the {@link MonitorPlan}: removes monitors, and gives one server at a time the turn to add one. */
record MonitorJob(Inventory inventory) {
    private static final Duration TURN = Duration.ofMinutes(2);
    private static final Duration BEFORE_NEXT_TURN = Duration.ofMinutes(10);

    /** The reason for passing over a host whose server does not run. */
    private static final String AWAY = "away";

    List<ClusterCommand> next(Waits waits) {
        ClusterState state = inventory.state();
        List<ClusterCommand> commands = new ArrayList<>();
        state.records().keySet().stream()
                .filter(key -> key.startsWith(MonitorPlan.PASSED_OVER)
                        && (hasReturned(key) || waits.hasLasted(key, BEFORE_NEXT_TURN)))
                .forEach(key -> commands.add(ClusterCommand.removeRecord(key)));
        MonitorPlan plan = MonitorPlan.of(state);
        // The gate has counted the present monitors for those that are about to stop.
        StopGate gate = new StopGate(inventory);
        List<String> stopping = Inventory.ids("mon", gate.ordered());
        boolean isCalm = state.quorum().stream().noneMatch(stopping::contains);
        plan.removal().filter(_ -> isCalm).map(MonitorPlan::remove).ifPresent(commands::add);
        String turn = plan.addition()
                .filter(name ->
                        isCalm && state.hostOfMonitor(name).filter(gate::stops).isEmpty())
                .orElse("");
        boolean isAway = state.host(turn).hasHome() && inventory.isOffline(turn);
        if (!turn.isEmpty() && (isAway || waits.hasLasted("turn of " + turn, TURN))) {
            commands.add(ClusterCommand.putRecord(MonitorPlan.PASSED_OVER + turn, isAway ? AWAY : "failed"));
        } else if (!turn.equals(state.records().getOrDefault(MonitorPlan.TURN, ""))) {
            commands.add(
                    turn.isEmpty()
                            ? ClusterCommand.removeRecord(MonitorPlan.TURN)
                            : ClusterCommand.putRecord(MonitorPlan.TURN, turn));
        }
        return commands;
    }

    private boolean hasReturned(String record) {
        return AWAY.equals(inventory.state().records().get(record))
                && inventory
                        .report(record.substring(MonitorPlan.PASSED_OVER.length()))
                        .isPresent();
    }
}
