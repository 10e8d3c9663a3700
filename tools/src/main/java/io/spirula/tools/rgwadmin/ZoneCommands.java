package io.spirula.tools.rgwadmin;

import static io.spirula.tools.rgwadmin.StagingPeriodLookup.NOT_FOUND;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.NO_REALM;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.draft;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.group;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.realm;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.save;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.self;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.zone;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.env.Futures;
import io.spirula.common.types.Errno;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.ZoneDocument;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.ZoneConfigStore;
import io.spirula.tools.CommandFailed;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The commands for zones. */
final class ZoneCommands {
    private ZoneCommands() {}

    static void addTo(AdminCommands commands) {
        commands.add(
                        "zone create --rgw-zone=east --master --endpoints=http://east.example:7480",
                        "Make this cluster a zone.")
                .takes("--rgw-zonegroup --read-only --access-key --secret-key --sync-from-all --sync-from"
                        + " --sync-from-rm --yes-i-really-mean-it --default --tier-type")
                .runs(s -> print(s, create(s, StagingPeriodLookup.name(s, "rgw-zone", "zone name not provided"))));
        commands.add("zone modify --rgw-zone=east --read-only", "Change a zone's settings.")
                .takes("--zone-id --endpoints --master --access-key --secret-key --sync-from-all --sync-from"
                        + " --sync-from-rm --default --tier-type")
                .runs(s -> {
                    Period.Zone zone = zone(s, "failed to init zone: ");
                    print(s, change(s, draft(s).groupOf(zone.id()), zone, zone.name()));
                });
        commands.add(
                        "zonegroup add --rgw-zonegroup=world --rgw-zone=west",
                        "Change the settings of a zone in its zone group.")
                .takes("--zonegroup-id --zone-id --endpoints --master --read-only --access-key --secret-key"
                        + " --sync-from-all --sync-from --sync-from-rm --default --tier-type")
                .runs(ZoneCommands::addToGroup);
        commands.add("zone rename --rgw-zone=east --zone-new-name=berlin", "Give a zone another name.")
                .takes("--zone-id --default")
                .runs(ZoneCommands::rename);
        commands.add("zone set --infile=east.json", "Apply the edited output of 'zone get'.")
                .takes("--rgw-zone --zone-id --default")
                .runs(ZoneCommands::set);
        commands.add("zone delete --rgw-zone=west", "The same as 'zone rm'.")
                .takes("--zone-id")
                .runs(ZoneCommands::delete);
        commands.add("zone rm --rgw-zone=west", "Delete a zone from the configuration.")
                .takes("--zone-id")
                .runs(ZoneCommands::delete);
        commands.add("zone get", "Show this cluster's zone.")
                .takes("--rgw-zone --zone-id")
                .runs(s -> print(s, own(s)));
        commands.add("zone default --rgw-zone=east", "Check that a zone exists.")
                .takes("--zone-id")
                .runs(s -> {
                    if (StagingPeriodLookup.named(s, "zone").isEmpty()) {
                        throw CommandFailed.invalid("no zone name or id provided");
                    }
                    zone(s);
                });
        commands.add("zone list", "Print the names of all zones.")
                .runs(s -> StagingPeriodLookup.list(
                        s, self(s).id(), "zones", draft(s).zones().stream().map(Period.Zone::name)));
        commands.add("zone placement list", "Show the pools of all placement targets.")
                .runs(s -> s.show(out ->
                        ZoneDocument.placementPools(out, s.storage().pools().placement())));
        commands.add("zone placement get --placement-id=default-placement", "Show the pools of a placement target.")
                .runs(s -> s.show(out -> ZoneDocument.placementPool(out, placement(s))));
    }

    /**
     * Returns the pools of the storage classes. Fails unless {@code --placement-id} names the only placement target.
     */
    static StorageClassPlacement placement(AdminInvocation session) {
        if (!session.text("placement-id").equals(ZoneDocument.PLACEMENT)) {
            throw CommandFailed.invalid("ERROR: --placement-id must be " + ZoneDocument.PLACEMENT);
        }
        return session.storage().pools().placement();
    }

    /** Returns this zone. Fails if the options name another one. */
    private static Period.Zone own(AdminInvocation session) {
        Period.Zone zone = zone(session);
        if (!zone.id().equals(self(session).id())) {
            throw CommandFailed.notFound("unable to initialize zone: " + NOT_FOUND);
        }
        return zone;
    }

    private static Period.Zone create(AdminInvocation session, String name) {
        Period draft = realm(session, draft(session), NO_REALM);
        Period.ZoneGroup group = group(
                session, "unable to initialize zonegroup " + StagingPeriodLookup.named(session, "zonegroup") + ": ");
        Period.Zone own = draft.zone(self(session).id());
        if (own != null || draft.zone(name) != null) {
            if (own == null) {
                session.err()
                        .println("NOTE: if this cluster replaces that zone, first run 'zonegroup remove --rgw-zone="
                                + name + "' here");
            }
            String reason = own == null || own.name().equals(name)
                    ? "(17) File exists"
                    : "a cluster has one zone, and this one is " + own.name();
            throw new CommandFailed(Errno.EEXIST, "failed to create zone " + name + ": " + reason);
        }
        StagingPeriodLookup.await(
                "failed to create zone: ", session.site().periods().prepareJoin(session.isForced()));
        return change(session, group, new Period.Zone(session.site().periods().newId(), name, List.of()), name);
    }

