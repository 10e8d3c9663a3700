package io.spirula.tools.rgwadmin;

import static io.spirula.tools.rgwadmin.StagingPeriodLookup.NOT_FOUND;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.NO_REALM;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.current;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.draft;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.group;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.realm;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.save;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.self;
import static io.spirula.tools.rgwadmin.StagingPeriodLookup.zone;

import io.spirula.common.env.Futures;
import io.spirula.common.format.Formatter;
import io.spirula.common.types.Errno;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.ZoneDocument;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.sync.PeriodAdmin;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.ZoneConfigStore;
import io.spirula.tools.CommandFailed;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The commands for the realm and its periods. */
final class RealmCommands {
    private static final String NO_PERIOD = "period init failed: ";
    private static final String UNREADABLE = "failed to read realm: ";
    private static final int MAX_GLOBAL = 1000;

    private RealmCommands() {}

    static void addTo(AdminCommands commands) {
        commands.add("realm create --rgw-realm=earth", "Create the realm.")
                .takes("--default")
                .runs(RealmCommands::create);
        commands.add("realm get", "Show the realm.")
                .takes("--rgw-realm --realm-id")
                .runs(RealmCommands::show);
        commands.add("realm get-default", "Print the realm's ID.").printsText().runs(RealmCommands::showDefault);
        commands.add("realm list", "Print the realm's name. A cluster has at most one.")
                .runs(s -> StagingPeriodLookup.list(
                        s, current(s).realmId(), "realms", Stream.of(current(s).realmName())));
        commands.add("realm list-periods", "Print the realm's current and former periods.")
                .runs(RealmCommands::listHistory);
        commands.add("realm default --rgw-realm=earth", "Check that a realm exists. It is always the default.")
                .takes("--realm-id")
                .runs(s -> realm(s, current(s), NO_REALM));
        commands.add("realm rename --rgw-realm=earth --realm-new-name=terra", "Give the realm another name.")
                .takes("--realm-id --default")
                .runs(RealmCommands::rename);
        commands.add("realm delete --rgw-realm=earth", "The same as 'realm rm'.")
                .takes("--realm-id --yes-i-really-mean-it")
                .runs(RealmCommands::delete);
        commands.add("realm rm --rgw-realm=earth", "Delete the realm from this cluster.")
                .takes("--realm-id --yes-i-really-mean-it")
                .runs(RealmCommands::delete);
        commands.add(
                        "realm pull --url=http://east.example:7480 --access-key=SYNCKEY --secret-key=SYNCSECRET",
                        "Fetch the realm from a gateway of another zone.")
                .takes("--yes-i-really-mean-it --default")
                .runs(s -> {
                    s.required("url", "A --url must be provided.");
                    Period pulled = pull(s);
                    protectPools(s);
                    printRealm(s, pulled);
                });
        commands.add("period get --staging", "Show a period.")
                .takes("--period --epoch")
                .excludes("--staging", "--period --epoch")
                .runs(RealmCommands::showPeriod);
        commands.add("period get-current", "Print the ID of the current period.")
                .runs(s -> {
                    String id = realm(s, current(s), UNREADABLE).id();
                    s.showObject("period_get_current", out -> out.put("current_period", id));
                });
        commands.add("period list", "Print the IDs of all periods.")
                .runs(s -> s.showObject("periods", out -> periods(out, current(s))));
        commands.add("period update --commit", "Show the staged period, or commit it.")
                .takes("--yes-i-really-mean-it --url")
                .needs("--url", "--commit")
                .runs(s -> {
                    Period draft = realm(s, draft(s), "Error initializing realm ");
                    boolean commits = s.parameters().isOn("commit");
                    printPeriod(s, commits ? commitDraft(s) : draft, !commits);
                });
        commands.add("period commit", "Put the staged changes into effect.")
                .takes("--yes-i-really-mean-it --url")
                .runs(s -> printPeriod(s, commitDraft(s), false));
        commands.add(
                        "period pull --url=http://east.example:7480 --access-key=SYNCKEY --secret-key=SYNCSECRET",
                        "Fetch the current period from another zone.")
                .takes("--yes-i-really-mean-it")
                .runs(s -> printPeriod(s, pull(s), false));
        commands.add("zone promote", "Make this cluster's zone the master.")
                .takes("--yes-i-really-mean-it --url")
                .runs(RealmCommands::promote);
    }

