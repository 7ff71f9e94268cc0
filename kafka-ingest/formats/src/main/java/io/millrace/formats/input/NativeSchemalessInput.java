package io.millrace.formats.input;

import io.millrace.formats.layout.SchemalessLayout;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.dynamic.DynamicGroups;
import io.millrace.values.type.dynamic.DynamicType;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.dynamic.MixedType;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.dynamic.TypedPath;
import io.millrace.values.type.dynamic.VariantType;
import io.millrace.values.type.string.StringType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;

/** Reads Dynamic, Variant and JSON columns as {@link SchemalessLayout} describes them. Used by one thread, for one block. */
final class NativeSchemalessInput {
    /** Flattened objects without paths take no bytes, so the size of the input does not bound their number. */
    private static final int MAX_ROWS_WITHOUT_BYTES = 1 << 22;

    private final NativeColumns in;
    private final ReadContext context;
    /** How to read the values for each prefix that was read. They come in the same order. */
    private final Deque<IntFunction<Column>> announced = new ArrayDeque<>();
    private long rowsWithoutBytes;

    NativeSchemalessInput(NativeColumns in, ReadContext context) {
        this.in = in;
        this.context = context;
    }

    /** Returns the types whose prefixes follow. */
    List<DataType> readPrefix(SchemalessType type) {
        if (type instanceof VariantType variant) {
            readMode();
            announced.add(rows -> mixed(variant, variant.members(), -1, rows));
            return variant.members();
        }
        long version = in.unsigned(8);
        if (type instanceof JsonType && version == SchemalessLayout.JSON_AS_TEXT) {
            announced.add(rows -> texts(type, rows));
            return List.of();
        }
        if (version == (type instanceof JsonType ? SchemalessLayout.FIRST_JSON : SchemalessLayout.FIRST_DYNAMIC)) {
            in.readCount(); // a limit that only the sender needed
        } else if (version != SchemalessLayout.SECOND && version != SchemalessLayout.FLATTENED) {
            throw in.incorrect("Unknown version " + version + " of " + type.text());
        }
        StringColumn names = (StringColumn) in.values(StringType.STRING, in.readCount());
        boolean isFlattened = version == SchemalessLayout.FLATTENED;
        return type instanceof JsonType json ? announcePaths(json, names, isFlattened)
                : announceVariants(names, isFlattened);
    }

    Column readValues(int rows) {
        return announced.remove().apply(rows);
    }

    private List<DataType> announceVariants(StringColumn names, boolean isFlattened) {
        List<DataType> variants = new ArrayList<>();
        for (int i = 0; i < names.rowCount(); i++) {
            variants.add(DataTypes.parse(names.stringAt(i)));
        }
        int shared = isFlattened ? -1 : addSharedVariant(variants);
        announced.add(rows -> mixed(DynamicType.DYNAMIC, variants, shared, rows));
        return variants;
    }

    private void readMode() {
        long mode = in.unsigned(8);
        if (mode != SchemalessLayout.BYTE_FOR_EACH_ROW) {
            throw in.incorrect("Unknown mode " + mode + " of variants");
        }
    }

    private int addSharedVariant(List<DataType> variants) {
        if (variants.size() > DynamicType.MAX_TYPES) {
            throw in.incorrect("A Dynamic column has " + variants.size() + " types");
        }
        readMode();
        variants.sort(Comparator.comparing(DataType::text));
        int place = (int) variants.stream()
                .filter(type -> type.text().compareTo(SchemalessLayout.SHARED_VARIANT) < 0)
                .count();
        variants.add(place, StringType.STRING);
        return place;
    }

    /** @param shared the place of the shared variant, or -1 in a Variant and in the flattened version */
    private Column mixed(MixedType type, List<DataType> variants, int shared, int rows) {
        int size = variants.size();
        int width = SchemalessLayout.indexBytes(size);
        int nulls = shared < 0 && type instanceof DynamicType ? size : SchemalessLayout.NULL_VARIANT;
        in.require(rows, width);
        int[] variantOfRow = new int[Allowance.arrayLength(rows, 4)];
        int[] counts = new int[size + 1];
        for (int row = 0; row < rows; row++) {
            long variant = in.unsigned(width);
            if (variant >= size && variant != nulls) {
                throw in.incorrect(
                        "Variant " + variant + " is beyond the " + size + " of a " + type.text() + " column");
            }
            variantOfRow[row] = (int) Math.min(variant, size);
            counts[variantOfRow[row]]++;
        }
        Column[] sources = new Column[size + 1];
        for (int i = 0; i < size; i++) {
            Column values = in.values(variants.get(i), counts[i]);
            sources[i] = i == shared ? fromBinary((StringColumn) values)
                    : Casts.of(variants.get(i), type, context.settings.zone()).apply(values);
        }
        sources[size] = Columns.defaults(DynamicType.DYNAMIC, counts[size]);
        return DynamicGroups.interleave(DynamicType.DYNAMIC, sources, variantOfRow);
    }

