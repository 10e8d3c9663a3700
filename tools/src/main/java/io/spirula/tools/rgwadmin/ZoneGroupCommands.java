package io.spirula.tools.rgwadmin;

import static io.spirula.tools.rgwadmin.StagingPeriodLookup.NO_REALM;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.current;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.draft;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.group;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.realm;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.save;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.zone;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.format.Formatter;
import io.spirula.common.types.Errno;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.ZoneDocument;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.zone.Period;
import io.spirula.tools.CommandFailed;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The commands for zone groups. */
final class ZoneGroupCommands {
    private ZoneGroupCommands() {}

    static void addTo(AdminCommands commands) {
        commands.add("zonegroup create --rgw-zonegroup=world --master", "Create a zone group.")
                .takes("--endpoints --api-name --default")
                .runs(s -> print(s, create(s, StagingPeriodLookup.name(s, "rgw-zonegroup", "Missing zonegroup name"))));
        commands.add(
                        "zonegroup modify --rgw-zonegroup=world --endpoints=https://s3.example",
                        "Change a zone group's settings.")
                .takes("--zonegroup-id --master --master-zone --api-name --default")
                .runs(s -> print(s, change(s, group(s), group(s).name())));
        commands.add(
                        "zonegroup rename --rgw-zonegroup=world --zonegroup-new-name=europe",
                        "Give a zone group another name.")
                .takes("--zonegroup-id --default")
                .runs(ZoneGroupCommands::rename);
        commands.add("zonegroup set --infile=world.json", "Apply the edited output of 'zonegroup get'.")
                .takes("--rgw-zonegroup --zonegroup-id --default")
                .runs(ZoneGroupCommands::set);
        commands.add("zonegroup delete --rgw-zonegroup=europe", "Delete a zone group.")
                .takes("--zonegroup-id")
                .runs(ZoneGroupCommands::delete);
        commands.add("zonegroup remove --rgw-zone=west", "Take a zone out of its zone group.")
                .takes("--rgw-zonegroup --zonegroup-id --zone-id")
                .runs(ZoneGroupCommands::removeZone);
        commands.add("zonegroup rm --rgw-zone=west", "The same as 'zonegroup remove'.")
                .takes("--rgw-zonegroup --zonegroup-id --zone-id")
                .runs(ZoneGroupCommands::removeZone);
        commands.add("zonegroup get --rgw-zonegroup=world", "Show a zone group.")
                .takes("--zonegroup-id")
                .runs(s -> print(s, group(s)));
        commands.add("zonegroup default --rgw-zonegroup=world", "Check that a zone group exists.")
                .takes("--zonegroup-id")
                .runs(s -> {
                    if (StagingPeriodLookup.named(s, "zonegroup").isEmpty()) {
                        throw CommandFailed.invalid("no zonegroup name or id provided");
                    }
                    group(s);
                });
        commands.add("zonegroup list", "Print the names of all zone groups.").runs(s -> {
            List<Period.ZoneGroup> all = draft(s).groups();
            StagingPeriodLookup.list(
                    s,
                    all.isEmpty() ? "" : group(s).id(),
                    "zonegroups",
                    all.stream().map(Period.ZoneGroup::name));
        });
        commands.add("zonegroup placement list", "Show the placement targets with their storage classes.")
                .runs(s -> listTargets(s, s.storage().pools().placement()));
        commands.add("zonegroup placement get --placement-id=default-placement", "Show a placement target.")
                .runs(s -> s.show(
                        out -> ZoneDocument.placementTarget(out, "placement_targets", ZoneCommands.placement(s))));
        commands.add(
                        "zonegroup placement default --placement-id=default-placement",
                        "Check that a placement target is the default.")
                .runs(s -> listTargets(s, ZoneCommands.placement(s)));
        commands.add(
                        "zonegroup placement add --placement-id=default-placement --storage-class=COLD",
                        "Declare a storage class.")
                .runs(s -> announceClass(s, ""));
        commands.add(
                        "zonegroup placement rm --placement-id=default-placement --storage-class=COLD",
                        "Withdraw a storage class.")
                .runs(s -> announceClass(s, null));
    }

    private static Period.ZoneGroup create(AdminInvocation session, String name) {
        requireFree(session, name, "");
        realm(session, draft(session), NO_REALM);
        return change(session, Period.ZoneGroup.named(session.site().periods().newId(), name), name);
    }

    private static void requireFree(AdminInvocation session, String name, String ownId) {
        if (!List.of("", ownId).contains(draft(session).group(name).id())) {
            throw new CommandFailed(Errno.EEXIST, "failed to create zonegroup " + name + ": (17) File exists");
        }
    }

    private static Period.ZoneGroup change(AdminInvocation session, Period.ZoneGroup old, String name) {
        AdminParameters options = session.parameters();
        requireFree(session, name, old.id());
        Period.Zone master = old.zone(options.text("master-zone"));
        if (options.has("master-zone") && master == null) {
            throw CommandFailed.notFound(
                    "zone name " + options.text("master-zone") + " not found in zonegroup " + name);
        }
        Period.ZoneGroup group = new Period.ZoneGroup(
                old.id(),
                name,
                options.has("api-name") ? StagingPeriodLookup.checkName(options.text("api-name")) : old.apiName(),
                StagingPeriodLookup.endpoints(session, "endpoints", old.endpoints()),
                master == null ? old.master() : master.id(),
                old.zones(),
                old.policy());
        Period draft = draft(session).with(group);
        Period.ZoneGroup committed = draft.group(current(session).masterGroupId());
        if (options.isOn("master")) {
            draft = draft.withMasterGroup(group);
        } else if (options.has("master")
                && draft.masterGroupId().equals(group.id())
                && !committed.id().isEmpty()) {
            draft = draft.withMasterGroup(committed);
        }
        save(session, draft);
        return group;
    }

