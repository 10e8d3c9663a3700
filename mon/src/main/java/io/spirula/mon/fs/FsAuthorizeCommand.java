package io.spirula.mon.fs;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import io.spirula.mon.auth.AuthCommands;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.config.ConfigService;
import io.spirula.mon.mdsmap.MdsmapService;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The command {@code fs authorize}, which creates a cephx key with access to directories of a file system, or extends
 * the caps of an existing key. Source: mon/AuthMonitor.cc.
 */
public record FsAuthorizeCommand(MdsmapService mdsmap, AuthService auth, ConfigService options) {

    public CommandHandlerResult handle(CommandInvocation call) {
        String name = call.string("filesystem");
        if (!FsCapsMerger.meansAll(name) && mdsmap.map().idOf(name) == FsMap.NONE) {
            return CommandHandlerResult.refused(
                    Errno.EINVAL, "filesystem " + CommandInvocation.shown(name) + " does not exist.");
        }
        List<FsCapsMerger.PathGrant> directories = directories(call.strings("caps"));
        Map<String, String> caps = new FsCapsMerger(Map.of()).with(name, directories);
        EntityAuth known = find(call.string("entity"));
        if (known != null) {
            refuseIf(!caps.equals(known.caps()) && !mayChange(call, known), Errno.EACCES, "access denied");
            caps = new FsCapsMerger(known.caps()).with(name, directories);
        }
        List<String> words = new ArrayList<>();
        caps.forEach((service, text) -> words.addAll(List.of(service, text)));
        return new AuthCommands(auth, options).grant(call, words);
    }

    private @Nullable EntityAuth find(String entity) {
        try {
            return auth.find(EntityName.parse(entity));
        } catch (IllegalArgumentException e) {
            throw new CommandException(Errno.EINVAL, "bad entity name");
        }
    }

    /**
     * Returns whether the sender of {@code fs authorize} may change an existing key. The reply reveals the key's
     * secret. A sender without full caps for {@code ceph auth} may therefore change only a key whose caps it could have
     * granted itself.
     */
    private static boolean mayChange(CommandInvocation call, EntityAuth known) {
        MonCaps sender = call.sender().caps();
        return sender.managesKeys()
                || new FsCapsMerger(known.caps())
                        .isOnlyFor(fileSystem -> sender.allows(
                                "auth",
                                call.prefix(),
                                Map.of("entity", call.string("entity"), "filesystem", fileSystem),
                                "rwx"));
    }

    private static List<FsCapsMerger.PathGrant> directories(List<String> words) {
        List<FsCapsMerger.PathGrant> directories = new ArrayList<>();
        int at = 0;
        while (at + 1 < words.size()) {
            String path = words.get(at++);
            String letters = checked(words.get(at++));
            boolean squash = at < words.size() && words.get(at).equals("root_squash");
            at += squash ? 1 : 0;
            directories.add(new FsCapsMerger.PathGrant(quoted(path), letters, squash));
        }
        if (at < words.size()) {
            throw new CommandException(
                    Errno.EINVAL,
                    "'" + CommandInvocation.shown(words.get(at))
                            + "' is neither root_squash nor a path with permissions");
        }
        invalidIf(directories.isEmpty(), "give a path and its permissions");
        return directories;
    }

    /**
     * Quotes a path, if necessary, for use in an MDS cap string. This keeps a crafted path from being parsed as an
     * additional grant.
     */
    private static String quoted(String path) {
        if (path.matches("[A-Za-z0-9_./-]+|\"[^\"]*\"|'[^']*'")) {
            return path;
        }
        invalidIf(path.isEmpty() || path.contains("\""), "capabilities cannot name this path");
        return "\"" + path + "\"";
    }

    private static String checked(String letters) {
        for (int i = 0; i < letters.length(); i++) {
            char letter = letters.charAt(i);
            invalidIf(
                    i > 0 && letters.charAt(i - 1) >= letter && !letters.startsWith("rw", i - 2),
                    "Permission flags (except 'rw') must be specified in alphabetical order.");
            invalidIf(letter == '*' && letters.length() > 1, "Permission '*' implies all, remove other caps.");
            invalidIf("*rwps".indexOf(letter) < 0, "Unknown permission flag '" + letter + "'.");
        }
        invalidIf(
                !letters.matches("\\*|r.*"),
                "Permission flags in MDS capability string must be '*' or 'all' or must start with 'r'");
        return letters;
    }
}
