package io.spirula.mon.auth;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orMissing;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.KeyType;
import io.spirula.common.auth.Keyring;
import io.spirula.common.auth.UnknownKeyType;
import io.spirula.common.auth.caps.CapsSyntaxException;
import io.spirula.common.auth.caps.CapsValidator;
import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.TextFile;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import io.spirula.mon.config.ConfigService;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The commands of {@code ceph auth}, which manage keys and capabilities. Replies follow Ceph's mon/AuthMonitor.cc. */
public record AuthCommands(AuthService auth, ConfigService config) {
    public void register(CommandCatalog commands) {
        commands.on("auth export", this::export);
        commands.on("auth get", this::get);
        commands.on("auth get-key", this::getKey);
        commands.on("auth ls", this::list);
        commands.on("auth import", this::importKeys);
        commands.on("auth add", this::add);
        commands.on("auth get-or-create-key", this::getOrCreateKey);
        commands.on("auth get-or-create", this::getOrCreate);
        commands.on("auth caps", this::caps);
        commands.on("auth rm", this::remove);
    }

    /**
     * Returns the entity that a command names.
     *
     * @param errorMessage the error message if the name is invalid
     */
    private static EntityName entity(CommandInvocation call, String errorMessage) {
        try {
            return EntityName.parse(call.string("entity"));
        } catch (IllegalArgumentException e) {
            throw new CommandException(Errno.EINVAL, errorMessage);
        }
    }

    private static EntityName entityToRead(CommandInvocation call) {
        return entity(call, "invalid entity_auth " + call.string("entity"));
    }

    static EntityName entityToChange(CommandInvocation call) {
        return entity(call, "bad entity name");
    }

    static KeyType typeNamed(String name) {
        KeyType type = KeyType.named(name);
        if (type == null) {
            throw new CommandException(
                    Errno.EINVAL, "invalid key type: " + CommandInvocation.shown(name) + " (use aes or aes256k)");
        }
        return type;
    }

    /** Returns the cephx key type in the argument {@code key_type}, or null if the command has none. */
    @Nullable
    KeyType askedType(CommandInvocation call) {
        if (!call.has("key_type")) {
            return null;
        }
        String name = call.string("key_type");
        return name.equals("preferred") ? auth.defaultType(entityToChange(call).type()) : typeNamed(name);
    }

    private CryptoKey newKey(CommandInvocation call, EntityName name) {
        KeyType asked = askedType(call);
        return auth.newKey(asked == null ? auth.defaultType(name.type()) : asked);
    }

    /**
     * Returns a warning if the command asks for a key type other than that of the existing key, or else an empty
     * string.
     */
    private String typeRemark(CommandInvocation call, CryptoKey existing) {
        KeyType asked = askedType(call);
        return asked == null || asked == existing.type()
                ? ""
                : "the key exists and has the type " + existing.type() + ": 'ceph auth rotate' changes its type";
    }

    private CommandHandlerResult list(CommandInvocation call) {
        SortedMap<EntityName, EntityAuth> all = auth.entities();
        if (!call.format().equals("plain")) {
            List<Object> entries = Json.list(all.entrySet(), e -> json(e.getKey(), e.getValue()));
            return Json.answer(call, Json.object().put("auth_dump", entries)).withText("");
        }
        StringBuilder out = new StringBuilder();
        all.forEach((name, a) -> {
            out.append(name).append("\n\tkey: ").append(a.key().toBase64()).append('\n');
            a.caps().forEach((service, caps) -> out.append("\tcaps: [" + service + "] " + caps + "\n"));
        });
        return CommandHandlerResult.output(out.toString()).withText("installed auth entries:\n");
    }

    private static Json json(EntityName name, EntityAuth a) {
        return Json.object()
                .put("entity", name.toString())
                .put("key", a.key().toBase64())
                .put("caps", CommandOutputFormats.object(a.caps()));
    }

    private static Bytes printed(CommandInvocation call, SortedMap<EntityName, EntityAuth> entities) {
        return call.format().equals("plain")
                ? Bytes.of(new Keyring(entities).print())
                : Json.render(Json.list(entities.entrySet(), e -> json(e.getKey(), e.getValue())), call.format());
    }

    static Bytes printed(CommandInvocation call, EntityName name, EntityAuth a) {
        return printed(call, new TreeMap<>(Map.of(name, a)));
    }

    private CommandHandlerResult export(CommandInvocation call) {
        if (call.string("entity").isEmpty()) {
            return CommandHandlerResult.output(printed(call, auth.entities())).withText("exported master keyring");
        }
        EntityName name = entityToRead(call);
        EntityAuth a = orMissing(auth.entities().get(name), "no key for " + shown(CryptoKey.EMPTY));
        return CommandHandlerResult.output(printed(call, name, a)).withText("export " + shown(a.key()));
    }

    private static String shown(CryptoKey key) {
        return "auth(key=" + key.toBase64() + ")";
    }

    private CommandHandlerResult get(CommandInvocation call) {
        EntityName name = entityToRead(call);
        EntityAuth a = orMissing(auth.entities().get(name), "failed to find " + name + " in keyring");
        return CommandHandlerResult.output(printed(call, name, a)).withText("exported keyring for " + name);
    }

