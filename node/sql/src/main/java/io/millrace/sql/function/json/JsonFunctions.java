package io.millrace.sql.function.json;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.ArgumentCasts;
import io.millrace.sql.function.CallFormats;
import io.millrace.sql.function.Composition;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.ScalarFunction;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.Trait;
import io.millrace.sql.json.JsonCursor;
import io.millrace.sql.json.JsonReader;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.column.Append;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.column.StringInput;
import io.millrace.values.column.TupleColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Integers;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.JsonScan;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** JSONExtract and related functions over strings. */
public final class JsonFunctions implements FunctionFamily {
    private static final EnumType KINDS = new EnumType(1,
            List.of(new EnumType.Entry("Null", 0), new EnumType.Entry("String", 34),
                    new EnumType.Entry("Array", 91), new EnumType.Entry("Bool", 98), new EnumType.Entry("Double", 100),
                    new EnumType.Entry(
                            "Int64", 105),
                    new EnumType.Entry("UInt64", 117), new EnumType.Entry("Object", 123)));

    /** Every integer of so many characters is an Int64. */
    private static final int SMALL_INTEGER_LENGTH = 18;

    @Override
    public void register(FunctionRegistry.Registration registration) {
        Plain r = new Plain(registration);
        r.add("JSONExtractString", (a, c) -> string(a));
        typed(r, "JSONExtractInt", NumberType.INT64);
        typed(r, "JSONExtractUInt", NumberType.UINT64);
        typed(r, "JSONExtractFloat", NumberType.FLOAT64);
        r.add("JSONExtractBool", (a, c) -> extract("JSONExtractBool", a, NumberType.UINT8, () -> truthReader(c)));
        r.addTyped("JSONExtract", (a, c) -> {
            DataType type = namedType("JSONExtract", a);
            List<Argument> path = a.subList(0, a.size() - 1);
            return type instanceof TupleType && constantKeys(path).size() == path.size() - 1 ? tuples(path, type, c)
                    : extract("JSONExtract", path, type, true, c);
        });
        r.addTyped("JSONExtractKeysAndValues", (a, c) -> {
            DataType type = namedType("JSONExtractKeysAndValues", a);
            return members("JSONExtractKeysAndValues", a.subList(0, a.size() - 1), type,
                    () -> newReader(type, c)::tryRead);
        });
        r.add("JSONExtractKeysAndValuesRaw",
                (a, c) -> members("JSONExtractKeysAndValuesRaw", a, StringType.STRING, JsonFunctions::rawReader));
        r.add("JSONExtractRaw", (a, c) -> raw("JSONExtractRaw", a));
        r.add("JSONExtractArrayRaw", (a, c) -> listing("JSONExtractArrayRaw", a, '['));
        r.add("JSONExtractKeys", (a, c) -> listing("JSONExtractKeys", a, '{'));
        r.add("JSONHas", (a, c) -> answer("JSONHas", a, NumberType.UINT8, cursor -> 1));
        r.add("JSONLength", (a, c) -> answer("JSONLength", a, NumberType.UINT64, at -> Math.max(0, at.count())));
        r.add("JSONKey", (a, c) -> key(a, c));
        r.add("JSONType", (a, c) -> answer("JSONType", a, KINDS, JsonFunctions::kind));
        r.add("isValidJSON", (a, c) -> {
            Takes.takes(Takes.TEXT).check("isValidJSON", a);
            return answer("isValidJSON", a, NumberType.UINT8, cursor -> 1);
        });
        registration.add("toJSONString", (a, c) -> toJson(a, c), Trait.PLAIN_RESULT, Trait.KEEPS_NULLS,
                Trait.WRITES_JSON);
    }

    /** None of these is LowCardinality when its argument is. They see a JSON column as its text. */
    record Plain(FunctionRegistry.Registration registration) {
        /** For a function whose other arguments are keys and places. */
        void add(String name, ScalarFunction function) {
            add(name, function, JsonFunctions::constantKeys);
        }