    /**
     * Runs {@code zonegroup add}. Here it can only change a zone's settings: a zone joins its zone group when it is
     * created, and cannot move to another one.
     */
    private static void addToGroup(AdminInvocation session) {
        Period.ZoneGroup group = group(session);
        Period.Zone zone = zone(session);
        if (group.zone(zone.id()) == null) {
            throw new CommandFailed(
                    Errno.EOPNOTSUPP,
                    "ERROR: zone " + zone.name() + " has the objects of another zone group, and cannot move");
        }
        change(session, group, zone, zone.name());
        ZoneGroupCommands.print(session, group(session));
    }

    private static void rename(AdminInvocation session) {
        String name = StagingPeriodLookup.name(session, "zone-new-name", " missing zone new name");
        if (StagingPeriodLookup.namesFormerDefault(session, "zone")
                && self(session).id().equals(Period.DEFAULT_NAME)) {
            create(session, name);
            return;
        }
        Period.Zone zone = zone(session);
        change(session, draft(session).groupOf(zone.id()), zone, name);
    }

    /** Runs {@code zone set}, which takes the system key from an edited copy of the output of {@code zone get}. */
    private static void set(AdminInvocation session) {
        Period.Zone zone = own(session);
        JsonInput edited = JsonInput.read(session);
        JsonNode key = edited.root().path("system_key");
        RealmMembership.ZoneIdentity old = self(session);
        RealmMembership.ZoneIdentity self = new RealmMembership.ZoneIdentity(
                old.id(),
                key.path("access_key").asText(old.accessKey()),
                key.path("secret_key").asText(old.secretKey()));
        edited.requireSame(
                out -> ZoneDocument.zone(out, session.storage().pools().placement(), draft(session), self));
        Futures.await(session.store().put(ZoneConfigStore.SELF, self));
        print(session, zone);
    }

    private static void delete(AdminInvocation session) {
        if (StagingPeriodLookup.namesFormerDefault(session, "zone")) {
            // The next step of Ceph's guides is to delete these pools.
            session.err()
                    .println(
                            "NOTE: do not delete the pools default.rgw.*: they have the realm, the users and the objects of this cluster, whatever its zone is called");
        } else {
            ZoneGroupCommands.remove(session, zone(session));
        }
    }

    /**
     * Applies the command's options to a zone in the staging period, and returns the changed zone. If the period does
     * not contain the zone yet, the zone is added as this cluster's own zone.
     */
    private static Period.Zone change(AdminInvocation session, Period.ZoneGroup group, Period.Zone old, String name) {
        AdminParameters options = session.parameters();
        Period draft = draft(session);
        RealmMembership.ZoneIdentity self = self(session);
        boolean isOwn = old.id().equals(self.id()) || draft.zone(old.id()) == null;
        Period.Zone namesake = draft.zone(name);
        if (namesake != null && !namesake.id().equals(old.id())) {
            throw new CommandFailed(Errno.EEXIST, "ERROR: the realm has a zone " + name + " already");
        }
        if (name.equals(Period.DEFAULT_NAME) && !old.id().equals(name)) {
            // A cluster that joins would take that zone for its own.
            throw CommandFailed.invalid("ERROR: a zone of a realm cannot have the name " + name);
        }
        boolean hasKey = options.has("access-key") || options.has("secret-key");
        if (hasKey && !isOwn) {
            throw CommandFailed.invalid("ERROR: the key of zone " + name + " is set on its own cluster");
        }
        RealmMembership.ZoneIdentity next = new RealmMembership.ZoneIdentity(
                old.id(),
                hasKey ? session.required("access-key") : self.accessKey(),
                hasKey ? session.required("secret-key") : self.secretKey());
        Set<String> sources = new TreeSet<>(old.syncFrom());
        sources.addAll(session.list("sync-from"));
        session.list("sync-from-rm").forEach(sources::remove);
        Period.Zone zone = new Period.Zone(
                old.id(),
                name,
                StagingPeriodLookup.endpoints(session, "endpoints", old.endpoints()),
                options.isOn("read-only", old.readOnly()),
                options.isOn("sync-from-all", old.syncFromAll()),
                List.copyOf(sources));
        save(session, draft.with(withMaster(session, group.with(zone), zone)));
        if (isOwn) {
            Futures.await(session.store().put(ZoneConfigStore.SELF, next));
        }
        return zone;
    }

    /**
     * Applies {@code --master} to a zone group. With {@code --master=false}, the master zone of the committed period
     * becomes the master again.
     */
    private static Period.ZoneGroup withMaster(AdminInvocation session, Period.ZoneGroup group, Period.Zone zone) {
        if (session.parameters().isOn("master")) {
            return group.withMaster(zone.id());
        }
        String committed =
                StagingPeriodLookup.current(session).group(group.id()).master();
        boolean resigns = session.has("master") && group.master().equals(zone.id());
        return resigns && group.zone(committed) != null ? group.withMaster(committed) : group;
    }

    /**
     * Prints a zone's configuration if the zone is this cluster's. The pools and the system key of another zone are
     * unknown here, so its zone group is printed instead.
     */
    private static void print(AdminInvocation session, Period.Zone zone) {
        if (zone.id().equals(self(session).id())) {
            printZone(session, session.storage().pools().placement());
        } else {
            ZoneGroupCommands.print(session, draft(session).groupOf(zone.id()));
        }
    }

    static void printZone(AdminInvocation session, StorageClassPlacement placement) {
        session.show(out -> ZoneDocument.zone(out, placement, draft(session), self(session)));
    }
}
