package io.spirula.tools.rgwadmin;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.types.Errno;
import io.spirula.rgw.admin.BucketAdmin;
import io.spirula.rgw.admin.SyncStatusDocument;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.sync.SyncVerifier;
import io.spirula.rgw.sync.replica.ReplicatedVersionState;
import io.spirula.rgw.sync.replica.SyncLogEntry;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.SyncBacklog;
import io.spirula.rgw.zone.SyncStatus;
import io.spirula.rgw.zone.ZoneConfigStore;
import io.spirula.tools.CommandFailed;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands that show and verify the state of multisite replication, such as {@code sync status}. */
record SyncStatusCommands(
        AdminInvocation session, RealmMembership membership, Period period, String ownZone, long nowMs) {
    /**
     * The age in seconds above which a gateway's sync status report counts as stale. A clock skew between zones is also
     * reported if it exceeds this value.
     */
    private static final long STALE_SECONDS = 30;

    /** The replication lag in seconds up to which a zone counts as caught up. */
    private static final long USUAL_SECONDS = 5;

    private static final int MAX_LISTED = 100;
    private static final String CAUGHT_UP = "caught up";

    private static SyncStatusCommands of(AdminInvocation session) {
        RealmMembership membership = session.membership();
        long nowMs = session.ids().clock().now().toEpochMilli();
        return new SyncStatusCommands(
                session, membership, membership.period(), membership.self().id(), nowMs);
    }

    static void addTo(AdminCommands commands) {
        commands.add("sync status", "Show how far the other zones are behind or ahead.")
                .runs(s -> of(s).status());
        commands.add("bucket sync status --bucket=photos", "Show a bucket's changes that await replication.")
                .takes("--object --max-entries --prefix")
                .excludes("--object", "--prefix")
                .printsText()
                .runs(s -> of(s).bucketStatus());
        commands.add(
                        "bucket sync checkpoint --bucket=photos --timeout-sec=60",
                        "Wait until this zone has all changes of a bucket.")
                .takes("--source-zone --retry-delay-ms")
                .runs(s -> of(s).checkpoint());
        commands.add("sync verify", "Compare a bucket with its copies in the other zones.")
                .takes("--dest-zone --skip-data")
                .argument("BUCKET", "--bucket", "photos")
                .printsText()
                .runs(s -> of(s).verify());
        commands.add("sync missing", "Show the changes of other zones that this zone lacks.")
                .takes("--source-zone")
                .printsText()
                .runs(s -> of(s).missing());
    }

    private void line(String label, String text) {
        session.out().println(" ".repeat(Math.max(0, 15 - label.length())) + label + " " + text);
    }

    /** Prints a line that continues the one before it. */
    private void detail(String text) {
        line("", text);
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    private static Instant time(long ms) {
        return Instant.ofEpochMilli(ms).truncatedTo(ChronoUnit.SECONDS);
    }

    private long secondsSince(long ms) {
        return Math.max(0, nowMs - ms) / 1000;
    }

    private void header() {
        line("realm", period.realmId() + " (" + period.realmName() + ")");
        line("zonegroup", membership.group().id() + " (" + membership.group().name() + ")");
        line("zone", ownZone + " (" + period.nameOf(ownZone) + ")");
    }

    private static SyncStatus.@Nullable PeerZoneSyncStatus peer(@Nullable SyncStatus status, String zone) {
        return status == null
                ? null
                : status.peers().stream()
                        .filter(p -> p.zone().equals(zone))
                        .findFirst()
                        .orElse(null);
    }

    private void status() {
        SyncStatus status = Futures.await(session.store().find(ZoneConfigStore.STATUS, SyncStatus.class));
        if (session.has("format")) {
            session.print(SyncStatusDocument.write(session.formatter(), membership, status));
            return;
        }
        header();
        line("metadata sync", metadata(status));
        if (!StagingPeriodLookup.draft(session).equals(period)) {
            session.err().println("NOTE: changes of the period wait for 'radosgw-admin period update --commit'");
        }
        if (!period.master().isEmpty() && period.zone(ownZone) == null) {
            line("problem", "this zone is not in the period: nothing is replicated");
        } else if (!membership.peers().isEmpty()
                && (status == null || secondsSince(status.writtenMs()) > STALE_SECONDS)) {
            line(
                    "problem",
                    "no gateway of this zone has reported"
                            + (status == null ? "" : " for " + secondsSince(status.writtenMs()) + " s")
                            + ": either none runs, and nothing is replicated, or the cluster is full");
        }
        if (status != null) {
            status.problems()
                    .forEach((task, problem) ->
                            line("problem", "cannot " + task + ": " + problem + "; tried again every 2 s"));
        }
        for (Period.Zone zone : membership.peers()) {
            SyncStatus.PeerZoneSyncStatus peer = peer(status, zone.id());
            if (!membership.neighbours().contains(zone)) {
                line(
                        "other zone",
                        zone.name() + ": in zone group "
                                + period.groupOf(zone.id()).name() + ", which has its own objects");
                details(peer);
                continue;
            }
            Period.Zone own = requireNonNull(period.zone(ownZone));
            SyncBacklog outgoing = peer == null ? SyncBacklog.UNKNOWN : peer.backlog();
            String sent = summary(own, zone, outgoing);
            // A zone that does not answer may have lost all that it had.
            boolean isSilent = peer != null && !peer.problem().isEmpty();
            line("data sync to", zone.name() + ": " + (isSilent && sent.equals(CAUGHT_UP) ? "nothing to send" : sent));
            details(peer);
            SyncBacklog incoming = backlogOf(zone.id());
            String news = summary(zone, own, incoming == null ? SyncBacklog.UNKNOWN : ownClock(incoming, peer));
            // Scripts wait for these words of Ceph.
            line(
                    "data sync from",
                    zone.name() + ": " + (news.equals(CAUGHT_UP) ? "data is caught up with source" : news));
        }
    }

    /** Returns another zone's sync backlog with its timestamps corrected for the clock skew between the two zones. */
    private static SyncBacklog ownClock(SyncBacklog other, SyncStatus.@Nullable PeerZoneSyncStatus peer) {
        long ahead = peer == null ? 0 : peer.clockAheadMs();
        return new SyncBacklog(
                other.countedMs() - ahead,
                other.changes(),
                other.bytes(),
                other.oldestMs() - ahead,
                other.uncompared(),
                List.of(),
                List.of());
    }

    private @Nullable SyncBacklog backlogOf(String zone) {
        return Futures.await(session.store().find(ZoneConfigStore.BACKLOG + zone, SyncBacklog.class));
    }

    private String metadata(@Nullable SyncStatus status) {
        if (!period.master().isEmpty() && period.zone(ownZone) == null) {
            return "no sync (this cluster has no zone in the period; see 'zone create')";
        }
        if (membership.isMaster()) {
            return "no sync (zone is master)";
        }
        String master = "master zone " + period.nameOf(period.master());
        if (status == null || status.metadataMs() == 0) {
            return "copying from " + master;
        }
        long behind = secondsSince(status.metadataMs());
        return behind <= USUAL_SECONDS
                ? "metadata is caught up with " + master
                : "up to " + behind + " s behind " + master;
    }

    private String summary(Period.Zone from, Period.Zone to, SyncBacklog backlog) {
        if (!membership.group().policy().connects(from.id(), to.id())) {
            return "off, because the sync policy lets nothing flow from " + from.name() + " to " + to.name();
        }
        return to.syncsFrom(from)
                ? summary(backlog)
                : "off, because " + from.name() + " is not in the sync_from of " + to.name();
    }

    private String summary(SyncBacklog backlog) {
        if (backlog.countedMs() == 0) {
            return "not counted yet";
        }
        List<String> parts = new ArrayList<>();
        if (backlog.changes() > 0) {
            parts.add(backlog.behindSeconds() + " s behind, with " + count(backlog.changes(), "change") + " and "
                    + count(backlog.bytes(), "byte") + " to send");
        }
        if (backlog.uncompared() > 0) {
            parts.add("the full sync of " + count(backlog.uncompared(), "bucket") + " is running");
        }
        long age = secondsSince(backlog.countedMs());
        // A gateway that has not reached a zone since its start does not know how wrong that zone's clock is.
        boolean isAhead = (backlog.countedMs() - nowMs) / 1000 > STALE_SECONDS;
        if (isAhead || age > 2 * USUAL_SECONDS) {
            return (isAhead
                            ? "news of unknown age, because a clock is wrong: "
                            : "no news for " + age + " s; before that: ")
                    + (parts.isEmpty() ? "nothing to send" : String.join("; ", parts));
        }
        return parts.isEmpty() ? CAUGHT_UP : String.join("; ", parts);
    }

    private void details(SyncStatus.@Nullable PeerZoneSyncStatus peer) {
        if (peer == null) {
            return;
        }
        if (!peer.problem().isEmpty()) {
            detail(peer.problem() + "; tried again several times a second");
        }
        Stream.of(peer.delay(), peer.periodProblem())
                .filter(text -> !text.isEmpty())
                .forEach(this::detail);
        if (Math.abs(peer.clockAheadMs()) / 1000 > STALE_SECONDS) {
            detail("its clock is " + Math.abs(peer.clockAheadMs()) / 1000 + " s "
                    + (peer.clockAheadMs() > 0 ? "ahead" : "behind")
                    + ": of two concurrent writes, the earlier one may win");
        }
        for (SyncBacklog.BucketBacklog bucket : peer.backlog().buckets()) {
            long behind = Math.max(0, peer.backlog().countedMs() - bucket.oldestMs()) / 1000;
            detail("bucket " + bucket.bucket() + ": " + count(bucket.changes(), "change") + ", " + behind + " s behind"
                    + (bucket.problem().isEmpty() ? "" : "; " + bucket.problem() + "; tried again within 10 s"));
        }
        if (peer.repaired() > 0) {
            detail("comparisons have found " + count(peer.repaired(), "version") + " missing there, and sent them");
        }
    }

    /** Prints each change of a bucket that another zone lacks, with its age and the reason. */
    private void bucketStatus() {
        session.required("bucket", "ERROR: bucket not specified");
        Bucket bucket = session.bucket();
        String name = BucketAdmin.name(bucket);
        int max = Math.clamp(session.number("max-entries", MAX_LISTED), 1, 1_000_000);
        Bytes prefix = Bytes.of(session.text(session.has("object") ? "object" : "prefix"));
        List<SyncLogEntry> marks = Futures.await(session.site().audit().waiting(bucket, prefix, max));
        SyncStatus status = Futures.await(session.store().find(ZoneConfigStore.STATUS, SyncStatus.class));
        header();
        line("bucket", name + " (" + bucket.id() + ")");
        for (Period.Zone zone : membership.neighbours()) {
            List<SyncLogEntry> waiting =
                    marks.stream().filter(mark -> mark.zone().equals(zone.id())).toList();
            SyncStatus.PeerZoneSyncStatus peer =
                    status == null || secondsSince(status.writtenMs()) > STALE_SECONDS ? null : peer(status, zone.id());
            String outgoing;
            if (period.pipes(name, bucket.documents(), ownZone, zone.id()).isEmpty()) {
                outgoing = "the bucket is not replicated to it";
            } else if (!waiting.isEmpty() || marks.size() == max) {
                outgoing = (marks.size() == max ? "at least " : "") + count(waiting.size(), "change") + " to send";
            } else if (peer == null
                    || peer.backlog().countedMs() == 0
                    || peer.backlog().uncompared() > 0) {
                outgoing = "no change waits, but a full sync may not have ended";
            } else {
                outgoing = peer.problem().isEmpty() ? CAUGHT_UP : "nothing to send; " + peer.problem();
            }
            line("data sync to", zone.name() + ": " + outgoing);
            for (SyncLogEntry mark : waiting) {
                detail(printable(mark.key().utf8()) + " (version " + mark.id() + "): "
                        + mark.change().name().toLowerCase(Locale.ROOT) + " "
                        + secondsSince(mark.since().toEpochMilli()) + " s ago; " + cause(peer, name, mark));
            }
            boolean isOff =
                    period.pipes(name, bucket.documents(), zone.id(), ownZone).isEmpty();
            String news = isOff ? "the bucket is not replicated from it" : incoming(backlogOf(zone.id()), name, peer);
            line("data sync from", zone.name() + ": " + news);
        }
    }

    /**
     * Returns a description of the changes to a bucket that another zone has not yet sent to this zone. It is based on
     * the other zone's last report.
     */
    private String incoming(
            @Nullable SyncBacklog backlog, String bucket, SyncStatus.@Nullable PeerZoneSyncStatus peer) {
        if (backlog == null) {
            return summary(SyncBacklog.UNKNOWN);
        }
        SyncBacklog.BucketBacklog own = ofBucket(backlog, bucket);
        long unlisted = backlog.changes()
                - backlog.buckets().stream()
                        .mapToLong(SyncBacklog.BucketBacklog::changes)
                        .sum();
        if (own != null) {
            return count(own.changes(), "change") + ", "
                    + secondsSince(own.oldestMs() - (peer == null ? 0 : peer.clockAheadMs())) + " s behind"
                    + (own.problem().isEmpty() ? "" : "; " + own.problem());
        }
        return unlisted > 0
                ? "not among the buckets that are furthest behind"
                : summary(ownClock(
                        new SyncBacklog(backlog.countedMs(), 0, 0, 0, backlog.uncompared(), List.of(), List.of()),
                        peer));
    }

    private static SyncBacklog.@Nullable BucketBacklog ofBucket(SyncBacklog backlog, String bucket) {
        return backlog.buckets().stream()
                .filter(b -> b.bucket().equals(bucket))
                .findFirst()
                .orElse(null);
    }

    private static String cause(SyncStatus.@Nullable PeerZoneSyncStatus peer, String bucket, SyncLogEntry mark) {
        if (peer == null) {
            return "no gateway of this zone reports";
        }
        SyncBacklog.BucketBacklog own = ofBucket(peer.backlog(), bucket);
        String key = printable(mark.key().utf8()) + ": ";
        if (!peer.problem().isEmpty()) {
            return peer.problem();
        }
        if (own != null && !own.problem().isEmpty()) {
            return own.problem().startsWith(key)
                    ? own.problem().substring(key.length())
                    : "the bucket's last failure is that of " + own.problem();
        }
        return peer.delay().isEmpty() ? "it is on its way, or waits for its turn" : peer.delay();
    }

    /** Runs {@code bucket sync checkpoint}: waits until this zone has received the other zones' changes of a bucket. */
    private void checkpoint() {
        session.required("bucket", "ERROR: bucket not specified");
        Bucket bucket = session.bucket();
        long pauseMs = session.parameters().duration("retry-delay-ms", Duration.ofMillis(1), 2000);
        long timeoutSeconds = session.parameters().duration("timeout-sec", Duration.ofSeconds(1), 60);
        Duration pause = Duration.ofMillis(Math.clamp(pauseMs, 1, Integer.MAX_VALUE));
        Duration timeout = Duration.ofSeconds(Math.min(timeoutSeconds, Integer.MAX_VALUE));
        for (Period.Zone zone : peers("source-zone")) {
            if (!Futures.await(session.site().audit().catchUp(bucket, zone.id(), pause, timeout))) {
                throw new CommandFailed(
                        Errno.ETIMEDOUT,
                        "bucket sync checkpoint failed: changes of zone " + zone.name() + " have not arrived in time");
            }
        }
    }

    /** Returns the other zones of this zone's zone group, or the one that an option names. */
    private List<Period.Zone> peers(String option) {
        String name = session.text(option);
        List<Period.Zone> peers = membership.neighbours().stream()
                .filter(zone -> name.isEmpty() || zone.name().equals(name))
                .toList();
        if (peers.isEmpty()) {
            throw CommandFailed.notFound("ERROR: there is no other zone" + (name.isEmpty() ? "" : " " + name));
        }
        return peers;
    }

    private void verify() {
        Bucket bucket = session.bucket();
        PrintStream out = session.out();
        boolean equal = true;
        for (Period.Zone zone : peers("dest-zone")) {
            SyncVerifier.Report report = Futures.await(session.site()
                    .audit()
                    .verify(bucket, zone.id(), !session.parameters().isOn("skip-data")));
            String scope = report.prefixes().contains("") ? "" : " below " + String.join(", ", report.prefixes());
            if (report.prefixes().isEmpty()) {
                out.println("zone " + zone.name() + ": the bucket is not replicated to it or from it");
            } else if (report.differences() == 0) {
                out.println("zone " + zone.name() + ": equal, " + count(report.versions(), "version") + scope);
            } else {
                out.println("zone " + zone.name() + ": " + count(report.differences(), "difference") + scope);
            }
            for (SyncVerifier.MissingVersion difference : report.listed()) {
                ReplicatedVersionState item = difference.item();
                out.println("  " + (difference.here() ? "this zone" : "zone " + zone.name()) + " lacks "
                        + (item.version() == null ? "the removal" : "the state") + " of "
                        + printable(item.key().utf8()) + " (version " + item.id() + ")");
            }
            report.damaged().forEach(difference -> out.println("  " + printable(describe(difference, zone))));
            equal &= report.differences() == 0;
        }
        if (!equal) {
            throw new CommandFailed(
                    "the zones differ; 'radosgw-admin sync status' tells whether changes are on their way");
        }
    }

    private static String describe(SyncVerifier.DataDifference difference, Period.Zone zone) {
        List<String> findings = new ArrayList<>();
        if (!difference.problemHere().isEmpty()) {
            findings.add("cannot be read in this zone: " + difference.problemHere());
        }
        if (!difference.problemThere().isEmpty()) {
            findings.add("cannot be read in zone " + zone.name() + ": " + difference.problemThere());
        }
        return "the data of " + difference.key().utf8() + " (version " + difference.id() + ") "
                + (findings.isEmpty() ? "differs" : String.join("; ", findings));
    }

    private static String printable(String key) {
        return key.replaceAll("\\p{Cntrl}", "?");
    }

    /**
     * Runs {@code sync missing}: prints the changes that have not reached this zone, according to the other zones' last
     * reports. Works even if those zones are lost.
     */
    private void missing() {
        PrintStream out = session.out();
        for (Period.Zone zone : peers("source-zone")) {
            SyncBacklog backlog = backlogOf(zone.id());
            if (backlog == null) {
                out.println("zone " + zone.name() + " has never told this zone what it lacks");
                continue;
            }
            List<SyncBacklog.PendingChange> missing =
                    Futures.await(session.site().audit().missing(backlog));
            long unlisted = backlog.changes() - backlog.listed().size();
            out.println("All that zone " + zone.name() + " acknowledged before " + time(backlog.countedMs())
                    + " has arrived"
                    + (missing.isEmpty() && unlisted == 0 && backlog.uncompared() == 0 ? "." : ", except:"));
            missing.forEach(change -> out.println("  " + time(change.sinceMs()) + " " + change.change() + " "
                    + (change.tenant().isEmpty() ? "" : change.tenant() + "/") + change.bucket() + "/"
                    + printable(change.key()) + " (version " + change.versionId() + ")"));
            if (unlisted > 0) {
                out.println("  up to " + count(unlisted, "further change") + " since " + time(backlog.oldestMs()));
            }
            if (backlog.uncompared() > 0) {
                out.println("  objects of " + count(backlog.uncompared(), "bucket") + " whose full sync had not ended");
            }
            out.println("Of what it acknowledged later, any part may be missing.");
        }
    }
}
