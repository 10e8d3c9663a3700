package io.spirula.mon.config;

import io.spirula.common.admission.ConfigAccessPolicy;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.config.Config;
import io.spirula.common.config.OptionSupportCheck;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.mon.ConfigMessage;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.crush.AbstractCrushMap;
import io.spirula.mon.service.PaxosService;
import io.spirula.mon.session.MonSession;
import io.spirula.mon.session.MonSessionMap;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The central configuration: options for sections and masks. Stores them and their history in {@link ConfigKeyService},
 * and sends each daemon and client the options that apply to it. It also applies the options to this monitor and to the
 * manager in the same process. Ceph: ConfigMonitor.
 */
public final class ConfigService extends PaxosService {
    private static final String KEYS = "config/";
    private static final String HISTORY = "config-history/";

    /** The number of versions of the central configuration that are kept for {@code ceph config log}. */
    private static final long HISTORY_KEPT = 10_000;

    /** One entry of the central configuration: an option, its value, and the section and mask to which it applies. */
    record OptionEntry(ConfigSectionAndMask target, String option, String value) {
        OptionEntry shownTo(CommandInvocation call) {
            return new OptionEntry(target, option, ConfigAccessPolicy.shown(option, call, value));
        }
    }

    /** A change of one option. A value is null if the option was not set before or is not set any more. */
    record OptionChange(
            String key, @Nullable String before, @Nullable String after) {
        OptionChange shownTo(CommandInvocation call) {
            OptionEntry entry = entry(key, "");
            String option = entry == null ? key : entry.option;
            return new OptionChange(
                    key,
                    before == null ? null : ConfigAccessPolicy.shown(option, call, before),
                    after == null ? null : ConfigAccessPolicy.shown(option, call, after));
        }
    }

    /** One version of the configuration: its time, an optional description, and the changes. */
    record Revision(long version, Instant stamp, String description, List<OptionChange> changes) {
        Revision shownTo(CommandInvocation call) {
            return new Revision(
                    version,
                    stamp,
                    description,
                    changes.stream().map(c -> c.shownTo(call)).toList());
        }
    }

    private final ConfigKeyService keys;
    private final MonSessionMap sessions;
    private final Clock clock;
    private final Supplier<OsdMap> osdMap;
    private final List<Config> own;
    private NavigableMap<String, OptionEntry> entries = Collections.emptyNavigableMap();

    /**
     * The uncommitted changes to the central configuration, by key. An empty value means that the option is removed.
     */
    private final NavigableMap<String, Optional<String>> pending = new TreeMap<>();

    private String pendingDescription = "";
    private Bytes crushBytes = Bytes.EMPTY;
    private boolean isMapModeChosen;

    /**
     * Creates the service for the central configuration.
     *
     * @param own the configurations of the monitor and the manager in this process, which the service keeps up to date
     */
    public ConfigService(
            KeyValueStore store,
            ConfigKeyService keys,
            MonSessionMap sessions,
            Clock clock,
            Supplier<OsdMap> osdMap,
            List<Config> own) {
        super("config", store);
        this.keys = keys;
        this.sessions = sessions;
        this.clock = clock;
        this.osdMap = osdMap;
        this.own = List.copyOf(own);
    }

    /**
     * Returns all entries of the central configuration by key. A key consists of the section, any mask and the option
     * name, as in {@code osd/host:a/debug_osd}.
     */
    NavigableMap<String, OptionEntry> entries() {
        return entries;
    }

    /**
     * Returns all committed entries of the central configuration as section, option and value. Masks such as
     * {@code host:a} are left out.
     */
    public List<MonitorStateSnapshot.CentralConfigValue> options() {
        return entries.values().stream()
                .map(e -> new MonitorStateSnapshot.CentralConfigValue(e.target.section(), e.option, e.value))
                .toList();
    }

    /**
     * Applies the stored central configuration to this monitor and its manager at startup, before their components are
     * created. Entries with a mask are applied later, because the maps are not loaded yet. A bad stored option must not
     * prevent the start, because only a running monitor can remove it.
     */
    public void preload() {
        for (Config config : own) {
            Map<String, String> values = new TreeMap<>();
            for (String section : sections(config.name())) {
                keys.scan(KEYS + section + "/", (key, value) -> {
                    OptionEntry entry = entry(key.substring(KEYS.length()), value.utf8());
                    if (entry != null && !entry.target.isMasked()) {
                        values.put(entry.option, entry.value);
                    }
                });
            }
            config.setMonitors(values);
            OptionSupportCheck.logIneffective(config.centralValues());
        }
    }

    public static String key(ConfigSectionAndMask target, String option) {
        return target + "/" + option;
    }