    private CommandHandlerResult getKey(CommandInvocation call) {
        refuseIf(call.string("entity").isEmpty(), Errno.ENOENT, "don't have an entity without a name");
        EntityName name = entityToRead(call);
        return CommandHandlerResult.output(key(call, orMissing(auth.entities().get(name), "don't have " + name)));
    }

    private static Bytes key(CommandInvocation call, EntityAuth a) {
        return call.format().equals("plain")
                ? Bytes.of(a.key().toBase64())
                : Json.render(Json.object().put("key", a.key().toBase64()), call.format());
    }

    /**
     * Parses the keyring in a command's input, and returns it.
     *
     * @param errorMessage returns the command's error message for a malformed keyring
     * @param check validates the parsed keyring; it throws if a key that the command needs has an unknown type
     */
    private static Keyring inputKeyring(
            CommandInvocation call, Function<MalformedInput, String> errorMessage, UnaryOperator<Keyring> check) {
        try {
            return check.apply(Keyring.parse(call.inputText(TextFile.BYTES_MAX)));
        } catch (UnknownKeyType e) {
            throw new CommandException(Errno.EINVAL, String.valueOf(e.getMessage()));
        } catch (MalformedInput e) {
            throw new CommandException(Errno.EINVAL, errorMessage.apply(e));
        }
    }

    private CommandHandlerResult importKeys(CommandInvocation call) {
        invalidIf(call.input().isEmpty(), "auth import: no data supplied");
        Keyring keyring =
                inputKeyring(call, e -> "error decoding keyring " + e.getMessage(), Keyring::requireAllUsable);
        invalidIf(
                keyring.entries().values().stream().anyMatch(a -> a.caps().isEmpty()), "auth import: no caps supplied");
        keyring.entries().values().forEach(a -> auth.requireAllowed(a.key().type()));
        keyring.entries().forEach(auth::put);
        return CommandHandlerResult.committed("imported keyring");
    }

    /** Returns the capabilities in a command's arguments: alternately a service and its capabilities. */
    private static List<String> capsWords(CommandInvocation call) {
        List<String> words = call.strings("caps");
        invalidIf(words.size() % 2 != 0, "bad capabilities request; odd number of arguments");
        return words;
    }

    /**
     * Validates the caps arguments of an {@code auth} command, and returns the caps by service name.
     *
     * @param lastCounts whether the last caps win if a service is named twice; otherwise the first ones win
     * @param words pairs of a service name and its caps
     */
    private static SortedMap<String, String> checked(List<String> words, boolean lastCounts) {
        SortedMap<String, String> caps = new TreeMap<>();
        for (int i = 0; i < words.size(); i += 2) {
            String service = words.get(i);
            try {
                CapsValidator.check(service, words.get(i + 1));
            } catch (CapsSyntaxException e) {
                throw new CommandException(Errno.EINVAL, e.text());
            }
            if (lastCounts || !caps.containsKey(service)) {
                caps.put(service, words.get(i + 1));
            }
        }
        return caps;
    }

    private CommandHandlerResult add(CommandInvocation call) {
        List<String> words = capsWords(call);
        EntityName name = entityToChange(call);
        boolean hasKeyring = !call.input().isEmpty();
        Keyring keyring = hasKeyring
                ? inputKeyring(call, e -> "error decoding keyring", k -> k.requireUsable(name))
                : Keyring.EMPTY;
        SortedMap<String, String> caps = checked(words, true);
        EntityAuth given = keyring.find(name);
        invalidIf(hasKeyring && given == null, "key for " + name + " not found in provided keyring");
        if (given != null && !caps.isEmpty() && !given.caps().isEmpty()) {
            return CommandHandlerResult.refused(
                    Errno.EINVAL, "caps cannot be specified both in keyring and in command");
        }
        EntityAuth wanted = new EntityAuth(
                given == null ? newKey(call, name) : given.key(),
                given == null || !caps.isEmpty() ? caps : given.caps());
        EntityAuth known = auth.find(name);
        if (known != null) {
            return matching(name, known, wanted, hasKeyring).withText(typeRemark(call, known.key()));
        }
        KeyType type = wanted.key().type();
        KeyType asked = askedType(call);
        invalidIf(asked != null && asked != type, "the key in the keyring has the type " + type);
        auth.requireAllowed(type);
        auth.put(name, wanted);
        return CommandHandlerResult.committed("added key for " + name);
    }

    /**
     * Returns the result of a command that adds an entity which already exists. It succeeds if the existing entry
     * matches the requested one, and fails otherwise. Ceph: exists_and_matches_entity.
     */
    private static CommandHandlerResult matching(
            EntityName name, EntityAuth known, EntityAuth wanted, boolean withKey) {
        String exists = "entity " + name + " exists but ";
        refuseIf(
                withKey && !known.key().secret().equals(wanted.key().secret()),
                Errno.EEXIST,
                exists + "key does not match");
        invalidIf(known.caps().size() != wanted.caps().size(), exists + "caps do not match");
        for (Map.Entry<String, String> e : wanted.caps().entrySet()) {
            invalidIf(
                    !e.getValue().equals(known.caps().get(e.getKey())),
                    exists + "cap " + e.getKey() + " does not match");
        }
        return CommandHandlerResult.text("");
    }

