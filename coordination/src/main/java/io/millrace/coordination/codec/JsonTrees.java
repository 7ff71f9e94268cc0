package io.millrace.coordination.codec;

import io.millrace.coordination.failure.CorruptionException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Between a value of some {@link TypeShape} and the maps, lists and scalars of {@link PlainJson}. Pure. */
final class JsonTrees {
    private JsonTrees() {}

    static Object write(TypeShape shape, Object value) {
        return switch (shape) {
            case TypeShape.Scalar.TEXT, TypeShape.Scalar.LONG, TypeShape.Scalar.BOOLEAN -> value;
            case TypeShape.Scalar.INT -> ((Integer) value).longValue();
            case TypeShape.Scalar.DOUBLE -> value.toString();
            case TypeShape.Scalar.BYTES -> Base64.getEncoder().encodeToString((byte[]) value);
            case TypeShape.ListOf list -> ((List<?>) value).stream().map(each -> write(list.element(), each)).toList();
            case TypeShape.OptionalOf optional ->
                ((Optional<?>) value).stream().map(present -> write(optional.present(), present)).toList();
            case TypeShape.Converted converted -> write(converted.stored(), converted.toStored().apply(value));
            case TypeShape.MapOf map -> writeMap(map, (Map<?, ?>) value);
            case TypeShape.RecordOf record -> {
                Map<String, Object> object = new LinkedHashMap<>();
                record.components().forEach(component -> put(object, component, component.accessor().apply(value)));
                yield object;
            }
            case TypeShape.OneOf oneOf -> {
                TypeShape.Variant variant = oneOf.variantOf(value);
                Map<String, Object> object = new LinkedHashMap<>(Map.of(oneOf.field(), variant.name()));
                putAll(object, write(variant.shape(), value));
                yield object;
            }
        };
    }

    private static Object writeMap(TypeShape.MapOf map, Map<?, ?> value) {
        if (!(storedAs(map.key()) instanceof TypeShape.Scalar)) {
            return value.entrySet()
                    .stream()
                    .map(entry -> List.of(write(map.key(), entry.getKey()), write(map.value(), entry.getValue())))
                    .toList();
        }
        Map<String, Object> object = new LinkedHashMap<>();
        value.forEach((key, each) -> object.put(write(map.key(), key).toString(), write(map.value(), each)));
        return object;
    }

    private static void put(Map<String, Object> object, TypeShape.Component component, Object value) {
        Object json = write(component.shape(), value);
        for (Object present : isOptional(component) ? (List<?>) json : List.of(json)) {
            if (component.isInline()) {
                putAll(object, present);
            } else if (!component.omitsDefault() || !component.orElse().equals(Optional.of(present))) {
                putAll(object, Map.of(component.name(), present));
            }
        }
    }

    private static void putAll(Map<String, Object> object, Object fields) {
        ((Map<?, ?>) fields).forEach((name, value) -> {
            if (object.put((String) name, value) != null) {
                throw new IllegalStateException("two components are stored as field '" + name + "'");
            }
        });
    }

    /**
     * @param name of the field, for messages
     * @throws CorruptionException      the JSON has another shape
     * @throws IllegalArgumentException a constructor or conversion refuses a value
     */
    static Object read(TypeShape shape, @Nullable Object json, String name) {
        return switch (shape) {
            case TypeShape.Scalar.TEXT -> as(String.class, json, name);
            case TypeShape.Scalar.LONG -> as(Long.class, json, name);
            case TypeShape.Scalar.BOOLEAN -> as(Boolean.class, json, name);
            case TypeShape.Scalar.INT -> Fields.toInt(name, as(Long.class, json, name));
            case TypeShape.Scalar.DOUBLE -> Double.valueOf(as(String.class, json, name));
            case TypeShape.Scalar.BYTES -> Base64.getDecoder().decode(as(String.class, json, name));
            case TypeShape.ListOf list -> readAll(list.element(), json, name);
            case TypeShape.OptionalOf optional -> readAll(optional.present(), json, name).stream().findFirst();
            case TypeShape.Converted converted -> converted.fromStored().apply(read(converted.stored(), json, name));
            case TypeShape.MapOf map -> readMap(map, json, name);
            case TypeShape.RecordOf record -> {
                Map<?, ?> object = as(Map.class, json, name);
                Object[] arguments = new Object[record.components().size()];
                record.components()
                        .forEach(each -> arguments[each.position()] = read(each.shape(), get(object, each),
                                each.name()));
                yield record.constructor().apply(arguments);
            }
            case TypeShape.OneOf oneOf -> {
                String variant = as(String.class, as(Map.class, json, name).get(oneOf.field()), oneOf.field());
                yield read(oneOf.find(TypeShape.Variant::name, variant).shape(), json, name);
            }
        };
    }

    private static List<Object> readAll(TypeShape element, @Nullable Object json, String name) {
        List<Object> all = new ArrayList<>();
        for (Object each : as(List.class, json, name)) {
            all.add(read(element, each, name));
        }
        return List.copyOf(all);
    }

    private static Object readMap(TypeShape.MapOf map, @Nullable Object json, String name) {
        LinkedHashMap<Object, Object> entries = new LinkedHashMap<>();
        if (storedAs(map.key()) instanceof TypeShape.Scalar keys) {
            boolean isNumber = keys == TypeShape.Scalar.INT || keys == TypeShape.Scalar.LONG;
            Map<?, ?> object = as(Map.class, json, name);
            object.forEach(
                    (key, value) -> entries.put(read(map.key(), isNumber ? Long.valueOf((String) key) : key, name),
                            read(map.value(), value, name)));
        } else {
            for (Object entry : as(List.class, json, name)) {
                if (!(entry instanceof List<?> pair) || pair.size() != 2) {
                    throw Fields.wrongType(name, entry);
                }
                entries.put(read(map.key(), pair.getFirst(), name), read(map.value(), pair.getLast(), name));
            }
        }
        return Collections.unmodifiableSequencedMap(entries);
    }

    /** The JSON of a component. An optional one is a list of at most one value, as everywhere else. */
    private static @Nullable Object get(Map<?, ?> object, TypeShape.Component component) {
        if (storedAs(component.shape()) instanceof TypeShape.OptionalOf optional) {
            String name = component.isInline() ? firstField(optional.present()) : component.name();
            Object value = object.get(name);
            return value == null ? List.of() : List.of(component.isInline() ? object : value);
        }
        Object value = component.isInline() ? object : object.get(component.name());
        return value != null ? value : component.orElse().orElse(null);
    }

    private static String firstField(TypeShape inline) {
        return storedAs(inline) instanceof TypeShape.OneOf oneOf ? oneOf.field()
                : ((TypeShape.RecordOf) storedAs(inline)).components().getFirst().name();
    }

    private static boolean isOptional(TypeShape.Component component) {
        return storedAs(component.shape()) instanceof TypeShape.OptionalOf;
    }

    private static TypeShape storedAs(TypeShape shape) {
        return shape instanceof TypeShape.Converted converted ? storedAs(converted.stored()) : shape;
    }

    private static <T> T as(Class<T> type, @Nullable Object json, String name) {
        if (!type.isInstance(json)) {
            throw Fields.wrongType(name, json);
        }
        return type.cast(json);
    }
}