    private static void create(AdminInvocation session) {
        PeriodAdmin periods = session.site().periods();
        Period first = Period.first(
                periods.newId(), StagingPeriodLookup.name(session, "rgw-realm", "missing realm name"), periods.newId());
        Period now = Futures.await(session.store().change(old -> old.realmId().isEmpty() ? first : old));
        if (!now.equals(first)) {
            String reason = now.realmName().equals(first.realmName())
                    ? "(17) File exists"
                    : "a cluster has one realm, and this one has " + now.realmName();
            throw new CommandFailed(Errno.EEXIST, "ERROR: couldn't create realm " + first.realmName() + ": " + reason);
        }
        protectPools(session);
        printRealm(session, first);
    }

    /**
     * Guards against the step of Ceph's guides that deletes the pools {@code default.rgw.*}, which a zone still uses.
     */
    private static void protectPools(AdminInvocation session) {
        try {
            Futures.await(session.storage().store().protectPools());
        } catch (StoreException e) {
            session.err().println("WARNING: do not delete the pools default.rgw.*; " + e.getMessage());
        }
    }

    private static void show(AdminInvocation session) {
        if (current(session).realmId().isEmpty()
                && StagingPeriodLookup.named(session, "realm").isEmpty()) {
            throw CommandFailed.notFound("missing realm name or id, or default realm not found");
        }
        printRealm(session, realm(session, current(session), "realm.init failed: "));
    }

    private static void showDefault(AdminInvocation session) {
        String id = current(session).realmId();
        session.out().println(id.isEmpty() ? "No default realm is set" : "default realm: " + id);
        if (id.isEmpty()) {
            throw new CommandFailed(Errno.ENOENT);
        }
    }

    /** Renames the realm in this cluster. The next period commit from this cluster passes the name to all zones. */
    private static void rename(AdminInvocation session) {
        String name = StagingPeriodLookup.name(session, "realm-new-name", "missing realm new name");
        Period draft = realm(session, draft(session), "realm.init failed: ");
        ZoneConfigStore store = session.store();
        if (!draft.equals(current(session))) {
            Futures.await(store.put(ZoneConfigStore.DRAFT, draft.withRealmName(name)));
        }
        Futures.await(store.change(period -> period.withRealmName(name)));
        session.out()
                .println("Realm name updated. Note that this change only applies to the current cluster, so this"
                        + " command must be run separately on each of the realm's other clusters.");
    }

    /** Takes this cluster out of its realm. It keeps its users, buckets and objects. */
    private static void delete(AdminInvocation session) {
        realm(session, current(session), "realm.init failed: ");
        List<Period.Zone> peers = session.membership().peers();
        if (!peers.isEmpty() && !session.isForced()) {
            throw new CommandFailed(
                    Errno.EBUSY,
                    "ERROR: zone " + peers.getFirst().name() + " is in the realm, too, and would get no more changes:"
                            + " remove one of both from the period first, or give --yes-i-really-mean-it");
        }
        Futures.await(session.store().leave());
    }

    private static void showPeriod(AdminInvocation session) {
        AdminParameters options = session.parameters();
        Period current = realm(session, current(session), NO_PERIOD);
        String id = options.has("period") ? options.text("period") : current.id();
        if (options.isOn("staging") || id.equals(current.realmId() + ":staging")) {
            printPeriod(session, draft(session), true);
            return;
        }
        Period found = options.has("period") || options.has("epoch")
                ? Futures.await(
                        session.store().find(ZoneConfigStore.past(id, session.number("epoch", 0)), Period.class))
                : current;
        printPeriod(session, CommandFailed.found(found, NO_PERIOD + NOT_FOUND), false);
    }

