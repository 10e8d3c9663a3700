package io.spirula.rgw.zone;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.json.Jackson;
import java.io.IOException;

/** Converts records to the JSON in which zones store and exchange them, and back. Bytes are written in base64. */
public final class ZoneJson {
    /** Holds the Jackson mapper, so that a gateway without a realm never loads Jackson. */
    private static final class MapperHolder {
        static final ObjectMapper MAPPER = Jackson.mapper()
                .copyWith(new JsonFactory())
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES) // A newer gateway may have written them.
                .setVisibility(PropertyAccessor.IS_GETTER, JsonAutoDetect.Visibility.NONE)
                .registerModule(new SimpleModule()
                        .addSerializer(Bytes.class, new JsonSerializer<>() {
                            @Override
                            public void serialize(Bytes value, JsonGenerator out, SerializerProvider provider)
                                    throws IOException {
                                out.writeBinary(value.toArray());
                            }
                        })
                        .addDeserializer(Bytes.class, new JsonDeserializer<>() {
                            @Override
                            public Bytes deserialize(JsonParser in, DeserializationContext context) throws IOException {
                                return Bytes.wrap(in.getBinaryValue());
                            }
                        }));
    }

    private ZoneJson() {}

    public static Bytes write(Object record) {
        try {
            return Bytes.wrap(MapperHolder.MAPPER.writeValueAsBytes(record));
        } catch (IOException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /**
     * Parses a JSON document.
     *
     * @throws MalformedInput if it is not a valid document of this type
     */
    public static <T> T read(Bytes document, Class<T> type) {
        try {
            return MapperHolder.MAPPER.readValue(document.toArray(), type);
        } catch (IOException e) {
            throw new MalformedInput("a document of the type " + type.getSimpleName() + " is damaged", e);
        }
    }

    public static <T> Codec<T> codec(Class<T> type) {
        return Codec.of((value, out) -> out.bytes(write(value)), in -> read(in.bytes(), type));
    }
}
