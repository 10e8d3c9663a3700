package io.spirula.it.sim.check;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.Errno;
import io.spirula.it.sim.check.Operation.Effect;
import io.spirula.it.sim.check.Operation.Result;
import io.spirula.librados.ObjectOperation.Comparison;
import io.spirula.librados.WriteOperation;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A write, a call of an object class or a guard within a {@link ModelOp.Compound} request, as it is sent and as a
 * model. As in Ceph, a part sees whether earlier parts have created the object or changed its size, but it reads the
 * data, attributes and omap from before the request.
 */
public sealed interface RequestPart {
    /** The omap key of the number that the class {@code numops} changes. */
    Bytes COUNTER = Bytes.of("n");

    /** The attribute of the class {@code version}. The model keeps only the number, because the tag is random. */
    Bytes VERSION = Bytes.of("ceph.objclass.version");

    /**
     * Returns the part's effect.
     *
     * @param stored the object before the request
     * @param now the object after the earlier parts
     */
    Effect on(ObjectState stored, ObjectState now);

    void addTo(WriteOperation request);

    record Append(Bytes data) implements RequestPart {
        @Override
        public Effect on(ObjectState stored, ObjectState now) {
            return new ModelOp.Append(data).on(now);
        }

        @Override
        public void addTo(WriteOperation request) {
            request.append(data);
        }
    }

    /** Calls {@code numops.add}, which reads and writes the omap. */
    record Add(int amount) implements RequestPart {
        @Override
        public Effect on(ObjectState stored, ObjectState now) {
            Bytes sum = decimal(number(stored.omap(), COUNTER, 0) + amount);
            return new Effect(now.withOmap(all -> all.put(COUNTER, sum)), Result.DONE);
        }

        @Override
        public void addTo(WriteOperation request) {
            Bytes input = new Encoder().bytes(COUNTER).bytes(decimal(amount)).toBytes();
            request.exec("numops", "add", input);
        }
    }

    /** Calls {@code version.inc_conds}, which reads and writes an attribute. An object without a version has 1. */
    record IncrementBelow(int limit) implements RequestPart {
        @Override
        public Effect on(ObjectState stored, ObjectState now) {
            long version = number(stored.attributes(), VERSION, 1);
            return guarded(version < limit, now.withAttributes(all -> all.put(VERSION, decimal(version + 1))));
        }

        @Override
        public void addTo(WriteOperation request) {
            request.exec("version", "inc_conds", below(limit));
        }
    }

    /** Calls {@code version.check_conds}, which only reads. An object without a version has 0. */
    record IfVersionBelow(int limit) implements RequestPart {
        @Override
        public Effect on(ObjectState stored, ObjectState now) {
            return guarded(number(stored.attributes(), VERSION, 0) < limit, now);
        }

        @Override
        public void addTo(WriteOperation request) {
            request.exec("version", "check_conds", below(limit));
        }
    }

    /**
     * Calls {@code hello.turn_it_to_11}, which reads the data and writes it in capital letters. Removes the attribute
     * in which the method notes the client's address. The object must exist before the request: otherwise the result
     * depends on whether the OSD still stores it for its clones.
     */
    record Capitalize() implements RequestPart {
        private static final int MOST_READ_BYTES = 1100;

        @Override
        public Effect on(ObjectState stored, ObjectState now) {
            int asked = Math.min(MOST_READ_BYTES, now.data().size());
            Bytes read = stored.data().slice(0, Math.min(asked, stored.data().size()));
            return new Effect(now.withData(Bytes.of(read.utf8().toUpperCase(Locale.ROOT))), Result.DONE);
        }

        @Override
        public void addTo(WriteOperation request) {
            request.exec("hello", "turn_it_to_11", Bytes.EMPTY);
            request.removeXattr("amplified_by");
        }
    }

    /** Calls {@code sim.quote}, which appends a name, and then reads that attribute and appends its value. */
    record Quote(Bytes name) implements RequestPart {
        @Override
        public Effect on(ObjectState stored, ObjectState now) {
            Bytes value = stored.attributes().getOrDefault(name, Bytes.EMPTY);
            return new ModelOp.Append(Bytes.concat(List.of(name, value))).on(now);
        }

        @Override
        public void addTo(WriteOperation request) {
            request.exec("sim", "quote", name);
        }
    }

    record IfExists() implements RequestPart {
        @Override
        public Effect on(ObjectState stored, ObjectState now) {
            return new Effect(now, now.exists() ? Result.DONE : ModelOp.NOT_THERE);
        }

        @Override
        public void addTo(WriteOperation request) {
            request.assertExists();
        }
    }

    /** Requires an attribute to be less than a text, or to be not less. A missing attribute is empty. */
    record IfAttribute(Bytes name, boolean less, Bytes text) implements RequestPart {
        @Override
        public Effect on(ObjectState stored, ObjectState now) {
            boolean isLess = stored.attributes().getOrDefault(name, Bytes.EMPTY).compareTo(text) < 0;
            return guarded(isLess == less, now);
        }

        @Override
        public void addTo(WriteOperation request) {
            request.compareXattr(name.utf8(), less ? Comparison.GREATER : Comparison.LESS_OR_EQUAL, text);
        }
    }

    /** Requires the counter in the omap to have a value. A missing counter is empty. */
    record IfCounter(Bytes value) implements RequestPart {
        @Override
        public Effect on(ObjectState stored, ObjectState now) {
            return now.exists()
                    ? guarded(stored.omap().getOrDefault(COUNTER, Bytes.EMPTY).equals(value), now)
                    : new Effect(now, ModelOp.NOT_THERE);
        }

        @Override
        public void addTo(WriteOperation request) {
            request.compareOmap(Map.of(COUNTER, value));
        }
    }

    /** Returns the model's form of the attribute {@link #VERSION} that an OSD has stored. */
    static Bytes versionNumber(Bytes attribute) {
        return new Decoder(attribute).struct(1, (in, version) -> decimal(in.u64()));
    }

    private static Effect guarded(boolean holds, ObjectState next) {
        return new Effect(next, holds ? Result.DONE : Result.of(-Errno.ECANCELED));
    }

    private static long number(Map<Bytes, Bytes> pairs, Bytes key, long ifMissing) {
        Bytes value = pairs.get(key);
        return value == null ? ifMissing : Long.parseLong(value.utf8());
    }

    private static Bytes decimal(long number) {
        return Bytes.of(Long.toString(number));
    }

    /** Encodes an unused version and the one condition VER_COND_LT. Ceph: cls_version_inc_op. */
    private static Bytes below(int limit) {
        int lessThan = 4;
        Bytes version = new Encoder()
                .struct(1, 1, out -> out.u64(limit).bytes(Bytes.EMPTY))
                .toBytes();
        return new Encoder()
                .struct(
                        1,
                        1,
                        out -> out.raw(version)
                                .u32(1)
                                .struct(1, 1, one -> one.raw(version).u32(lessThan)))
                .toBytes();
    }
}
