package io.spirula.tools.rgwadmin;

import static io.spirula.tools.rgwadmin.StagingPeriodLookup.NOT_FOUND;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.draft;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.group;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.save;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.zone;

import io.spirula.common.env.Futures;
import io.spirula.common.format.Formatter;
import io.spirula.common.types.Errno;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.BucketAdmin;
import io.spirula.rgw.admin.ZoneDocument;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.SyncPolicy;
import io.spirula.rgw.zone.ZoneJson;
import io.spirula.tools.CommandFailed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commands for sync policies. With {@code --bucket} they change a bucket's policy immediately; without it they
 * change the zone group's policy, which takes effect when the period is committed. As in Ceph, creating an existing
 * flow or pipe adds zones to it, and removing one with a list of zones removes only these.
 */
final class SyncPolicyCommands {
    private static final String STATES = " (options: forbidden, allowed, enabled)";
    private static final String FLOWS = " (options: symmetrical, directional)";

    private SyncPolicyCommands() {}

    static void addTo(AdminCommands commands) {
        commands.add("bucket sync enable --bucket=photos", "Resume the replication of a bucket.")
                .runs(s -> enable(s, true));
        commands.add("bucket sync disable --bucket=photos", "Stop the replication of a bucket.")
                .runs(s -> enable(s, false));
        commands.add("sync policy get --bucket=photos", "Show the sync policy of the zone group or a bucket.")
                .runs(SyncPolicyCommands::print);
        commands.add("sync info", "Show the pipes that are in effect.")
                .takes("--bucket")
                .runs(SyncPolicyCommands::showPipes);
        commands.add("bucket sync info --bucket=photos", "Show the pipes that are in effect for a bucket.")
                .runs(SyncPolicyCommands::showPipes);
        commands.add("sync group get --group-id=all", "Show the groups of a sync policy.")
                .takes("--bucket")
                .runs(SyncPolicyCommands::showGroups);
        commands.add("sync group create --group-id=all --status=allowed", "Add a group to a sync policy.")
                .takes("--bucket")
                .runs(s -> setStatus(s, true));
        commands.add("sync group modify --group-id=all --status=enabled", "Change the status of a sync group.")
                .takes("--bucket")
                .runs(s -> setStatus(s, false));
        commands.add("sync group remove --group-id=all", "Remove a group from a sync policy.")
                .takes("--bucket")
                .runs(SyncPolicyCommands::removeGroup);
        commands.add(
                        "sync group flow create --group-id=all --flow-id=both --flow-type=symmetrical --zones=east,west",
                        "Allow data to flow between zones.")
                .takes("--source-zone --dest-zone --bucket --zone-ids --source-zone-id --dest-zone-id")
                .excludes("--zones --zone-ids", "--source-zone --source-zone-id --dest-zone --dest-zone-id")
                .runs(s -> changeFlow(s, true));
        commands.add(
                        "sync group flow remove --group-id=all --flow-id=both --flow-type=symmetrical",
                        "Remove a flow, or some of its zones.")
                .takes("--zones --source-zone --dest-zone --bucket --zone-ids --source-zone-id --dest-zone-id")
                .excludes("--zones --zone-ids", "--source-zone --source-zone-id --dest-zone --dest-zone-id")
                .runs(s -> changeFlow(s, false));
        commands.add(
                        "sync group pipe create --group-id=all --pipe-id=out --source-zones=east --dest-zones=west",
                        "Select the objects to replicate.")
                .takes("--bucket --source-bucket --dest-bucket --prefix --prefix-rm --priority --source-zone-ids"
                        + " --dest-zone-ids")
                .excludes("--prefix", "--prefix-rm")
                .runs(s -> setPipe(s, true));
        commands.add("sync group pipe modify --group-id=all --pipe-id=out --priority=2", "Change a pipe.")
                .takes("--source-zones --dest-zones --bucket --source-bucket --dest-bucket --prefix --prefix-rm"
                        + " --source-zone-ids --dest-zone-ids")
                .excludes("--prefix", "--prefix-rm")
                .runs(s -> setPipe(s, false));
        commands.add("sync group pipe remove --group-id=all --pipe-id=out", "Remove a pipe, or some of its zones.")
                .takes("--source-zones --dest-zones --bucket --source-zone-ids --dest-zone-ids")
                .runs(SyncPolicyCommands::removePipe);
    }