    @Override
    protected void updateFromPaxos(long version) {
        TreeMap<String, OptionEntry> all = new TreeMap<>();
        keys.scan(KEYS, (stored, value) -> {
            String key = stored.substring(KEYS.length());
            OptionEntry entry = entry(key, value.utf8());
            if (entry != null) {
                all.put(key, entry);
            }
        });
        entries = Collections.unmodifiableNavigableMap(all);
        for (Config config : own) {
            config.setMonitors(of(config.name(), ""));
        }
    }

    /**
     * Parses a stored key of the form {@code TARGET/OPTION} into a configuration entry with the given value. Returns
     * null if the target is invalid. The option name of a manager module, such as {@code mgr/balancer/mode}, may itself
     * contain slashes.
     */
    private static @Nullable OptionEntry entry(String key, String value) {
        int module = key.indexOf("/mgr/");
        int slash = module >= 0 ? module : key.lastIndexOf('/');
        ConfigSectionAndMask target = ConfigSectionAndMask.parse(slash < 0 ? "global" : key.substring(0, slash));
        return target == null ? null : new OptionEntry(target, key.substring(slash + 1), value);
    }

    @Override
    protected void createPending() {
        pending.clear();
        pendingDescription = "";
    }

    /**
     * Encrypts {@code rbd map} in a cluster that release 0.1 or 0.2 created. These stored an unencrypted mode without a
     * record in the history, which an operator's value has.
     */
    @Override
    public void tick() {
        String key = "client/" + ClientOptions.MAP_OPTIONS;
        OptionEntry entry = entries.get(key);
        if (isMapModeChosen || entry == null || !entry.value.equals("ms_mode=prefer-crc") || pending.containsKey(key)) {
            return;
        }
        keys.scan(HISTORY, (stored, value) -> isMapModeChosen |= stored.endsWith("/+" + key));
        if (!isMapModeChosen) {
            put(key, ClientOptions.SECURE_MAP);
        }
    }

    public void put(String key, String value) {
        change(key, Optional.of(value));
    }

    /** Changes an option to {@code after} in every section or mask in which its value is {@code before}. */
    public void replaceValue(String option, String before, String after) {
        Map<String, Optional<String>> latest = new TreeMap<>(pending);
        entries.forEach((key, entry) -> latest.putIfAbsent(key, Optional.of(entry.value)));
        latest.forEach((key, value) -> {
            if (key.endsWith("/" + option) && value.equals(Optional.of(before))) {
                put(key, after);
            }
        });
    }

    void remove(String key) {
        change(key, Optional.empty());
    }

    /**
     * Sets an option in the central configuration, or removes it if {@code value} is empty. Creates no new version if
     * the value stays the same.
     */
    private void change(String key, Optional<String> value) {
        Optional<String> now =
                pending.getOrDefault(key, Optional.ofNullable(entries.get(key)).map(OptionEntry::value));
        if (!now.equals(value)) {
            propose();
            pending.put(key, value);
        }
    }

    void describe(String description) {
        pendingDescription = description;
    }

    @Override
    protected void encodePending(StoreTransaction transaction, long version) {
        if (pending.isEmpty()) {
            return;
        }
        String history = HISTORY + version + "/";
        keys.put(
                history,
                new Encoder().time(clock.now()).string(pendingDescription).toBytes());
        pending.forEach((key, value) -> {
            OptionEntry before = entries.get(key);
            Optional<String> old = Optional.ofNullable(before).map(OptionEntry::value);
            if (old.equals(value)) {
                return;
            }
            old.ifPresent(v -> keys.put(history + "-" + key, Bytes.of(v)));
            if (value.isEmpty()) {
                keys.remove(KEYS + key);
            } else {
                keys.put(KEYS + key, Bytes.of(value.get()));
                keys.put(history + "+" + key, Bytes.of(value.get()));
            }
        });
        keys.scan(HISTORY + (version - HISTORY_KEPT) + "/", (key, value) -> keys.remove(key));
    }

    /** Returns the changes of a version, or null if the history does not contain it. */
    @Nullable
    Revision revision(long version) {
        String history = HISTORY + version + "/";
        Bytes stored = keys.value(history);
        if (stored == null) {
            // The first version has no changes and no time.
            return version == 1 ? new Revision(1, Instant.EPOCH, "", List.of()) : null;
        }
        TreeMap<String, OptionChange> changes = new TreeMap<>();
        keys.scan(history, (key, value) -> {
            String name = key.substring(history.length());
            if (name.isEmpty()) {
                return;
            }
            String option = name.substring(1);
            OptionChange other = changes.getOrDefault(option, new OptionChange(option, null, null));
            changes.put(
                    option,
                    name.charAt(0) == '-'
                            ? new OptionChange(option, value.utf8(), other.after)
                            : new OptionChange(option, other.before, value.utf8()));
        });
        Decoder in = new Decoder(stored);
        return new Revision(version, in.time(), in.string(), new ArrayList<>(changes.values()));
    }

    /** Returns the values of the options that apply to an entity on a host. */
    public Map<String, String> of(EntityName name, String host) {
        Map<String, String> values = new TreeMap<>();
        effective(name, host).forEach((option, entry) -> values.put(option, entry.value()));
        return values;
    }

