/**
 * The messenger on real networks. A client with a keyring:
 *
 * <pre>{@code
 * NettyReactor reactor = NettyReactor.start("client");
 * CephxClientAuthenticator auth = new ClientAuth(AuthSettings.defaults(EntityType.CLIENT), EntityName.client("admin"),
 *         Keyring.load(path), CephxClientAuthenticator.CLIENT_SERVICES, random, reactor.clock());
 * Messenger messenger = new NettyMessenger(
 *         reactor, new EntityId(EntityType.CLIENT, -1), MessengerOptions.client(), auth, null, random,
 *         MessageRegistry.CLIENTS);
 * reactor.execute(() -> {
 *     messenger.setDispatcher(dispatcher);
 *     messenger.connect(EntityType.MON, addrs).send(message);
 * });
 * }</pre>
 *
 * A monitor:
 *
 * <pre>{@code
 * AuthSettings settings = AuthSettings.defaults(EntityType.MON);
 * KeyServer keys = new KeyServer(name -> authDatabase.find(name), random, reactor.clock());
 * AuthServer server = new MonAuthServer(settings, keys, globalIds, () -> false, random);
 * AuthClient client = new MonAuthClient(settings, EntityName.parse("mon.a"), keys, random);
 * Messenger messenger = new NettyMessenger(
 *         reactor, new EntityId(EntityType.MON, rank), MessengerOptions.mon(), client, server, random,
 *         DaemonMessages.REGISTRY);
 * // The leader commits keys.dueRotation() unless it is null. Every monitor calls keys.setRotating(committed).
 * // MAuth over a session: server.renew(connection.authenticated(), payload)
 * }</pre>
 *
 * An OSD. Its CephxClientAuthenticator logs in at the monitors and fetches the rotating keys, by which the OSD checks
 * its clients' tickets:
 *
 * <pre>{@code
 * AuthSettings settings = AuthSettings.defaults(EntityType.OSD);
 * CephxClientAuthenticator auth = new ClientAuth(settings, EntityName.parse("osd.0"), keyring,
 *         List.of(EntityType.MON, EntityType.OSD, EntityType.MGR), random, reactor.clock());
 * AuthServer server = new ServiceAuthServer(settings, auth.rotatingKeys(), random);
 * Messenger messenger = new NettyMessenger(
 *         reactor, new EntityId(EntityType.OSD, 0), MessengerOptions.osd(), auth, server, random,
 *         DaemonMessages.REGISTRY);
 * }</pre>
 *
 * A manager in the monitor's process authenticates its clients with {@code new
 * ServiceAuthServer(AuthSettings.defaults(EntityType.MGR), keyServer, random)} on a separate messenger. A dispatcher
 * that finishes a message later calls {@code connection.hold(replyBytes)} during the dispatch and {@code release} at
 * the end, which limits the memory for requests. A daemon starts its reactor with {@code NettyReactor.start(name,
 * failure -> ...)} and ends its process in the callback.
 */
package io.spirula.common.msgr.netty;
