package io.spirula.common.auth;

import io.spirula.common.config.ConfParser;
import io.spirula.common.config.ConfigException;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.EntityName;
import java.util.Map;
import java.util.TreeMap;

/** Interprets the sections of a keyring file, which has the syntax of ceph.conf. Ceph: KeyRing::decode. */
final class KeyringParser {
    private final Map<EntityName, CryptoKey> keys = new TreeMap<>();
    private final Map<EntityName, Map<String, String>> caps = new TreeMap<>();
    private final TreeMap<EntityName, String> unusable = new TreeMap<>();

    private KeyringParser() {}

    /**
     * Parses the text of one keyring.
     *
     * @param source the prefix of the messages about keys of unknown types, such as the name of the file
     */
    static Keyring parse(String text, String source) {
        KeyringParser parser = new KeyringParser();
        try {
            new ConfParser(text, "line ", true).parse().forEach(line -> parser.add(line, source));
        } catch (ConfigException e) {
            throw new MalformedInput(String.valueOf(e.getMessage()), e);
        }
        TreeMap<EntityName, EntityAuth> entries = new TreeMap<>();
        parser.caps.forEach((name, caps) ->
                entries.put(name, new EntityAuth(parser.keys.getOrDefault(name, CryptoKey.EMPTY), caps)));
        entries.keySet().removeAll(parser.unusable.keySet());
        return new Keyring(entries, "", parser.unusable);
    }

    private void add(ConfParser.OptionOrSectionLine line, String source) {
        String where = "line " + line.number() + ": ";
        if (caps.isEmpty() && !line.key().isEmpty()) {
            throw new MalformedInput(where + "a value before the first [NAME]");
        }
        EntityName name;
        try {
            name = EntityName.parse(line.section().strip());
        } catch (IllegalArgumentException e) {
            throw new MalformedInput(where + "bad entity name in keyring: " + line.section(), e);
        }
        Map<String, String> byService = caps.computeIfAbsent(name, first -> new TreeMap<>());
        if (line.key().equals("key")) {
            try {
                keys.put(name, CryptoKey.parse(line.value()));
                unusable.remove(name);
            } catch (UnknownKeyType e) {
                unusable.put(name, source + where + "[" + name + "] has " + e.getMessage());
            } catch (IllegalArgumentException | MalformedInput e) { // The text may contain a part of a secret.
                throw new MalformedInput(where + "error setting modifier for [" + name + "] type=key", e);
            }
        } else if (line.key().startsWith("caps_")) {
            byService.put(line.key().substring(5).replaceAll("_+", " ").strip(), line.value());

        } else if (!line.key().isEmpty() && !line.key().equals("auid")) {
            throw new MalformedInput(where + "neither a key nor capabilities");
        }
    }
}
