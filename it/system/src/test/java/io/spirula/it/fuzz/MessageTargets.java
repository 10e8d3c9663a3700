package io.spirula.it.fuzz;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.msgr.registry.DaemonMessages;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;

/** Fuzz targets for what daemons decode before they check the sender's capabilities. */
final class MessageTargets {
    private static final Path RECORDED = Path.of("../../common/server/src/test/resources/message/recorded.bin.gz");
    private static final List<MessageType<?>> TYPES = DaemonMessages.REGISTRY.all();

    private MessageTargets() {}

    /**
     * Returns a fuzz target for message decoding. Its input is the index of a type, a version, the middle and data
     * segments with lengths, and the front.
     */
    static FuzzTarget message() {
        Map<Integer, Payload> recorded = recorded();
        List<Bytes> seeds = new ArrayList<>();
        FuzzTarget target = new FuzzTarget(List.of(MalformedInput.class), seeds, input -> {
            Decoder in = new Decoder(input);
            int type = TYPES.get(in.u8() % TYPES.size()).code();
            int version = in.u8();
            Bytes middle = in.bytes();
            Bytes data = in.bytes();
            DaemonMessages.REGISTRY.decode(new Payload(type, version, 0, 0, 0, 0, in.rest(), middle, data));
            return true;
        });
        for (int i = 0; i < TYPES.size(); i++) {
            Payload sample = recorded.get(TYPES.get(i).code());
            Bytes zeros =
                    new Encoder().u8(i).u8(TYPES.get(i).version()).zeros(400).toBytes();
            if (sample != null) {
                seeds.add(new Encoder()
                        .u8(i)
                        .u8(sample.version())
                        .bytes(sample.middle())
                        .bytes(sample.data())
                        .raw(sample.front())
                        .toBytes());
            } else if (target.accepts(zeros)) {
                seeds.add(zeros);
            }
        }
        return target;
    }

    /** Returns the last message of each type in the traffic that the tests of the codecs use. */
    private static Map<Integer, Payload> recorded() {
        Map<Integer, Payload> byType = new TreeMap<>();
        try (InputStream file = new GZIPInputStream(Files.newInputStream(RECORDED))) {
            Decoder in = new Decoder(Bytes.wrap(file.readAllBytes()));
            while (in.hasRemaining()) {
                Decoder head = new Decoder(in.raw(30));
                Payload payload = new Payload(
                        head.u16(),
                        head.u16(),
                        head.u16(),
                        head.u16(),
                        head.u64(),
                        head.u16(),
                        in.raw(head.i32()),
                        in.raw(head.i32()),
                        in.raw(head.i32()));
                byType.put(payload.type(), payload);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return byType;
    }

    static FuzzTarget command() {
        CommandSpec spec = CommandSpec.parse(
                "set name=pool,type=CephString,goodchars=[a-z] name=size,type=CephInt,range=0|10"
                        + " name=ratio,type=CephFloat,range=0.0|1.0 name=sure,type=CephBool name=pgid,type=CephPgid"
                        + " name=mode,type=CephChoices,strings=on|off name=caps,type=CephString,n=N",
                "",
                "osd",
                "rw",
                0);
        String seed = """
                {"prefix": "set", "pool": "a", "size": 3, "ratio": 5.0e-1, "sure": true, "pgid": "1.f", "mode": "on",
                 "caps": ["mon", "allow r"], "format": "json"}""";
        return FuzzTarget.ofText(List.of(CommandException.class), List.of(seed), text -> {
            CommandInvocation call = CommandInvocation.parse(
                            List.of(text), Bytes.EMPTY, CommandInvocation.Caller.NOBODY)
                    .limitedTo(spec);
            return !call.hasUnprintableArgument() && call.mismatch(spec) == null;
        });
    }
}
