package io.spirula.tools.rgwadmin;

import io.spirula.common.env.Futures;
import io.spirula.common.format.Formatter;
import io.spirula.rgw.admin.KeyRingDocument;
import io.spirula.rgw.keyring.KeyPurpose;
import io.spirula.rgw.keyring.KeyRing;
import io.spirula.rgw.keyring.KeySet;
import io.spirula.rgw.rotation.KeyRotation;
import io.spirula.rgw.rotation.KeyZone;
import io.spirula.rgw.store.StoreException;
import io.spirula.tools.CommandFailed;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The {@code radosgw-admin} commands for the gateway's key ring. */
final class KeyRingCommands {
    private KeyRingCommands() {}

    static void addTo(AdminCommands commands) {
        commands.add("keyring status", "Show the keys for tokens, SSE-S3 and stored secrets, and what wraps them.")
                .runs(KeyRingCommands::show);
        commands.add("keyring rotate --retire", "Replace the keys in all zones, and rewrap what the old ones protect.")
                .takes("--purpose")
                .runs(session -> {
                    run(
                            session,
                            (keys, purposes) ->
                                    keys.rotate(purposes, session.parameters().isOn("retire")));
                    if (purposes(session).contains(KeyPurpose.SSE)) {
                        session.out().println("Take a new backup now: the objects need a key that older backups lack.");
                    }
                });
        commands.add("keyring rewrap", "Move all that old keys protect to the present keys.")
                .takes("--purpose")
                .runs(session -> run(session, KeyRotation::rewrap));
        commands.add(
                        "keyring retire --purpose=tokens",
                        "Retire the old keys that protect nothing, and end the sessions of old keys.")
                .runs(session -> run(session, KeyRotation::retire));
        commands.add("keyring restore --infile=/tmp/c.backup", "Add the keys of a backup, to read data of that time.")
                .runs(KeyRingCommands::restore);
    }

    private static Set<KeyPurpose> purposes(AdminInvocation session) {
        if (!session.has("purpose")) {
            return EnumSet.allOf(KeyPurpose.class);
        }
        if (!session.text("purpose").matches("(tokens|sse|secrets)(,(tokens|sse|secrets)){0,2}")) {
            throw CommandFailed.invalid("ERROR: --purpose is a list of tokens, sse and secrets");
        }
        return session.list("purpose").stream()
                .map(name -> KeyPurpose.valueOf(name.toUpperCase(Locale.ROOT)))
                .collect(Collectors.toSet());
    }

    private static void run(
            AdminInvocation session, BiFunction<KeyRotation, Set<KeyPurpose>, CompletableFuture<Void>> command) {
        KeyRotation keys = session.site().keyRotation(line -> {
            session.out().println(line);
            session.out().flush();
        });
        onReactor(session, () -> command.apply(keys, purposes(session)));
    }

    private static <T> T onReactor(AdminInvocation session, Supplier<CompletableFuture<T>> work) {
        return Futures.await(CompletableFuture.allOf()
                .thenComposeAsync(_ -> work.get(), session.site().reactor()));
    }

    private static void restore(AdminInvocation session) {
        KeyRing ring = session.metadata().keyRing();
        KeySet before = Futures.await(ring.store().read());
        KeySet after = Futures.await(BackupCommands.read(session).keys(ring).thenCompose(ring::importKeys));
        session.out().println("added " + (after.keys().size() - before.keys().size()) + " keys, which only decrypt");
    }

    private static void show(AdminInvocation session) {
        KeyRing ring = session.metadata().keyRing();
        KeySet keys = Futures.await(ring.store().read());
        List<KeyZone> zones = session.site().keyZones();
        session.showObject("keyring", out -> {
            out.put("wrapping_key", orNone(ring.store().wrappedBy()));
            if (ring.store().wrappingVersion() > 0) {
                out.put("wrapping_key_version", ring.store().wrappingVersion());
            }
            KeyRingDocument.write(out, keys).openArray("other_zones");
            zones.stream().skip(1).forEach(zone -> out.object("zone", () -> write(session, out, zone, keys)));
            out.close();
        });
    }

    private static void write(AdminInvocation session, Formatter out, KeyZone zone, KeySet own) {
        out.put("name", zone.name());
        try {
            KeyZone.RingState state = onReactor(session, () -> zone.exchange(new KeyZone.Offer(KeySet.EMPTY)));
            out.put("finalized", state.isFinalized())
                    .put("wrapping_key", orNone(state.wrappedBy()))
                    .put("has_same_keys", state.keys().equals(own));
        } catch (StoreException e) {
            out.put("error", String.valueOf(e.getMessage()));
        }
    }

    private static String orNone(String name) {
        return name.isEmpty() ? "none" : name;
    }
}
