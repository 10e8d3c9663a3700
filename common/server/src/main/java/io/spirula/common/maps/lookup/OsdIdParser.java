package io.spirula.common.maps.lookup;

import static io.spirula.common.command.CommandPreconditions.whyNoInteger;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.UpActing;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Parses the OSDs that commands name: {@code 3}, {@code osd.3}, or {@code all}, {@code any} and {@code *} for all.
 * Source: common/util.cc, parse_osd_id_list.
 */
public final class OsdIdParser {
    private OsdIdParser() {}

    /**
     * Returns the OSD id in a command's argument {@code id}, truncated to 32 bits, or -1 if the argument is missing.
     */
    public static int of(CommandInvocation call) {
        return of(call, "id");
    }

    public static int of(CommandInvocation call, String argument) {
        return (int) call.integer(argument, -1);
    }

    /** Returns the id of the OSD with a name, or a negative number if the name is not an OSD's. */
    public static int of(EntityName name) {
        try {
            return name.type() == EntityType.OSD ? Integer.parseInt(name.id()) : -1;
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    public static EntityName name(int osd) {
        return new EntityName(EntityType.OSD, Integer.toString(osd));
    }

    public static boolean isAll(String text) {
        return text.equals("all") || text.equals("any") || text.equals("*");
    }

    /** Returns whether a text is the id of an OSD, with or without a prefix. */
    public static boolean isOne(String text) {
        return text.matches("(osd\\.)?\\d{1,9}");
    }

    public static int parse(String text) {
        String number = text.startsWith("osd.") ? text.substring(4) : text;
        if (number.startsWith("-") && number.matches("-\\d{1,9}")) {
            throw new CommandException(Errno.EINVAL, "expected numerical value, got: " + text + "invalid osd id-22");
        }
        try {
            return Integer.parseInt(number);
        } catch (NumberFormatException e) {
            throw new CommandException(Errno.EINVAL, whyNoInteger(number) + "invalid osd id-1");
        }
    }

    /**
     * Returns the named OSDs without duplicates, in the order of the texts. {@code all} stands for all existing OSDs.
     */
    public static List<Integer> all(List<String> texts, OsdMap map) {
        return all(texts, map, osd -> true);
    }

    /**
     * Returns the named OSDs without duplicates, in the order of the texts.
     *
     * @param ofAll selects the existing OSDs that {@code all} stands for
     */
    public static List<Integer> all(List<String> texts, OsdMap map, IntPredicate ofAll) {
        LinkedHashSet<Integer> ids = new LinkedHashSet<>();
        for (String text : texts) {
            if (isAll(text)) {
                ids.addAll(existing(map, ofAll));
                break;
            }
            ids.add(parse(text));
        }
        return List.copyOf(ids);
    }

    /**
     * Returns the given OSDs that exist in the map. For each other one, appends "osd.N does not exist." to
     * {@code text}.
     */
    public static List<Integer> existing(OsdMap map, Iterable<Integer> osds, StringBuilder text) {
        List<Integer> found = new ArrayList<>();
        for (int osd : osds) {
            if (map.exists(osd)) {
                found.add(osd);
            } else {
                text.append("osd.").append(osd).append(" does not exist. ");
            }
        }
        return found;
    }

    public static List<Integer> existing(OsdMap map) {
        return existing(map, osd -> true);
    }

    public static List<Integer> existing(OsdMap map, IntPredicate wanted) {
        List<Integer> ids = new ArrayList<>();
        for (int osd = 0; osd < map.maxOsd(); osd++) {
            if (map.exists(osd) && wanted.test(osd)) {
                ids.add(osd);
            }
        }
        return ids;
    }

    /** Formats an up or acting set as Ceph does: {@code [3,NONE,0]}. */
    public static String members(List<Integer> osds) {
        return osds.toString().replace(" ", "").replace(Integer.toString(UpActing.NONE), "NONE");
    }
}
