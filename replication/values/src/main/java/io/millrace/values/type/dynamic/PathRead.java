package io.millrace.values.type.dynamic;

import io.millrace.values.column.Column;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.string.StringType;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Takes one path out of JSON values, whether they are whole or split. Immutable; any thread. */
public final class PathRead implements Conversion {
    private interface Read {
        Column from(PathSource source, boolean mayBeCoded);
    }

    /** Makes the result of the values that a split path has. */
    private interface Assembly {
        Column of(List<PathValues> byType, int rowCount);
    }

    private final Read read;
    /** Set if the result is the Dynamic value at this path. */
    private final @Nullable String dynamicPath;

    private PathRead(Read read, @Nullable String dynamicPath) {
        this.read = read;
        this.dynamicPath = dynamicPath;
    }

    /** A column of the path's type. */
    public static PathRead typed(TypedPath path) {
        return new PathRead(at(path.utf8, _ -> true,
                (byType, rowCount) -> PathValues.spread(path.type(), byType, rowCount), objects -> objects.typed(path)),
                null);
    }

    /** A Dynamic column. The path must not be a typed one. */
    public static PathRead dynamic(String path) {
        return new PathRead(dynamicAt(path, _ -> true, PathRead::packed, column -> column), path);
    }

    /** The values of a dynamic path that have one type, in {@code result}: that type or its Nullable. Other rows get the default. */
    public static PathRead ofType(String path, DataType type, DataType result, CastContext casts) {
        Conversion widen = casts.between(type, result);
        return new PathRead(dynamicAt(path, type::equals,
                (byType, rowCount) -> PathValues.spread(result,
                        byType.stream().map(some -> some.with(widen.apply(some.values()))).toList(), rowCount),
                DynamicCasts.chosen(type::equals, result, casts)), null);
    }

    /** A column of {@link JsonType#below}. */
    public static PathRead below(String path) {
        byte[] prefix = (path + ".").getBytes(StandardCharsets.UTF_8);
        return new PathRead((source, _) -> new PathColumns(source.objectsWith(prefix)).below(path), null);
    }

    /** The same values as {@link UnpackedDynamic}; empty unless this was made by {@link #dynamic}. */
    public Optional<PathRead> unpacked() {
        return Optional.ofNullable(dynamicPath)
                .map(path -> new PathRead(dynamicAt(path, _ -> true, UnpackedDynamic::of, UnpackedDynamic::of), null));
    }

    /** The same, and then a part of the result. */
    public PathRead then(Conversion next) {
        return new PathRead((source, _) -> next.apply(from(source)), null);
    }

    public Column from(PathSource source) {
        return read.from(source, false);
    }

    /** As {@link #from}; but if the path has only strings, and the source has them coded, the result is a dictionary too. */
    public Column codedFrom(PathSource source) {
        return read.from(source, true);
    }

    @Override
    public Column apply(Column objects) {
        return from(PathSource.of(objects));
    }

    private static Read dynamicAt(String path, Predicate<DataType> isWanted, Assembly ofSplit, Conversion ofDynamic) {
        byte[] name = path.getBytes(StandardCharsets.UTF_8);
        return at(name, isWanted, ofSplit, objects -> ofDynamic.apply(objects.dynamic(name)));
    }

    private static Read at(byte[] path, Predicate<DataType> isWanted, Assembly ofSplit,
            Function<PathColumns, Column> ofObjects) {
        return (source, mayBeCoded) -> {
            List<PathValues> all = source.valuesOf(path);
            if (all == null) {
                StringColumn rest = (StringColumn) source.rest();
                boolean isEmpty = rest.rowCount() == 0 || rest.startAt(0) == rest.endAt(rest.rowCount() - 1);
                return isEmpty ? ofSplit.of(List.of(), rest.rowCount()) : ofObjects.apply(new PathColumns(rest));
            }
            List<PathValues> wanted = all.stream().filter(some -> isWanted.test(some.type())).toList();
            if (mayBeCoded && wanted.size() == 1 && isCoded(wanted.getFirst())) {
                return overEntries(wanted.getFirst(), ofSplit, source.rowCount());
            }
            return ofSplit.of(
                    wanted.stream()
                            .map(some -> isCoded(some) ? some.with(ColumnShapes.flat(some.values())) : some)
                            .toList(),
                    source.rowCount());
        };
    }

    private static boolean isCoded(PathValues some) {
        return some.type() == StringType.STRING && some.values() instanceof DictionaryColumn;
    }

    /** Assembles the entries of the dictionary in place of the rows. Entry 0 of the result is for the rows without a value. */
    private static Column overEntries(PathValues strings, Assembly ofSplit, int rowCount) {
        DictionaryColumn coded = (DictionaryColumn) strings.values();
        int[] places = new int[coded.dictionary().rowCount()];
        Arrays.setAll(places, entry -> entry + 1);
        Column entries = ofSplit.of(List.of(new PathValues(strings.code(), strings.type(), places, coded.dictionary())),
                places.length + 1);
        int[] codes = new int[rowCount];
        int[] rows = strings.rows();
        for (int i = 0; i < rows.length; i++) {
            codes[rows[i]] = coded.codeAt(i) + 1;
        }
        return new DictionaryColumn(ColumnShapes.withoutNulls(entries), entries instanceof NullableColumn, codes, 0,
                rowCount);
    }

    private static Column packed(List<PathValues> byType, int rowCount) {
        List<ValueWriter> writers = byType.stream()
                .map(some -> Packing.carrier(some.type()).newWriter(Packing.SETTINGS))
                .toList();
        int[] sources = PathValues.sources(byType, rowCount);
        int[] used = new int[byType.size()];
        return Packing.column(rowCount, (out, row) -> {
            int source = sources[row] - 1;
            if (source >= 0) {
                PathValues some = byType.get(source);
                out.putSized(some.code(), 0, some.code().length);
                writers.get(source).binary(some.values(), used[source]++, out);
            }
        });
    }
}
