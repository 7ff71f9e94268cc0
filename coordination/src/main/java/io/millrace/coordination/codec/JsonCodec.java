package io.millrace.coordination.codec;

import io.millrace.coordination.failure.CorruptionException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Writes a record, or a sealed interface of records, as JSON that is derived from its components. Immutable. */
public final class JsonCodec<T> implements Codec<T> {
    private final Class<T> type;
    private final TypeShape shape;
    private final Optional<ValueFormat> format;

    private JsonCodec(Class<T> type, TypeShape shape, Optional<ValueFormat> format) {
        this.type = type;
        this.shape = shape;
        this.format = format;
    }

    /** For a znode or a message: the text has the name, the version and a checksum, as {@link ValueFormat} writes them. */
    public static <T> JsonCodec<T> of(String name, int version, Class<T> type, StoredAs<?, ?>... conversions) {
        return new JsonCodec<>(type, TypeShape.of(type, conversions), Optional.of(new ValueFormat(name, version)));
    }

    /** Only the JSON object, for a value inside a file that has its own version and checksum. */
    public static <T> JsonCodec<T> bare(Class<T> type, StoredAs<?, ?>... conversions) {
        return new JsonCodec<>(type, TypeShape.of(type, conversions), Optional.empty());
    }

    public String text(T value) {
        Fields fields = fields(value);
        return format.map(framed -> framed.encode(fields)).orElseGet(fields::toJson);
    }

    /**
     * @param where the znode's path, for the message
     * @throws CorruptionException the text is no such value, or is of a later version
     */
    public T parse(String text, String where) {
        Fields fields = format.map(framed -> framed.decode(text, where)).orElseGet(() -> Fields.ofJson(text));
        try {
            return from(fields);
        } catch (CorruptionException e) {
            throw new CorruptionException(
                    "unreadable " + (format.isPresent() ? "znode " : "") + where + ": " + e.getMessage(), e);
        }
    }

    /** For a value inside a format that is written by hand. */
    public Fields fields(T value) {
        Map<String, Object> object = new LinkedHashMap<>();
        ((Map<?, ?>) JsonTrees.write(shape, value)).forEach((name, each) -> object.put((String) name, each));
        return new Fields(object);
    }

    /** @throws CorruptionException the fields are not those of such a value */
    public T from(Fields fields) {
        try {
            return type.cast(JsonTrees.read(shape, fields.values(), type.getSimpleName()));
        } catch (IllegalArgumentException e) {
            throw new CorruptionException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Stores such a value inside another one as its whole text. */
    public StoredAs<T, String> asText() {
        return StoredAs.text(type, this::text, text -> parse(text, type.getSimpleName()));
    }

    @Override
    public byte[] encode(T value) {
        return text(value).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public T decode(byte[] bytes) {
        return parse(new String(bytes, StandardCharsets.UTF_8), type.getSimpleName());
    }
}