    /**
     * Returns the entries that apply to an entity, by option. A more specific mask has priority over a more specific
     * section. With equal masks, the more specific section has priority, and within a section the last entry. Ceph:
     * ConfigMap::generate_entity_map.
     */
    NavigableMap<String, OptionEntry> effective(EntityName name, String host) {
        NavigableMap<String, OptionEntry> chosen = new TreeMap<>();
        DaemonCrushLocation place = null;
        for (String section : storedSections(name)) {
            for (OptionEntry entry : entries.values()) {
                if (!entry.target.section().equals(section)) {
                    continue;
                }
                OptionEntry rival = chosen.get(entry.option);
                if (entry.target.isMasked() || rival != null && rival.target.isMasked()) {
                    place = place == null ? crushLocationOf(name, host) : place;
                    boolean broader =
                            rival != null && rival.target.breadth(place.crush) < entry.target.breadth(place.crush);
                    if (broader || !entry.target.covers(place.location, place.deviceClass)) {
                        continue;
                    }
                }
                chosen.put(entry.option, entry);
            }
        }
        return chosen;
    }

    /**
     * Returns whether a client with this name would receive secret options from the central configuration that not all
     * clients receive. Always true for names under {@code client.rgw}, because secrets may be set for them later.
     */
    public boolean givesSecretsTo(EntityName name) {
        String dotted = name + ".";
        return ClientOptions.isGateway(name)
                || entries.values().stream()
                        .filter(entry -> ConfigAccessPolicy.isSecret(entry.option))
                        .map(entry -> entry.target.section())
                        .anyMatch(section -> section.startsWith("client.") && dotted.startsWith(section + "."));
    }

    /**
     * Returns the config sections that have entries and apply to an entity, the most general first. Scans the stored
     * entries instead of trying every dotted prefix of the name, because a client can choose a very long name.
     */
    private List<String> storedSections(EntityName name) {
        String dotted = name + ".";
        return entries.values().stream()
                .map(entry -> entry.target.section())
                .distinct()
                .filter(section -> section.equals("global") || dotted.startsWith(section + "."))
                .sorted(Comparator.comparingInt(section -> section.equals("global") ? 0 : section.length()))
                .toList();
    }

    private static List<String> sections(EntityName name) {
        List<String> sections = new ArrayList<>(List.of("global"));
        StringBuilder section = new StringBuilder();
        for (String part : name.toString().split("\\.", -1)) {
            sections.add(
                    section.append(section.isEmpty() ? "" : ".").append(part).toString());
        }
        return sections;
    }

    private record DaemonCrushLocation(AbstractCrushMap crush, Map<String, String> location, String deviceClass) {}

    private DaemonCrushLocation crushLocationOf(EntityName name, String host) {
        AbstractCrushMap crush = crush();
        Map<String, String> location = new LinkedHashMap<>();
        Integer bucket = host.isEmpty() ? null : crush.itemId(host);
        if (bucket != null) {
            crush.fullLocation(bucket).forEach(l -> location.put(l.type(), l.name()));
        }
        if (!host.isEmpty()) {
            location.put("host", host);
        }
        String deviceClass = "";
        if (name.type() == EntityType.OSD && name.id().matches("\\d{1,9}")) {
            int osd = Integer.parseInt(name.id());
            if (crush.isPlaced(osd)) {
                crush.fullLocation(osd).forEach(l -> location.put(l.type(), l.name()));
            }
            String known = crush.itemClass(osd);
            deviceClass = known == null ? "" : known;
        }
        return new DaemonCrushLocation(crush, location, deviceClass);
    }

    private AbstractCrushMap crush() {
        crushBytes = osdMap.get().crush();
        return osdMap.get().crushMap();
    }

    @Override
    protected void afterCommit() {
        sendToSubscribers();
    }

    /** Sends the configuration to the subscribers for which it has changed. */
    private void sendToSubscribers() {
        sessions.subscribers("config", session -> {
            Map<String, String> now = sentTo(session);
            if (!now.equals(session.config())) {
                send(session, now);
            }
        });
    }

    /** Called when the CRUSH map may have changed. Options with masks may then apply to other daemons. */
    public void crushMapChanged() {
        if (!osdMap.get().crush().equals(crushBytes)
                && entries.values().stream().anyMatch(e -> e.target.isMasked())) {
            sendToSubscribers();
        }
    }

    /** Sends a client or daemon the options that apply to it. */
    public void send(MonSession session) {
        send(session, sentTo(session));
    }

    private Map<String, String> sentTo(MonSession session) {
        return ClientOptions.sentTo(session, effective(session.name(), session.hostname()));
    }

    private void send(MonSession session, Map<String, String> values) {
        session.config(values);
        session.send(new ConfigMessage(values));
        session.sent("config", version());
    }
}
