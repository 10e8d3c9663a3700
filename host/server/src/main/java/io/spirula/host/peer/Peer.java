package io.spirula.host.peer;

import io.spirula.common.config.ConfigException;
import io.spirula.common.config.HostName;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An entry of {@code --peers}.
 *
 * @param name the server's DNS name
 * @param port the port of its probes
 */
public record Peer(String name, int port) {
    public static final int DEFAULT_PORT = 7490;

    private static final int MOST = 500;
    private static final Pattern ENTRY = Pattern.compile(
            "(?![0-9.]+(?::|$))([a-z0-9][a-z0-9_-]{0,62}(?:\\.[a-z0-9_.-]{0,190})?)(?::([1-9][0-9]{0,4}))?");

    /**
     * Parses entries that are separated by commas or white space.
     *
     * @param port the port of the entries that name none
     * @throws ConfigException if an entry is no DNS name, or two name the same host
     */
    static List<Peer> parseAll(String text, int port) {
        List<Peer> peers = Stream.of(text.toLowerCase(Locale.ROOT).split("[,\\s]+"))
                .filter(word -> !word.isEmpty())
                .map(word -> parse(word, port))
                .toList();
        if (peers.isEmpty() || peers.size() > MOST) {
            throw new ConfigException("--peers needs the DNS names of 1 to " + MOST + " servers");
        }
        Set<String> hosts = new HashSet<>();
        for (Peer peer : peers) {
            if (!hosts.add(peer.host()) || peer.host().equals("default")) {
                throw new ConfigException("--peers cannot have " + peer.name()
                        + ": the part before the first dot is the host's name, which must be unique and not 'default'");
            }
        }
        return peers;
    }

    private static Peer parse(String word, int port) {
        Matcher entry = ENTRY.matcher(word);
        int given = !entry.matches() ? -1 : entry.group(2) == null ? port : Integer.parseInt(entry.group(2));
        if (given < 0 || given > 65_535) {
            throw new ConfigException("--peers takes DNS names as NAME or NAME:PORT, and not '"
                    + word.substring(0, Math.min(80, word.length())) + "'");
        }
        return new Peer(entry.group(1), given);
    }

    /** Returns the server's name in the cluster. */
    public String host() {
        return HostName.brief(name);
    }
}