    private static String id(AdminInvocation session, String kind) {
        return session.required(kind + "-id", "ERROR: --" + kind + "-id not specified");
    }

    private static Bucket bucket(AdminInvocation session) {
        try {
            return session.bucket();
        } catch (CommandFailed e) {
            throw CommandFailed.notFound(e.getMessage() + "\nERROR: could not init bucket: " + NOT_FOUND);
        }
    }

    private static SyncPolicy policy(AdminInvocation session) {
        return session.has("bucket")
                ? SyncPolicy.of(bucket(session).document(SyncPolicy.DOCUMENT))
                : StagingPeriodLookup.group(session).policy();
    }

    private static SyncPolicy.Group policyGroup(AdminInvocation session, SyncPolicy policy) {
        String id = id(session, "group");
        return policy.groups().stream()
                .filter(group -> group.id().equals(id))
                .findFirst()
                .orElseThrow(() -> missing("group", id));
    }

    private static CommandFailed missing(String kind, String id) {
        return CommandFailed.notFound("ERROR: could not find " + kind + " '" + id + "'");
    }

    private static void setStatus(AdminInvocation session, boolean creates) {
        String id = id(session, "group");
        SyncPolicy.Status status = switch (session.required("status", "ERROR: --status is not specified" + STATES)) {
            case "enabled" -> SyncPolicy.Status.ENABLED;
            case "allowed" -> SyncPolicy.Status.ALLOWED;
            case "forbidden" -> SyncPolicy.Status.FORBIDDEN;
            default -> throw CommandFailed.invalid("ERROR: unrecognized status" + STATES);
        };
        change(session, id, old -> {
            if (old == null && !creates) {
                throw missing("group", id);
            }
            return new SyncPolicy.Group(
                    id, status, old == null ? List.of() : old.flows(), old == null ? List.of() : old.pipes());
        });
        print(session);
    }

    private static void removeGroup(AdminInvocation session) {
        change(session, policyGroup(session, policy(session)).id(), old -> null);
        session.showObject("result", out -> ZoneDocument.policy(out, policy(session), draft(session)));
    }

    private static void changeFlow(AdminInvocation session, boolean adds) {
        id(session, "group");
        String id = id(session, "flow");
        Function<SyncPolicy.@Nullable Flow, SyncPolicy.@Nullable Flow> edit;
        String key;
        switch (session.required("flow-type", "ERROR: --flow-type not specified" + FLOWS)) {
            case "symmetrical", "symmetric" -> {
                List<String> named =
                        zones(session, "zones", adds ? " not provided for symmetrical flow, or is empty" : "");
                key = id;
                edit = old -> {
                    List<String> had = old == null ? List.of() : old.zones();
                    List<String> zones = adds ? plus(had, named) : named.isEmpty() ? named : minus(had, named);
                    return zones.isEmpty() ? null : new SyncPolicy.Flow(id, true, zones);
                };
            }
            case "directional", "direction" -> {
                String missing = " not provided for directional flow rule, or is empty";
                List<String> ends = List.of(
                        zones(session, "source-zone", missing).getFirst(),
                        zones(session, "dest-zone", missing).getFirst());
                if (ends.contains(SyncPolicy.ANY)) {
                    throw CommandFailed.invalid("ERROR: a directional flow leads from one zone to another one");
                }
                key = String.join(" ", ends); // Ceph tells directional flows apart by their zones.
                edit = old -> adds ? new SyncPolicy.Flow(String.join(" ", ends), false, ends) : null;
            }
            default -> throw CommandFailed.invalid("ERROR: --flow-type invalid" + FLOWS);
        }
        changeGroup(session, flows -> with(flows, flow -> flow.id().equals(key), edit), pipes -> pipes);
    }

