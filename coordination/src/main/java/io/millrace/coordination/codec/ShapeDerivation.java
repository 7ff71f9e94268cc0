package io.millrace.coordination.codec;

import java.lang.invoke.MethodType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the {@link TypeShape} of a type by reflection, once for each codec. */
record ShapeDerivation(List<StoredAs<?, ?>> given) {
    private static final Map<Class<?>, TypeShape> SCALARS = Map.of(String.class, TypeShape.Scalar.TEXT, Integer.class,
            TypeShape.Scalar.INT, Long.class, TypeShape.Scalar.LONG, Boolean.class, TypeShape.Scalar.BOOLEAN,
            Double.class, TypeShape.Scalar.DOUBLE, byte[].class, TypeShape.Scalar.BYTES);
    private static final List<StoredAs<?, ?>> BUILT_IN = List.of(
            StoredAs.text(UUID.class, UUID::toString, UUID::fromString),
            new StoredAs<>(Duration.class, Long.class, Duration::toMillis, Duration::ofMillis),
            new StoredAs<>(Instant.class, Long.class, Instant::toEpochMilli, Instant::ofEpochMilli));
    private static final Stored DEFAULTS = Defaults.class.getAnnotation(Stored.class);

    @Stored
    private interface Defaults {}

    private interface Reflection {
        Object run() throws ReflectiveOperationException;
    }

    TypeShape shapeOf(Type type) {
        return switch (type) {
            case Class<?> plain -> conversionOf(plain).map(this::converted).orElseGet(() -> ofClass(plain));
            case ParameterizedType generic -> ofContainer((Class<?>) generic.getRawType(),
                    Stream.of(generic.getActualTypeArguments()).map(this::shapeOf).toList());
            default -> throw new IllegalArgumentException(type + " cannot be stored");
        };
    }

    private Optional<StoredAs<?, ?>> conversionOf(Class<?> type) {
        return Stream.concat(given.stream(), BUILT_IN.stream())
                .filter(conversion -> conversion.type() == type)
                .findFirst()
                .or(() -> Stream.of(type.getDeclaredFields())
                        .filter(field -> field.getName().equals("STORED_AS"))
                        .findFirst()
                        .map(ShapeDerivation::conversionIn));
    }

    private static StoredAs<?, ?> conversionIn(Field field) {
        field.setAccessible(true);
        return (StoredAs<?, ?>) call(() -> Objects.requireNonNull(field.get(null),
                () -> field + " must be declared before the codecs that use it"));
    }

    @SuppressWarnings("unchecked") // what is read has the shape of the stored type
    private <T, S> TypeShape converted(StoredAs<T, S> conversion) {
        return new TypeShape.Converted(shapeOf(conversion.storedType()),
                value -> conversion.toStored().apply(conversion.type().cast(value)),
                stored -> conversion.fromStored().apply((S) stored));
    }

    private TypeShape ofClass(Class<?> type) {
        TypeShape scalar = SCALARS.get(MethodType.methodType(type).wrap().returnType());
        if (scalar != null) {
            return scalar;
        } else if (type == OptionalLong.class) {
            return new TypeShape.Converted(new TypeShape.OptionalOf(TypeShape.Scalar.LONG),
                    value -> ((OptionalLong) value).stream().boxed().findFirst(),
                    stored -> ((Optional<?>) stored).stream().mapToLong(Long.class::cast).findFirst());
        } else if (type.isEnum()) {
            return new TypeShape.Converted(TypeShape.Scalar.TEXT, value -> ((Enum<?>) value).name(),
                    name -> constant(type, name));
        } else if (type.isRecord()) {
            return ofRecord(type);
        } else if (type.isSealed()) {
            return new TypeShape.OneOf(nameOf(type, "kind"), variantsOf(type).toList());
        }
        throw new IllegalArgumentException(type + " cannot be stored without a conversion");
    }

    private static Object constant(Class<?> type, Object name) {
        return Stream.of(type.getEnumConstants())
                .filter(constant -> ((Enum<?>) constant).name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("'" + name + "' is no " + type.getSimpleName()));
    }

