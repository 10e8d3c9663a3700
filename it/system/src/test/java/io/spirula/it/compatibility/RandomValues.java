package io.spirula.it.compatibility;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.pg.OsdRepOp;
import io.spirula.common.pg.CleanRegions;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.IntervalSet;
import io.spirula.mon.store.StoreTransaction;
import io.spirula.osd.store.EncodedAttributes;
import io.spirula.osd.store.OmapPairs;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Builds values of any type through their constructors. The fields get different values, so that a sample shows if two
 * of them change places. A constructor or a codec may refuse a value; the caller then tries again.
 *
 * @param bound the exclusive upper limit of numbers
 */
record RandomValues(Random random, int bound) {
    Object of(Type type) throws ReflectiveOperationException {
        if (type instanceof ParameterizedType generic) {
            return container((Class<?>) generic.getRawType(), generic.getActualTypeArguments());
        }
        Class<?> plain = (Class<?>) type;
        int number = random.nextInt(bound);
        return switch (plain.getSimpleName()) {
            case "boolean", "Boolean" -> random.nextBoolean();
            case "byte" -> (byte) number;
            case "int", "Integer" -> number;
            case "long", "Long" -> (long) number;
            case "float", "Float" -> number / 128f;
            case "double", "Double" -> number / 128d;
            case "String" -> word();
            case "Bytes" -> Bytes.of(word());
            case "Instant" -> Instant.ofEpochSecond(1_700_000_000L + number, number * 1_000_000L);
            case "Duration" -> Duration.ofSeconds(number);
            case "EntityAddr" -> EntityAddr.msgr2("192.0.2." + number, 6800 + number, random.nextInt(bound));
            case "OptionalLong" -> OptionalLong.of(number);
            case "CleanRegions" -> CleanRegions.CLEAN.withDirtyData(number, 1 + random.nextInt(bound));
            case "NetworkPingTimes" -> new OsdStat.NetworkPingTimes(three(), three(), three(), number);
            case "IntervalSet" -> IntervalSet.of(number, 1 + random.nextInt(bound));
            case "EncodedAttributes" -> EncodedAttributes.of(pairs());
            case "OmapPairs" -> OmapPairs.of(pairs());
            case "StoreTransaction" ->
                new StoreTransaction().put(word(), word(), number).erase(word(), word());
            default -> composite(plain);
        };
    }

    private List<Integer> three() {
        return random.ints(3, 0, bound).boxed().toList();
    }

    private String word() {
        return Integer.toString(random.nextInt(36 * 36), 36);
    }

    private SortedMap<Bytes, Bytes> pairs() {
        return new TreeMap<>(Map.of(Bytes.of(word()), Bytes.of(word())));
    }

    /** Returns a container with one element, whose encoding cannot depend on an order of iteration. */
    private Object container(Class<?> type, Type[] arguments) throws ReflectiveOperationException {
        Object element = of(arguments[0]);
        if (Map.class.isAssignableFrom(type)) {
            Map<Object, Object> map = Map.of(element, of(arguments[1]));
            return type.isInstance(map) ? map : new TreeMap<>(map);
        }
        if (Set.class.isAssignableFrom(type)) {
            return type.equals(Set.class) ? Set.of(element) : new TreeSet<>(Set.of(element));
        }
        return type.equals(Optional.class) ? Optional.of(element) : List.of(element);
    }

    private Object composite(Class<?> type) throws ReflectiveOperationException {
        if (type.isEnum()) {
            return pick(type.getEnumConstants());
        }
        if (type.isSealed()) {
            return of(pick(type.getPermittedSubclasses()));
        }
        if (type.isArray()) {
            Object array = Array.newInstance(type.componentType(), ObjectStats.Counter.values().length);
            for (int i = 0; i < Array.getLength(array); i++) {
                Array.set(array, i, of(type.componentType()));
            }
            return array;
        }
        Constructor<?> widest = Stream.of(type.getDeclaredConstructors())
                .max(Comparator.comparingInt(Constructor::getParameterCount))
                .orElseThrow(() -> new InstantiationException(type.getName()));
        List<Object> arguments = new ArrayList<>();
        for (var parameter : widest.getParameters()) {
            Type wanted = parameter.getParameterizedType();
            arguments.add(
                    switch (type.getSimpleName() + "." + parameter.getName()) {
                        case "PgLogEntry.rollback" -> PgLogEntry.NO_ROLLBACK;
                        case "OsdRepOp.pgStats" -> OsdRepOp.NO_STATS;
                        case "OsdRepOpReply.further" -> random.nextBoolean() ? List.of() : of(wanted);
                        case "ObjectId.max" -> false;
                        default -> of(wanted);
                    });
        }
        widest.setAccessible(true);
        return widest.newInstance(arguments.toArray());
    }

    private <T> T pick(T[] choices) {
        return choices[random.nextInt(choices.length)];
    }
}
