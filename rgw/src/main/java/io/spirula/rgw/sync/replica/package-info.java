/**
 * One zone's replica of the objects that several zones share. Knows nothing of the network.
 *
 * <p>Each version is replicated on its own. Its state is a {@link io.spirula.rgw.sync.replica.ReplicatedVersionState},
 * and two states can always be joined, with a result that does not depend on the order of the joins. So a state may be
 * sent late, twice or through another zone, and no position in a log has to be kept. The sync log is the set of
 * {@link io.spirula.rgw.sync.replica.SyncLogEntry marks}, which are stored in the key's row together with the change.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.sync.replica;
