package io.spirula.tools.rgwadmin;

import io.spirula.common.env.Futures;
import io.spirula.common.format.Formatter;
import io.spirula.common.value.HostPort;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.sync.SyncException;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.ZoneConfigStore;
import io.spirula.tools.CommandFailed;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the realm, zone group and zone that the options of a {@code radosgw-admin} command name. They are looked up in
 * the staging period, which collects changes until {@code period commit}. A Spirula cluster has only one realm and one
 * zone, so they are always the default.
 */
final class StagingPeriodLookup {
    static final String NOT_FOUND = "(2) No such file or directory";
    static final String NO_REALM = "failed to init realm: ";

    private static final Pattern ENDPOINT =
            Pattern.compile("https?://(?:[A-Za-z0-9.-]+|\\[[0-9a-fA-F:]+])(?::(\\d{1,5}))?/?");

    private StagingPeriodLookup() {}

    static Period draft(AdminInvocation session) {
        return Futures.await(session.store().draft());
    }

    /**
     * Stores the staging period if the command has changed it, and returns it. An unchanged one is not stored, because
     * the stored copy would become stale as soon as another zone commits a period.
     */
    static Period save(AdminInvocation session, Period draft) {
        if (!draft.equals(draft(session))) {
            Futures.await(session.store().put(ZoneConfigStore.DRAFT, realm(session, draft, NO_REALM)));
        }
        return draft;
    }

    static Period current(AdminInvocation session) {
        return session.membership().period();
    }

    static RealmMembership.ZoneIdentity self(AdminInvocation session) {
        return session.membership().self();
    }

    /**
     * Returns the id or the name that the command's options give for a {@code kind}: realm, zonegroup or zone. The id
     * has priority. Returns an empty string if neither is given.
     */
    static String named(AdminInvocation session, String kind) {
        AdminParameters options = session.parameters();
        return options.text(options.has(kind + "-id") ? kind + "-id" : "rgw-" + kind);
    }

    /**
     * Checks that a period belongs to a realm, and returns the period. If the options name a realm, it must be that
     * one. Fails with ENOENT otherwise.
     */
    static Period realm(AdminInvocation session, Period period, String failure) {
        if (period.realmId().isEmpty()
                || !List.of("", period.realmId(), period.realmName()).contains(named(session, "realm"))) {
            throw CommandFailed.notFound(failure + NOT_FOUND);
        }
        return period;
    }

    static Period.ZoneGroup group(AdminInvocation session) {
        return group(session, "failed to init zonegroup: ");
    }

    /**
     * Returns the zone group that the options name. Without a name, returns this zone's zone group, or else one without
     * zones, or else the master zone group.
     */
    static Period.ZoneGroup group(AdminInvocation session, String failure) {
        Period draft = draft(session);
        String name = named(session, "zonegroup");
        List<Period.ZoneGroup> candidates = new ArrayList<>();
        if (name.isEmpty()) {
            candidates.add(draft.groupOf(self(session).id()));
            draft.groups().stream().filter(group -> group.zones().isEmpty()).forEach(candidates::add);
        }
        candidates.add(name.isEmpty() ? draft.masterGroup() : draft.group(name));
        return candidates.stream()
                .filter(group -> !group.id().isEmpty())
                .findFirst()
                .orElseThrow(() -> CommandFailed.notFound(failure + NOT_FOUND));
    }

    static Period.Zone zone(AdminInvocation session) {
        return zone(session, "unable to initialize zone: ");
    }

    /** Returns the zone of the staging period that the options name, or else this cluster's zone. */
    static Period.Zone zone(AdminInvocation session, String failure) {
        String name = named(session, "zone");
        return CommandFailed.found(
                draft(session).zone(name.isEmpty() ? self(session).id() : name), failure + NOT_FOUND);
    }

    /**
     * Returns whether the options name the zone or zone group {@code default} although a realm has already replaced it.
     * Ceph's multisite guides rename or remove {@code default} after creating a realm, but in Spirula it is already
     * gone by then.
     */
    static boolean namesFormerDefault(AdminInvocation session, String kind) {
        Period draft = draft(session);
        return named(session, kind).equals(Period.DEFAULT_NAME)
                && !draft.realmId().isEmpty()
                && (kind.equals("zone") || draft.group(Period.DEFAULT_NAME).id().isEmpty());
    }

    /** Fails if the options name another realm than this cluster's: the command runs against the wrong cluster. */
    static void requireOwnRealm(AdminInvocation session) {
        String realm = named(session, "realm");
        if (!realm.isEmpty() && !current(session).realmId().isEmpty()) {
            realm(session, current(session), "ERROR: this cluster is not in the realm " + realm + ": ");
        }
    }

    /** Fails if the options name another zone or zone group than this cluster's. */
    static void requireOwnZone(AdminInvocation session) {
        String name = named(session, "zone");
        String group = named(session, "zonegroup");
        if (name.isEmpty() && group.isEmpty()) {
            return;
        }
        RealmMembership membership = session.membership();
        String id = membership.self().id();
        String own = membership.period().nameOf(id);
        if (membership.isInRealm()
                && !List.of("", id, own, draft(session).nameOf(id)).contains(name)) {
            throw CommandFailed.notFound("ERROR: this cluster is zone " + own + ", not " + name
                    + ": choose the cluster with -c or CEPH_CONF");
        }
        Period.ZoneGroup ownGroup = membership.group();
        if (membership.isInRealm()
                && !List.of(
                                "",
                                ownGroup.id(),
                                ownGroup.name(),
                                draft(session).groupOf(id).name())
                        .contains(group)) {
            throw CommandFailed.notFound("ERROR: this cluster is in zonegroup " + ownGroup.name() + ", not " + group
                    + ": choose the cluster with -c or CEPH_CONF");
        }
    }

    /**
     * Returns the value of a required option that names a new realm, zone group or zone, after validating its
     * characters.
     */
    static String name(AdminInvocation session, String option, String missing) {
        return checkName(session.required(option, missing));
    }

    static String checkName(String name) {
        if (!name.matches("[\\w.-]{1,64}")) {
            throw CommandFailed.invalid(
                    "ERROR: the name '" + name + "' must have up to 64 letters, digits, '.', '-' and '_'");
        }
        return name;
    }

    static List<String> endpoints(AdminInvocation session, String option, List<String> otherwise) {
        return session.has(option) ? checkEndpoints(session.list(option)) : otherwise;
    }

    static List<String> checkEndpoints(List<String> urls) {
        for (String url : urls) {
            Matcher parts = ENDPOINT.matcher(url);
            if (!parts.matches() || parts.group(1) != null && !HostPort.isPort(parts.group(1))) {
                throw CommandFailed.invalid("ERROR: '" + url + "' is not an endpoint like http://host:7480");
            }
        }
        return urls.stream().map(url -> url.replaceFirst("/$", "")).toList();
    }

    /**
     * Waits for a multisite operation. If another zone or the local state refuses it, fails with EINVAL and a message
     * that begins with {@code failure}.
     */
    static <T> T await(String failure, CompletableFuture<T> result) {
        try {
            return Futures.await(result);
        } catch (SyncException e) {
            throw CommandFailed.invalid(failure + e.getMessage());
        }
    }

    static void list(AdminInvocation session, String id, String kind, Stream<String> names) {
        Formatter out =
                session.formatter().openObject(kind).put("default_info", id).openArray(kind);
        names.filter(name -> !name.isEmpty()).forEach(name -> out.put("name", name));
        session.print(out.close().close());
    }
}