    /**
     * The result of {@code auth get-or-create}: an existing or new auth entry.
     *
     * @param created whether the entry is new and will be committed
     * @param remark a warning for the sender about an existing entry, or an empty string
     */
    private record GetOrCreateResult(EntityAuth entity, boolean created, String remark) {
        CommandHandlerResult answer(Bytes output) {
            return created
                    ? CommandHandlerResult.committed("", output)
                    : CommandHandlerResult.output(output).withText(remark);
        }
    }

    private static String differs(CommandInvocation call, String service) {
        return "key for " + entityToChange(call) + " exists but cap " + service + " does not match";
    }

    /**
     * Returns whether the sender may run this {@code auth} command only through an {@code allow command} grant that
     * accepts any {@code client.*} entity. Returns false for a sender with full caps for {@code ceph auth}.
     */
    private static boolean isGrantedForAnyClient(CommandInvocation call) {
        Map<String, String> arguments = call.texts();
        arguments.put("entity", "client.");
        MonCaps caps = call.sender().caps();
        return !caps.managesKeys() && caps.allows("auth", call.prefix(), arguments, "rwx");
    }

    private GetOrCreateResult existingOrNew(
            CommandInvocation call, EntityName name, List<String> words, UnaryOperator<String> mismatch) {
        SortedMap<String, String> caps = checked(words, true);
        refuseIf(config.givesSecretsTo(name) && isGrantedForAnyClient(call), Errno.EACCES, "access denied");
        EntityAuth known = auth.find(name);
        if (known == null) {
            EntityAuth made = new EntityAuth(newKey(call, name), caps);
            auth.put(name, made);
            return new GetOrCreateResult(made, true, "");
        }
        caps.forEach((service, text) -> invalidIf(!text.equals(known.caps().get(service)), mismatch.apply(service)));
        // The key may have capabilities for further services. The sender gets it only if it could have created it.
        Map<String, String> actual = call.texts();
        known.caps().forEach((service, text) -> actual.put("caps_" + service, text));
        refuseIf(!call.sender().caps().allows("auth", call.prefix(), actual, "rwx"), Errno.EACCES, "access denied");
        return new GetOrCreateResult(known, false, typeRemark(call, known.key()));
    }

    private CommandHandlerResult getOrCreate(CommandInvocation call) {
        EntityName name = entityToChange(call); // Ceph checks the name before the capabilities.
        GetOrCreateResult found = existingOrNew(call, name, capsWords(call), service -> differs(call, service));
        // The plain format is a keyring with the key alone, without capabilities.
        boolean plain = call.format().equals("plain");
        EntityAuth shown = plain ? new EntityAuth(found.entity.key(), Map.of()) : found.entity;
        return found.answer(printed(call, name, shown));
    }

    /**
     * Sets the caps of the command's entity for some services, and returns its keyring. Creates the entity if it does
     * not exist. The caller has checked that the sender may change an existing entity.
     *
     * @param words pairs of a service name and its caps
     */
    public CommandHandlerResult grant(CommandInvocation call, List<String> words) {
        EntityName name = entityToChange(call);
        EntityAuth known = auth.find(name);
        if (known == null) {
            GetOrCreateResult made = existingOrNew(call, name, words, service -> differs(call, service));
            return made.answer(printed(call, name, made.entity));
        }
        refuseIf(config.givesSecretsTo(name) && isGrantedForAnyClient(call), Errno.EACCES, "access denied");
        SortedMap<String, String> caps = new TreeMap<>(known.caps());
        caps.putAll(checked(words, true));
        if (caps.equals(known.caps())) {
            return CommandHandlerResult.committed("no update for caps of " + name, printed(call, name, known));
        }
        EntityAuth changed = new EntityAuth(known.key(), caps);
        auth.put(name, changed);
        return CommandHandlerResult.committed("updated caps for " + name, printed(call, name, changed));
    }

    private CommandHandlerResult getOrCreateKey(CommandInvocation call) {
        GetOrCreateResult found =
                existingOrNew(call, entityToChange(call), capsWords(call), service -> differs(call, service));
        boolean plain = call.format().equals("plain");
        return found.answer(plain ? Bytes.of(found.entity.key().toBase64() + "\n") : key(call, found.entity));
    }

    private CommandHandlerResult caps(CommandInvocation call) {
        List<String> words = capsWords(call);
        EntityName name = entityToChange(call);
        EntityAuth known = orMissing(auth.find(name), "couldn't find entry " + name);
        auth.put(name, new EntityAuth(known.key(), checked(words, false)));
        return CommandHandlerResult.committed("updated caps for " + name);
    }

    private CommandHandlerResult remove(CommandInvocation call) {
        EntityName name = entityToChange(call);
        if (auth.find(name) == null) {
            return CommandHandlerResult.text("entity " + name + " does not exist");
        }
        auth.remove(name);
        return CommandHandlerResult.committed("updated");
    }
}
