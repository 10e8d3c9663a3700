package io.spirula.simulator.nemesis;

import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimNetwork;
import io.spirula.simulator.SimOsd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** The faults that lose or delay messages. */
final class NetworkFaults {
    /** The time after which the other OSDs have detected a network partition and serve without the isolated OSD. */
    private static final Duration NOTICED = Duration.ofSeconds(14);

    private static final int BURSTS = 4;
    private static final int MOST_FORGOTTEN_SESSIONS = 3;

    private NetworkFaults() {}

    /**
     * Separates an OSD and some clients from the rest of the cluster, so that they get no new map. They continue with
     * each other as long as the OSD's lease allows, often so long that the other OSDs continue without it. At the end
     * both may crash, so that no client repeats the requests that only the OSD has processed.
     */
    static void split(Stage stage, RandomGenerator random) {
        SimOsd osd = stage.anyOsd(random);
        List<? extends Stage.Client> clients = random.nextBoolean()
                ? List.of(stage.anyClient(random))
                : stage.clients().stream().filter(c -> random.nextInt(3) > 0).toList();
        List<SimHost> here = new ArrayList<>(List.of(osd.host()));
        clients.forEach(c -> here.add(c.host()));
        List<SimHost> there = stage.daemonHosts();
        stage.clients().forEach(c -> there.add(c.host()));
        there.removeAll(here);
        boolean crashing = random.nextBoolean();
        boolean noticed = random.nextBoolean();
        Duration lasts = noticed ? NOTICED.plusMillis(random.nextInt(10_000)) : Stage.aWhile(random, 80);
        Duration away = Stage.aWhile(random, 40);
        stage.note(here + " are cut off from " + there + " for " + lasts + (crashing ? ", and crash then" : ""));
        SimNetwork network = stage.cluster().network();
        here.forEach(host -> network.isolate(host, there));
        if (noticed) {
            stage.letLast(lasts.plusSeconds(1));
            for (int i = 0; i < BURSTS; i++) {
                stage.later(Duration.ofMillis(random.nextLong(lasts.toMillis())), stage::hurry);
            }
        }
        stage.trouble(lasts, () -> {
            if (crashing) {
                clients.forEach(Stage.Client::crash);
                stage.crashFor(osd, away);
                clients.forEach(c -> stage.trouble(Duration.ofMillis(100), c::restart));
            }
            here.forEach(host -> network.rejoin(host, there));
        });
    }

    /**
     * Breaks a client's connections to all OSDs, with the requests and replies in flight, and keeps it from
     * reconnecting for a while in which the others continue: the requests that it then resends may have been executed
     * long ago.
     */
    static void loseLink(Stage stage, RandomGenerator random) {
        Stage.Client client = stage.anyClient(random);
        SimHost host = client.host();
        List<SimHost> osds = stage.osds().stream().map(osd -> osd.host()).toList();
        Duration lasts = Duration.ofMillis(random.nextInt(3_000));
        stage.note(host + " is disconnected from all OSDs for " + lasts);
        SimNetwork network = stage.cluster().network();
        network.isolate(host, osds);
        osds.forEach(osd -> network.breakLinks(host, osd));
        for (int i = 0; i < BURSTS; i++) {
            stage.later(Duration.ofMillis(random.nextLong(lasts.toMillis() + 1)), stage::hurry);
        }
        stage.trouble(lasts, () -> network.rejoin(host, osds));
    }

    /**
     * Ends an OSD's sessions with another OSD, although both keep running and the map does not change. Messages in
     * flight between them are lost, in both directions.
     */
    static void forgetSession(Stage stage, RandomGenerator random) {
        SimOsd osd = stage.anyOsd(random);
        SimOsd other = stage.anyOsd(random);
        for (int i = random.nextInt(1, MOST_FORGOTTEN_SESSIONS + 1); i > 0 && osd != other; i--) {
            stage.later(Stage.aWhile(random, 2), () -> {
                stage.note("osd." + osd.id() + " forgets its sessions with osd." + other.id());
                stage.hurry();
                stage.cluster().network().forgetSessions(osd.host(), other.host());
            });
        }
    }

    /** Delays messages, some much more than others, so that those of different connections overtake each other. */
    static void slowDown(Stage stage, RandomGenerator random) {
        Duration most = Duration.ofMillis(random.nextInt(10, random.nextInt(3) == 0 ? 2_000 : 200));
        stage.note("messages take up to " + most);
        stage.cluster().network().setDelays(Duration.ofNanos(50_000), most);
        stage.trouble(Stage.aWhile(random, 40), () -> stage.cluster().network().resetDelays());
    }
}