    private Stream<TypeShape.Variant> variantsOf(Class<?> sealed) {
        return Stream.of(sealed.getPermittedSubclasses())
                .flatMap(type -> type.isSealed() ? variantsOf(type)
                        : Stream.of(new TypeShape.Variant(nameOf(type, lowerFirst(type.getSimpleName())),
                                marksOf(type).tag(), type, shapeOf(type))));
    }

    private static TypeShape ofContainer(Class<?> type, List<TypeShape> inner) {
        if (type == Optional.class) {
            return new TypeShape.OptionalOf(inner.getFirst());
        } else if (type == List.class) {
            return new TypeShape.ListOf(inner.getFirst());
        } else if (type == Set.class || type == SortedSet.class) {
            return new TypeShape.Converted(new TypeShape.ListOf(inner.getFirst()), set -> inOrder((Set<?>) set),
                    list -> type == Set.class
                            ? Collections.unmodifiableSequencedSet(new LinkedHashSet<>((List<?>) list))
                            : Collections.unmodifiableSortedSet(new TreeSet<>((List<?>) list)));
        } else if (type == Map.class || type == SortedMap.class) {
            return new TypeShape.Converted(new TypeShape.MapOf(inner.getFirst(), inner.getLast()),
                    map -> inOrder((Map<?, ?>) map),
                    map -> type == Map.class ? map : Collections.unmodifiableSortedMap(new TreeMap<>((Map<?, ?>) map)));
        }
        throw new IllegalArgumentException(type + " cannot be stored");
    }

    /** Equal values must give equal bytes, so a collection without an order of its own is sorted. */
    private static List<?> inOrder(Collection<?> items) {
        if (items instanceof SequencedCollection) {
            return List.copyOf(items);
        }
        return items.stream().allMatch(Comparable.class::isInstance) ? items.stream().sorted().toList()
                : items.stream().sorted(Comparator.comparing(Object::toString)).toList();
    }

    private static Map<?, ?> inOrder(Map<?, ?> map) {
        if (map instanceof SequencedMap) {
            return map;
        }
        Map<Object, Object> sorted = new LinkedHashMap<>();
        inOrder(map.keySet()).forEach(key -> sorted.put(key, map.get(key)));
        return sorted;
    }

    private TypeShape ofRecord(Class<?> type) {
        RecordComponent[] declared = type.getRecordComponents();
        Constructor<?> constructor = (Constructor<?>) call(() -> type
                .getDeclaredConstructor(Stream.of(declared).map(RecordComponent::getType).toArray(Class<?>[]::new)));
        constructor.setAccessible(true);
        return new TypeShape.RecordOf(IntStream.range(0, declared.length)
                .boxed()
                .sorted(Comparator.comparing(position -> marksOf(declared[position]).last()))
                .map(position -> component(declared[position], position))
                .toList(), arguments -> call(() -> constructor.newInstance(arguments)));
    }

    private TypeShape.Component component(RecordComponent declared, int position) {
        Stored marks = marksOf(declared);
        Method method = declared.getAccessor();
        method.setAccessible(true);
        Function<Object, Object> accessor = value -> call(() -> method.invoke(value));
        String name = declared.getName();
        return new TypeShape.Component(
                nameOf(declared, name.matches("is[A-Z].*") ? lowerFirst(name.substring(2)) : name),
                shapeOf(declared.getGenericType()), position, accessor, marks.inline(),
                Optional.of(marks.orElse()).filter(json -> !json.isEmpty()).map(PlainJson::readValue),
                marks.omitDefault());
    }

    private static Stored marksOf(AnnotatedElement element) {
        return Objects.requireNonNullElse(element.getAnnotation(Stored.class), DEFAULTS);
    }

    private static String nameOf(AnnotatedElement element, String usual) {
        return marksOf(element).value().isEmpty() ? usual : marksOf(element).value();
    }

    private static String lowerFirst(String name) {
        return Character.toLowerCase(name.charAt(0)) + name.substring(1);
    }

    /** Throws what the called code throws. */
    private static Object call(Reflection reflection) {
        try {
            return reflection.run();
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