        /** The same, but the last argument names a type. */
        void addTyped(String name, ScalarFunction function) {
            add(name, function, a -> constantKeys(a.subList(0, a.size() - 1)), Trait.CONVERTS);
        }

        void add(String name, ScalarFunction function, Function<List<Argument>, List<String>> names, Trait... more) {
            ScalarFunction ofText = ArgumentCasts.casting(t -> t instanceof JsonType ? StringType.STRING : t, function);
            registration.add(name, new JsonFunction(ofText, names),
                    Stream.concat(Stream.of(Trait.PLAIN_RESULT, Trait.KEEPS_NULLS), Stream.of(more))
                            .toArray(Trait[]::new));
        }
    }

    /** The keys after the text, up to the first argument that is no constant key. */
    private static List<String> constantKeys(List<Argument> a) {
        return a.stream()
                .skip(1)
                .takeWhile(key -> key.isConstant() && StringType.isStringLike(TypeTraits.plain(key.type())))
                .map(Argument::string)
                .toList();
    }

    private static void typed(Plain r, String name, DataType type) {
        r.add(name, (a, c) -> extract(name, a, type, false, c));
    }

    /** The documents of the first argument, and in each the value that the other arguments lead to: keys and places. */
    private static final class Path {
        final JsonCursor cursor;
        private final JsonLocator locator;
        /** The locator goes the first steps, whose keys are constant. This is the first argument after them. */
        private final int firstStep;
        private final StringInput[] keys;
        private final LongInput[] places;

        Path(List<Argument> a, Column[] columns) {
            List<String> names = constantKeys(a);
            locator = new JsonLocator(columns[0], names);
            cursor = locator.cursor();
            firstStep = 1 + names.size();
            keys = new StringInput[a.size()];
            places = new LongInput[a.size()];
            for (int i = firstStep; i < a.size(); i++) {
                if (StringType.isStringLike(a.get(i).type())) {
                    keys[i] = StringInput.of(columns[i]);
                } else {
                    places[i] = LongInput.of(columns[i], a.get(i).type());
                }
            }
        }

        /** Puts the cursor on the row's value, and returns whether there is one. */
        boolean find(int row) {
            boolean isThere = locator.find(row);
            for (int i = firstStep; isThere && i < keys.length; i++) {
                StringInput key = keys[i];
                isThere = key != null
                        ? cursor.member(key.bytes(), key.start(row), key.end(row))
                        : cursor.element(places[i].at(row));
            }
            return isThere;
        }
    }