    /**
     * Makes this zone the master, and commits the period. Earlier uncommitted changes of the staging period are
     * discarded.
     */
    private static void promote(AdminInvocation session) {
        preparePromotion(session);
        Period period = realm(session, current(session), NO_REALM);
        String self = self(session).id();
        Period.Zone zone = period.zone(self);
        if (zone == null) {
            throw CommandFailed.invalid(
                    "ERROR: this cluster has no zone in the period: it joins with 'zone create' and a commit,"
                            + " or goes on alone after 'realm delete'");
        }
        if (!zone(session).id().equals(self)) {
            throw CommandFailed.invalid("ERROR: a zone of the period is promoted on its own cluster");
        }
        if (Futures.await(session.store().isRestoredMaster(session.membership()))) {
            if (!session.isForced()) {
                throw CommandFailed.invalid(
                        "ERROR: this zone's users and buckets are from a backup: promote another zone, or take all zones back to the backup with --yes-i-really-mean-it");
            }
            Futures.await(session.store().remove(ZoneConfigStore.RESTORED));
        }
        Period.ZoneGroup group = period.groupOf(self)
                .with(new Period.Zone(self, zone.name(), zone.endpoints(), false, zone.syncFromAll(), zone.syncFrom()))
                .withMaster(self);
        save(session, period.with(group).withMasterGroup(group));
        try {
            printPeriod(session, commit(session), false);
        } catch (CommandFailed refused) {
            // The next commit of any other change would make this zone the master.
            Futures.await(session.store().remove(ZoneConfigStore.DRAFT));
            throw refused;
        }
    }

    private static Period commit(AdminInvocation session) {
        return StagingPeriodLookup.await(
                "failed to commit period: ",
                session.site()
                        .periods()
                        .commit(StagingPeriodLookup.endpoints(session, "url", List.of()), session.isForced()));
    }

    /**
     * Commits the staging period, and returns the new period. If the commit makes this zone the master, first copies
     * the users and buckets from the old master zone.
     */
    private static Period commitDraft(AdminInvocation session) {
        if (!session.membership().isMaster()
                && draft(session).master().equals(self(session).id())) {
            preparePromotion(session);
        }
        return commit(session);
    }

    private static void preparePromotion(AdminInvocation session) {
        if (!session.isForced()) {
            StagingPeriodLookup.await(
                    "failed to copy the master's users and buckets (--yes-i-really-mean-it skips that): ",
                    session.site().periods().preparePromotion());
        }
    }

    /** Fetches the period from the gateway that the option names, or from the master zone. */
    private static Period pull(AdminInvocation session) {
        Period period = current(session);
        Period.Zone master = period.zone(period.master());
        List<String> urls =
                StagingPeriodLookup.endpoints(session, "url", master == null ? List.of() : master.endpoints());
        RealmMembership.ZoneIdentity key = self(session);
        if (session.has("access-key")
                || session.has("secret-key")
                || key.accessKey().isEmpty()) {
            key = new RealmMembership.ZoneIdentity(
                    key.id(), session.required("access-key"), session.required("secret-key"));
        }
        List<String> asked = urls.isEmpty() ? List.of(session.required("url")) : urls;
        return StagingPeriodLookup.await(
                "request failed: ",
                session.site()
                        .periods()
                        .pull(asked, StagingPeriodLookup.named(session, "realm"), key, session.isForced()));
    }

    private static void printRealm(AdminInvocation session, Period period) {
        session.show(out -> ZoneDocument.realm(out, period));
    }

    private static void printPeriod(AdminInvocation session, Period period, boolean isDraft) {
        Map<String, String> global =
                Futures.await(session.metadata().settings().list(GatewayMetadata.GLOBAL, "", MAX_GLOBAL));
        session.show(out -> ZoneDocument.period(out, period, isDraft, global));
    }

    private static void listHistory(AdminInvocation session) {
        Period period = realm(session, current(session), UNREADABLE);
        session.showObject("realm_periods_list", out -> periods(out.put("current_period", period.id()), period));
    }

    /** Writes the ids of a period and its ancestors, the newest one first. */
    private static void periods(Formatter out, Period period) {
        out.openArray("periods");
        Stream.concat(Stream.of(period.id()), period.ancestors().reversed().stream())
                .filter(id -> !id.isEmpty())
                .forEach(id -> out.put("id", id));
        out.close();
    }
}