    private Column fromBinary(StringColumn values) {
        return convert(DynamicType.DYNAMIC, SchemalessLayout.BINARY, values.rowCount(), (reader, row) -> {
            if (reader.binary(values.bytes(), values.startAt(row), values.endAt(row)) != values.endAt(row)) {
                throw new ParseFailure(ErrorCode.INCORRECT_DATA, "Bytes are left after a Dynamic value", 0);
            }
        });
    }

    private Column texts(DataType type, int rows) {
        StringColumn texts = (StringColumn) in.values(StringType.STRING, rows);
        return convert(type, context.settings, rows, (reader, row) -> {
            if (texts.lengthAt(row) == 0) {
                reader.appendDefault(); // what clients put under a NULL
            } else {
                reader.whole(texts.bytes(), texts.startAt(row), texts.endAt(row));
            }
        });
    }

    private List<DataType> announcePaths(JsonType type, StringColumn dynamicPaths, boolean isFlattened) {
        StringColumnBuilder names = new StringColumnBuilder(dynamicPaths.rowCount());
        List<DataType> types = new ArrayList<>();
        for (TypedPath path : type.typedPaths()) {
            names.append(path.name());
            types.add(path.type());
        }
        for (int i = 0; i < dynamicPaths.rowCount(); i++) {
            names.appendFrom(dynamicPaths, i);
            types.add(type.dynamic());
        }
        announced.add(rows -> objects(type, names.build(), types, isFlattened, rows));
        return types;
    }

    /** Each row is put together as RowBinary, whose reader checks and sorts it. */
    private Column objects(JsonType type, Column names, List<DataType> types, boolean isFlattened, int rows) {
        rowsWithoutBytes += isFlattened && types.isEmpty() ? rows : 0;
        if (rowsWithoutBytes > MAX_ROWS_WITHOUT_BYTES) {
            throw in.incorrect("A block has more than " + MAX_ROWS_WITHOUT_BYTES + " empty objects");
        }
        List<Column> columns = types.stream().map(each -> in.values(each, rows)).toList();
        ArrayColumn shared = (ArrayColumn) (isFlattened
                ? Columns.defaults(SchemalessLayout.SHARED_PATHS, rows).copyFull()
                : in.values(SchemalessLayout.SHARED_PATHS, rows));
        List<Column> pairs = ((TupleColumn) shared.elements()).elements();
        Column sharedValues = fromBinary((StringColumn) pairs.getLast());
        ValueWriter strings = StringType.STRING.newWriter(SchemalessLayout.BINARY);
        ValueWriter dynamics = type.dynamic().newWriter(SchemalessLayout.BINARY);
        List<ValueWriter> writers = types.stream()
                .map(each -> each instanceof DynamicType ? dynamics : each.newWriter(SchemalessLayout.BINARY))
                .toList();
        ByteSink entries = new ByteSink(256);
        ByteSink object = new ByteSink(256);
        return convert(type, SchemalessLayout.BINARY, rows, (reader, row) -> {
            entries.clear();
            int count = shared.lengthAt(row);
            for (int i = 0; i < columns.size(); i++) {
                if (!DynamicType.isNull(types.get(i), columns.get(i), row)) {
                    strings.binary(names, i, entries);
                    writers.get(i).binary(columns.get(i), row, entries);
                    count++;
                }
            }
            for (int i = shared.startAt(row); i < shared.endAt(row); i++) {
                strings.binary(pairs.getFirst(), i, entries);
                dynamics.binary(sharedValues, i, entries);
            }
            object.clear();
            object.putVarint(count);
            object.put(entries.array(), 0, entries.length());
            reader.binary(object.array(), 0, object.length());
        });
    }

    private Column convert(DataType type, FormatSettings settings, int rows, ObjIntConsumer<ValueReader> readRow) {
        ColumnBuilder out = type.newBuilder(rows);
        ValueReader reader = type.newReader(new ReadContext(settings), out);
        try {
            for (int row = 0; row < rows; row++) {
                readRow.accept(reader, row);
            }
        } catch (ParseFailure e) {
            throw in.incorrect(
                    e.getMessage() + ", at value " + (out.rowCount() + 1) + " of a " + type.text() + " column");
        }
        return out.build();
    }
}