    private static void setPipe(AdminInvocation session, boolean creates) {
        AdminParameters options = session.parameters();
        id(session, "group");
        String id = id(session, "pipe");
        String missing = creates ? " not provided or is empty; should be list of zones or '*'" : "";
        List<String> sources = zones(session, "source-zones", missing);
        List<String> destinations = zones(session, "dest-zones", missing);
        changePipe(session, id, found -> {
            if (found == null && !creates) {
                throw missing("pipe", id);
            }
            SyncPolicy.Pipe old = found != null
                    ? found
                    : new SyncPolicy.Pipe(id, List.of(), List.of(), SyncPolicy.ANY, SyncPolicy.ANY, "", 0);
            String source = options.has("source-bucket") ? options.text("source-bucket") : old.bucket();
            String destination = options.has("dest-bucket") ? options.text("dest-bucket") : old.destBucket();
            List<String> same = List.of(SyncPolicy.ANY, options.has("bucket") ? options.text("bucket") : source);
            if (!same.contains(source) || !same.contains(destination)) {
                throw new CommandFailed(
                        Errno.EOPNOTSUPP,
                        "ERROR: objects are replicated to the same bucket in the other zone,"
                                + " and not to another bucket");
            }
            // A bucket's own policy must go on working if the bucket gets another name.
            return new SyncPolicy.Pipe(
                    id,
                    plus(old.sources(), sources),
                    plus(old.destinations(), destinations),
                    options.has("bucket") ? SyncPolicy.ANY : source,
                    options.has("bucket") ? SyncPolicy.ANY : destination,
                    options.isOn("prefix-rm") ? "" : options.has("prefix") ? options.text("prefix") : old.prefix(),
                    session.number("priority", 0) == 0 ? old.priority() : session.number("priority", 0));
        });
    }

    private static void removePipe(AdminInvocation session) {
        id(session, "group");
        String id = id(session, "pipe");
        List<String> sources = zones(session, "source-zones", "");
        List<String> destinations = zones(session, "dest-zones", "");
        changePipe(session, id, old -> {
            if (old == null) {
                throw missing("pipe", id);
            }
            if (sources.isEmpty() && destinations.isEmpty()) {
                return null;
            }
            List<String> from = minus(old.sources(), sources);
            List<String> to = minus(old.destinations(), destinations);
            return new SyncPolicy.Pipe(id, from, to, old.bucket(), old.destBucket(), old.prefix(), old.priority());
        });
    }

    /**
     * Returns the ids of the zones that an option such as {@code --zones}, or its variant {@code --zone-ids}, names.
     *
     * @param missing the end of the error message if no zone is named; empty if the option is optional
     */
    private static List<String> zones(AdminInvocation session, String option, String missing) {
        Period period = draft(session);
        List<String> names = new ArrayList<>(session.list(option));
        names.addAll(session.list(option.replace("zone", "zone-id")));
        if (names.isEmpty() && !missing.isEmpty()) {
            throw CommandFailed.invalid("ERROR: --" + option + missing);
        }
        names.replaceAll(name -> {
            Period.Zone zone = period.zone(name);
            if (zone == null && !name.equals(SyncPolicy.ANY)) {
                throw CommandFailed.notFound("ERROR: the realm has no zone " + name);
            }
            return zone == null ? name : zone.id();
        });
        return names;
    }

    private static List<String> plus(List<String> zones, List<String> more) {
        if (more.contains(SyncPolicy.ANY)) {
            return List.of(SyncPolicy.ANY);
        }
        return more.isEmpty()
                ? zones
                : Stream.concat(zones.stream(), more.stream())
                        .filter(zone -> !zone.equals(SyncPolicy.ANY))
                        .distinct()
                        .toList();
    }

    private static List<String> minus(List<String> zones, List<String> fewer) {
        if (zones.contains(SyncPolicy.ANY) && !fewer.isEmpty() && !fewer.contains(SyncPolicy.ANY)) {
            throw CommandFailed.invalid("ERROR: no single zone can be removed from '*': name those that stay instead");
        }
        return fewer.contains(SyncPolicy.ANY)
                ? List.of()
                : zones.stream().filter(zone -> !fewer.contains(zone)).toList();
    }

    /**
     * Returns a copy of a list in which the first matching element is edited. {@code edit} gets null if none matches,
     * and returns null to remove the element.
     */
    private static <T> List<T> with(List<T> all, Predicate<T> isMeant, Function<@Nullable T, @Nullable T> edit) {
        List<T> changed = new ArrayList<>(all);
        int index = (int) all.stream().takeWhile(isMeant.negate()).count();
        T after = edit.apply(index < all.size() ? changed.remove(index) : null);
        if (after != null) {
            changed.add(index, after);
        }
        return changed;
    }

    private static void changePipe(
            AdminInvocation session, String id, Function<SyncPolicy.@Nullable Pipe, SyncPolicy.@Nullable Pipe> edit) {
        changeGroup(
                session, flows -> flows, pipes -> with(pipes, pipe -> pipe.id().equals(id), edit));
    }

