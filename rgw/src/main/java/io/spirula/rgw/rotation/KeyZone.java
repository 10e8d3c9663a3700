package io.spirula.rgw.rotation;

import io.spirula.common.admin.GatedFormat;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.env.Clock;
import io.spirula.rgw.keyring.KeyRing;
import io.spirula.rgw.keyring.KeySet;
import io.spirula.rgw.keyring.RingKey;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.ObjectStorage;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The part that one zone has in a rotation. Each call is short, and may be repeated. */
public interface KeyZone {
    /**
     * A change of a zone's ring.
     *
     * @param erased the ids of retired keys to remove
     */
    record Offer(KeySet keys, List<String> erased) {
        public static final Codec<Offer> CODEC = Codec.struct(
                1,
                1,
                (offer, out) -> out.put(KeySet.CODEC, offer.keys).list(offer.erased, (id, o) -> o.string(id)),
                in -> new Offer(in.get(KeySet.CODEC), in.list(Decoder::string)));

        public Offer(KeySet keys) {
            this(keys, List.of());
        }
    }

    /**
     * The state of a zone's ring.
     *
     * @param isFinalized false if the zone runs release 0.2 on a store that still has the format of release 0.1
     * @param wrappedBy the name of the zone's wrapping key; empty if it has none
     */
    record RingState(KeySet keys, boolean isFinalized, String wrappedBy) {

        public static final Codec<RingState> CODEC = Codec.struct(
                1,
                1,
                (state, out) -> out.put(KeySet.CODEC, state.keys)
                        .bool(state.isFinalized)
                        .string(state.wrappedBy),
                in -> new RingState(in.get(KeySet.CODEC), in.bool(), in.string()));

        /** Returns the level of {@link GatedFormat} that the zone is known to read. */
        int level() {
            return isFinalized ? GatedFormat.RELEASE_0_2.level() : GatedFormat.NO_LEVEL;
        }
    }

    String name();

    /** Merges keys into the zone's ring, and returns the result once it is durable. */
    CompletableFuture<RingState> exchange(Offer offer);

    /** Merges the zone's keys and those of a ring in this process, in both directions. */
    default CompletableFuture<RingState> exchangeWith(KeyRing ring) {
        return ring.store()
                .read()
                .thenCompose(own -> exchange(new Offer(own))
                        .thenCompose(state -> own.merge(state.keys).equals(own)
                                ? CompletableFuture.completedFuture(state)
                                : ring.store()
                                        .update(keys -> keys.merge(state.keys))
                                        .thenApply(x -> state)));
    }

    /** Continues a scan for a few seconds. */
    CompletableFuture<KeyUseScan.Progress> scan(KeyUseScan.Progress from);

    /** The zone of a gateway in this process. */
    record Local(String name, GatewayMetadata metadata, ObjectStorage storage, Clock clock) implements KeyZone {
        @Override
        public CompletableFuture<RingState> exchange(Offer offer) {
            KeyRing ring = metadata.keyRing();
            return ring.store()
                    .update(keys -> keys.merge(offer.keys)
                            .without(key -> key.state() == RingKey.State.RETIRED && offer.erased.contains(key.id())))
                    .thenApply(keys -> new RingState(keys, true, ring.store().wrappedBy()));
        }

        @Override
        public CompletableFuture<KeyUseScan.Progress> scan(KeyUseScan.Progress from) {
            return metadata.keyRing()
                    .store()
                    .reload()
                    .thenCompose(keys -> new KeyUseScan(metadata, storage, clock, keys, from).run());
        }
    }
}