    private static void checkPath(String name, List<Argument> a) {
        Signatures.string(name, a, 0);
        for (int i = 1; i < a.size(); i++) {
            if (!StringType.isStringLike(a.get(i).type()) && !NumberRules.isInteger(a.get(i).type())) {
                throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                        "The argument " + (i + 1) + " of function " + name
                                + " should be a string specifying key or an integer specifying index, illegal type: "
                                + a.get(i)
                                        .type()
                                        .text());
            }
        }
    }

    /** Every integer other than 0 is true. Other values are read as a Bool. */
    private static BiPredicate<JsonCursor, ColumnBuilder> truthReader(FunctionContext c) {
        JsonReader bools = newReader(BoolType.BOOL, c);
        return (cursor, out) -> {
            if (!Integers.isInteger(cursor.bytes(), cursor.valueFrom(), cursor.valueEnd())) {
                return bools.tryRead(cursor, out);
            }
            Append.bits(out, Integers.sum(cursor.bytes(), cursor.valueFrom(), cursor.valueEnd()) == 0 ? 0 : 1);
            return true;
        };
    }

    private static Resolved extract(String name, List<Argument> a, DataType type, boolean takesBooleans,
            FunctionContext c) {
        return extract(name, a, type, () -> {
            JsonReader reader = newReader(type, c);
            return (cursor, out) -> (takesBooleans || JsonKind.of(cursor.kind()) != JsonKind.BOOLEAN)
                    && reader.tryRead(cursor, out);
        });
    }

    private static Resolved extract(String name, List<Argument> a, DataType type,
            Supplier<BiPredicate<JsonCursor, ColumnBuilder>> readers) {
        checkPath(name, a);
        return new Resolved(type, (columns, n) -> {
            Path path = new Path(a, columns);
            BiPredicate<JsonCursor, ColumnBuilder> reader = readers.get();
            ColumnBuilder out = type.newBuilder(n);
            for (int i = 0; i < n; i++) {
                if (!path.find(i) || !reader.test(path.cursor, out)) {
                    out.appendDefault();
                }
            }
            return out.build();
        });
    }

    /** JSONExtract of a tuple whose keys are all constant. The pass that checks a text also finds the tuple's elements. */
    private static Resolved tuples(List<Argument> a, DataType type, FunctionContext c) {
        checkPath("JSONExtract", a);
        return new Resolved(type, (columns, n) -> {
            JsonReader reader = newReader(type, c);
            JsonLocator locator = new JsonLocator(columns[0], () -> reader.searchFor(constantKeys(a)));
            ColumnBuilder out = type.newBuilder(n);
            for (int row = 0; row < n; row++) {
                if (!locator.find(row) || !reader.tryRead(locator.cursor(), out)) {
                    out.appendDefault();
                }
            }
            return out.build();
        });
    }

    /** The type that the last argument names. */
    private static DataType namedType(String name, List<Argument> a) {
        Signatures.count(name, a, 2, Integer.MAX_VALUE);
        DataType type = DataTypes.parse(Signatures.constantString(name, a, a.size() - 1));
        if (TypeTraits.contains(type,
                t -> t instanceof MapType map && TypeTraits.plain(map.key()) != StringType.STRING)) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Function " + name + " needs String as the key of a map, got " + type.text());
        }
        return type;
    }

    private static BiPredicate<JsonCursor, ColumnBuilder> rawReader() {
        ByteSink text = new ByteSink(64);
        return (cursor, out) -> {
            text.clear();
            cursor.raw(text);
            ((StringColumnBuilder) out).append(text.array(), 0, text.length());
            return true;
        };
    }

    /** An object as (name, value) tuples, without the members whose value the reader refuses. */
    private static Resolved members(String name, List<Argument> a, DataType value,
            Supplier<BiPredicate<JsonCursor, ColumnBuilder>> readers) {
        checkPath(name, a);
        ArrayType type = new MapType(StringType.STRING, value).asArray();
        return new Resolved(type, (columns, n) -> {
            Path path = new Path(a, columns);
            JsonCursor cursor = path.cursor;
            BiPredicate<JsonCursor, ColumnBuilder> reader = readers.get();
            ByteSink key = new ByteSink(64);
            ArrayColumnBuilder out = (ArrayColumnBuilder) type.newBuilder(n);
            TupleColumnBuilder pair = (TupleColumnBuilder) out.elements();
            JsonCursor.Visitor member = (nameFrom, nameEnd, start, stop) -> {
                cursor.enter(start, stop);
                if (reader.test(cursor, pair.elements().get(1))) {
                    key.clear();
                    cursor.unescape(nameFrom, nameEnd, key);
                    ((StringColumnBuilder) pair.elements().get(0)).append(key.array(), 0, key.length());
                    pair.endRow();
                }
            };
            for (int row = 0; row < n; row++) {
                if (path.find(row) && cursor.kind() == '{') {
                    cursor.forEach(member);
                }
                out.endRow();
            }
            return out.build();
        });
    }

    /** What JSONExtract gives for the type String. It is the most frequent call, so it writes into the result without a reader. */
    private static Resolved string(List<Argument> a) {
        checkPath("JSONExtractString", a);
        return new Resolved(StringType.STRING, (columns, n) -> {
            Path path = new Path(a, columns);
            return Kernels.joinedStrings(n, (row, out) -> {
                if (path.find(row) && path.cursor.kind() != 'n') {
                    if (path.cursor.kind() == '"') {
                        path.cursor.string(out);
                    } else {
                        path.cursor.raw(out);
                    }
                }
            });
        });
    }

    private static Resolved raw(String name, List<Argument> a) {
        checkPath(name, a);
        return new Resolved(StringType.STRING, (columns, n) -> {
            Path path = new Path(a, columns);
            return Kernels.joinedStrings(n, (row, out) -> {
                if (path.find(row)) {
                    path.cursor.raw(out);
                }
            });
        });
    }

    /** @param answer gets a cursor that stands on the value */
    private static Resolved answer(String name, List<Argument> a, DataType type, ToLongFunction<JsonCursor> answer) {
        checkPath(name, a);
        return new Resolved(type, (columns, n) -> {
            Path path = new Path(a, columns);
            return Kernels.longs(type, n, row -> path.find(row) ? answer.applyAsLong(path.cursor) : 0);
        });
    }

    private static long kind(JsonCursor cursor) {
        return switch (cursor.kind()) {
            case '"' -> 34;
            case '[' -> 91;
            case '{' -> 123;
            case 't', 'f' -> 98;
            case 'n' -> 0;
            default -> numberKind(cursor.bytes(), cursor.valueFrom(), cursor.valueEnd());
        };
    }

    private static long numberKind(byte[] b, int from, int end) {
        for (int i = from + 1; i < end; i++) {
            if (!JsonScan.isDigit(b[i])) {
                return 100;
            }
        }
        boolean isSmall = end - from <= SMALL_INTEGER_LENGTH
                || new BigInteger(new String(b, from, end - from, StandardCharsets.ISO_8859_1)).bitLength() < Long.SIZE;
        return isSmall ? 105 : 117;
    }

    /** The elements of an array as JSON, or the names in an object. */
    private static Resolved listing(String name, List<Argument> a, char kind) {
        checkPath(name, a);
        return new Resolved(new ArrayType(StringType.STRING), (columns, n) -> {
            Path path = new Path(a, columns);
            JsonCursor cursor = path.cursor;
            ByteSink text = new ByteSink(64);
            return Kernels.arrays(StringType.STRING, n, (row, out) -> {
                if (path.find(row) && cursor.kind() == kind) {
                    cursor.forEach((nameFrom, nameEnd, start, stop) -> {
                        text.clear();
                        if (kind == '{') {
                            cursor.unescape(nameFrom, nameEnd, text);
                        } else {
                            cursor.enter(start, stop);
                            cursor.raw(text);
                        }
                        Append.bytes(out, text.array(), 0, text.length());
                    });
                }
            });
        });
    }

    /** The name of the member at a place. */
    private static Resolved key(List<Argument> a, FunctionContext c) {
        Signatures.count("JSONKey", a, 2, Integer.MAX_VALUE);
        Signatures.integer("JSONKey", a, a.size() - 1);
        Resolved names = listing("JSONKey", a.subList(0, a.size() - 1), '{');
        Composition.Term keys = new Composition.Term(new Argument(names.type(), null), names.kernel());
        return Composition.of(f -> f.call("arrayElement", keys, f.argument(a.size() - 1))).resolve(a, c);
    }

    /** As in ClickHouse, the keys of an extracted object are never escaped. */
    private static JsonReader newReader(DataType type, FunctionContext c) {
        SettingValues settings = c.settings()
                .without(FormatSetting.JSON_TYPE_ESCAPE_DOTS_IN_KEYS.settingName()::equals);
        return new JsonReader(type, FormatSettings.defaults(c.serverZone())
                .with(CallFormats.ofConversion(StringType.STRING, type, settings)));
    }

    private static Resolved toJson(List<Argument> a, FunctionContext c) {
        Signatures.count("toJSONString", a, 1);
        DataType type = a.getFirst().type();
        FormatSettings settings = FormatSettings.defaults(c.serverZone()).with(CallFormats.ofWriting(c.settings()));
        return new Resolved(StringType.STRING, (columns, n) -> {
            ValueText values = new ValueText(type, settings);
            return Kernels.strings(n, (row, out) -> values.writeJson(columns[0], row, out));
        });
    }
}