    private static void changeGroup(
            AdminInvocation session,
            UnaryOperator<List<SyncPolicy.Flow>> flows,
            UnaryOperator<List<SyncPolicy.Pipe>> pipes) {
        String id = id(session, "group");
        change(session, id, old -> {
            if (old == null) {
                throw missing("group", id);
            }
            return new SyncPolicy.Group(id, old.status(), flows.apply(old.flows()), pipes.apply(old.pipes()));
        });
        print(session);
    }

    private static void change(
            AdminInvocation session, String id, Function<SyncPolicy.@Nullable Group, SyncPolicy.@Nullable Group> edit) {
        UnaryOperator<SyncPolicy> whole = policy ->
                new SyncPolicy(with(policy.groups(), group -> group.id().equals(id), edit).stream()
                        .sorted(Comparator.comparing(SyncPolicy.Group::id))
                        .toList());
        if (session.has("bucket")) {
            changeBucket(session, bucket(session), SyncPolicy.DOCUMENT, text -> {
                SyncPolicy policy = whole.apply(SyncPolicy.of(text));
                return policy.groups().isEmpty() ? null : ZoneJson.write(policy).utf8();
            });
        } else {
            Period.ZoneGroup group = StagingPeriodLookup.group(session);
            save(session, draft(session).with(group.withPolicy(whole.apply(group.policy()))));
        }
    }

    private static void enable(AdminInvocation session, boolean on) {
        session.required("bucket", "ERROR: bucket not specified");
        changeBucket(session, session.bucket(), SyncPolicy.DISABLED, text -> on ? null : "true");
    }

    private static void changeBucket(
            AdminInvocation session, Bucket bucket, String document, UnaryOperator<@Nullable String> edit) {
        String revision = session.ids().unique();
        UnaryOperator<Bucket> change = old -> old.withDocument(document, edit.apply(old.document(document)))
                .withDocument(SyncPolicy.REVISION, revision);
        Futures.await(session.metadata().buckets().update(bucket, change));
    }

    private static void showGroups(AdminInvocation session) {
        SyncPolicy policy = policy(session);
        Period draft = draft(session);
        if (session.has("group-id")) {
            session.show(out -> ZoneDocument.policyGroup(out, "group", policyGroup(session, policy), draft));
            return;
        }
        Formatter out = session.formatter().openArray("groups");
        for (SyncPolicy.Group group : policy.groups()) {
            ZoneDocument.policyGroup(out.openObject("entry").put("key", group.id()), "val", group, draft);
            out.close();
        }
        session.print(out.close());
    }

    /** Prints the pipes that are in effect from other zones to this one, and back. */
    private static void showPipes(AdminInvocation session) {
        RealmMembership membership = session.membership();
        Period period = membership.period();
        Bucket bucket = session.has("bucket") ? bucket(session) : null;
        String name = bucket == null ? SyncPolicy.ANY : BucketAdmin.name(bucket);
        String shown = bucket == null ? name : name + ":" + bucket.id();
        Map<String, String> documents =
                bucket == null ? Map.of(Period.BUCKET_GROUP, membership.group().id()) : bucket.documents();
        Formatter out = session.formatter().openObject("result");
        for (boolean inward : new boolean[] {true, false}) {
            out.openArray(inward ? "sources" : "dests");
            for (Period.Zone other : membership.neighbours()) {
                String from = inward ? other.id() : membership.self().id();
                String to = inward ? membership.self().id() : other.id();
                for (SyncPolicy.Pipe pipe : period.pipes(name, documents, from, to)) {
                    out.openObject("pipe").put("id", pipe.id());
                    out.object(
                            "source", () -> out.put("zone", period.nameOf(from)).put("bucket", shown));
                    out.object("dest", () -> out.put("zone", period.nameOf(to)).put("bucket", shown));
                    ZoneDocument.pipeParameters(out, pipe);
                    out.close();
                }
            }
            out.close();
        }
        for (String hints : List.of("hints", "resolved-hints-1", "resolved-hints")) { // pipes between two buckets
            out.object(hints, () -> out.array("sources", () -> {}).array("dests", () -> {}));
        }
        session.print(out.close());
    }

    private static void print(AdminInvocation session) {
        session.show(out -> ZoneDocument.policy(out, policy(session), draft(session)));
    }
}