    private static void rename(AdminInvocation session) {
        String name = StagingPeriodLookup.name(session, "zonegroup-new-name", " missing zonegroup new name");
        if (StagingPeriodLookup.namesFormerDefault(session, "zonegroup")
                && draft(session).groups().isEmpty()) {
            create(session, name);
        } else {
            change(session, group(session), name);
        }
    }

    /**
     * Runs {@code zonegroup set}, which replaces a zone group by an edited copy of the output of {@code zonegroup get}.
     */
    private static void set(AdminInvocation session) {
        JsonInput edited = JsonInput.read(session);
        JsonNode wanted = edited.root();
        Period.ZoneGroup old =
                group(session.withParameter("zonegroup-id", wanted.path("id").asText()));
        List<Period.Zone> zones = new ArrayList<>();
        for (JsonNode zone : wanted.path("zones")) {
            zones.add(new Period.Zone(
                    zone.path("id").asText(),
                    StagingPeriodLookup.checkName(zone.path("name").asText()),
                    StagingPeriodLookup.checkEndpoints(JsonInput.texts(zone.path("endpoints"))),
                    zone.path("read_only").asBoolean(),
                    zone.path("sync_from_all").asBoolean(true),
                    JsonInput.texts(zone.path("sync_from"))));
        }
        Period.ZoneGroup group = new Period.ZoneGroup(
                old.id(),
                StagingPeriodLookup.checkName(wanted.path("name").asText()),
                StagingPeriodLookup.checkName(wanted.path("api_name").asText()),
                StagingPeriodLookup.checkEndpoints(JsonInput.texts(wanted.path("endpoints"))),
                wanted.path("master_zone").asText(),
                zones,
                old.policy());
        requireFree(session, group.name(), old.id());
        if (!names(group).equals(names(old)) || group.zone(group.master()) == null && !zones.isEmpty()) {
            throw CommandFailed.invalid("ERROR: the document must have the group's zones with their ids and names,"
                    + " and one of them as master_zone");
        }
        Period changed = draft(session).with(group);
        Period draft = wanted.path("is_master").asBoolean() ? changed.withMasterGroup(group) : changed;
        edited.requireSame(
                out -> ZoneDocument.group(out, session.storage().pools().placement(), draft, group));
        save(session, draft);
        print(session, group);
    }

    private static List<String> names(Period.ZoneGroup group) {
        return group.zones().stream()
                .map(zone -> zone.id() + " " + zone.name())
                .sorted()
                .toList();
    }

    private static void delete(AdminInvocation session) {
        if (StagingPeriodLookup.namesFormerDefault(session, "zonegroup")) {
            return;
        }
        Period draft = draft(session);
        Period.ZoneGroup group = group(session);
        if (group.id().equals(draft.masterGroupId())
                && draft.groups().size() + group.zones().size() > 1) {
            throw CommandFailed.invalid(
                    "ERROR: zonegroup " + group.name() + " is the master: promote a zone of another one first");
        }
        save(session, draft.without(group));
    }

    private static void removeZone(AdminInvocation session) {
        String name = StagingPeriodLookup.named(session, "zone");
        if (name.isEmpty()) {
            throw CommandFailed.invalid("no --zone-id or --rgw-zone name provided");
        }
        if (StagingPeriodLookup.namesFormerDefault(session, "zonegroup")
                && StagingPeriodLookup.namesFormerDefault(session, "zone")) {
            print(session, Period.ZoneGroup.named(name, name));
            return;
        }
        Period.ZoneGroup own = draft(session).groupOf(name);
        Period.ZoneGroup group = StagingPeriodLookup.named(session, "zonegroup").isEmpty()
                        && !own.id().isEmpty()
                ? own
                : group(session);
        Period.Zone zone =
                CommandFailed.found(group.zone(name), "zone name " + name + " not found in zonegroup " + group.name());
        print(session, remove(session, zone));
    }

    /** Removes a zone from its zone group in the staging period, and returns that zone group. */
    static Period.ZoneGroup remove(AdminInvocation session, Period.Zone zone) {
        Period draft = draft(session);
        if (zone.id().equals(current(session).master())) {
            throw CommandFailed.invalid("ERROR: zone " + zone.name() + " is the master: promote another one first");
        }
        Period.ZoneGroup rest = draft.groupOf(zone.id()).without(zone.id());
        save(session, draft.with(rest));
        return rest;
    }

    /**
     * Runs {@code zonegroup placement} to add a storage class, or to remove it if {@code pool} is null. Only prints the
     * resulting placement targets and stores nothing, because in Spirula a zone group has the storage classes of its
     * zone. The command exists because Ceph requires this step before {@code zone placement}.
     */
    private static void announceClass(AdminInvocation session, @Nullable String pool) {
        SortedMap<String, String> pools =
                new TreeMap<>(ZoneCommands.placement(session).pools());
        pools.compute(session.required("storage-class"), (name, before) -> pool);
        session.err()
                .println(
                        "NOTE: the storage class changes only with 'zone placement " + (pool == null ? "rm'" : "add'"));
        listTargets(session, session.storage().pools().placement().withPools(pools));
    }

    private static void listTargets(AdminInvocation session, StorageClassPlacement placement) {
        Formatter out = session.formatter()
                .openArray("placement_targets")
                .openObject("entry")
                .put("key", ZoneDocument.PLACEMENT);
        ZoneDocument.placementTarget(out, "val", placement);
        session.print(out.close().close());
    }

    static void print(AdminInvocation session, Period.ZoneGroup group) {
        session.show(out -> ZoneDocument.group(out, session.storage().pools().placement(), draft(session), group));
    }
}
