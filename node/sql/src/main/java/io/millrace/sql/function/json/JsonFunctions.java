package io.millrace.sql.function.json;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.ArgumentCasts;
import io.millrace.sql.function.FunctionBinder;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.ScalarFunction;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.string.SplitFunctions;
import io.millrace.sql.json.JsonCursor;
import io.millrace.sql.json.JsonReader;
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
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Integers;
import io.millrace.values.text.JsonKind;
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
import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/** JSONExtract and related functions over strings. */
public final class JsonFunctions implements FunctionFamily {
    private static final EnumType KINDS = new EnumType(1,
            List.of(new EnumType.Entry("Null", 0), new EnumType.Entry("String", 34),
                    new EnumType.Entry("Array", 91), new EnumType.Entry("Bool", 98), new EnumType.Entry("Double", 100),
                    new EnumType.Entry(
                            "Int64", 105),
                    new EnumType.Entry("UInt64", 117), new EnumType.Entry("Object", 123)));

    /** Answers for one value; {@code cursor} stands on it. */
    private interface Answer {
        long of(JsonCursor cursor);
    }

    @Override
    public void register(FunctionRegistry.Registration registration) {
        Plain r = new Plain(registration);
        typed(r, "JSONExtractString", StringType.STRING);
        typed(r, "JSONExtractInt", NumberType.INT64);
        typed(r, "JSONExtractUInt", NumberType.UINT64);
        typed(r, "JSONExtractFloat", NumberType.FLOAT64);
        r.add("JSONExtractBool", (a, c) -> extract("JSONExtractBool", a, NumberType.UINT8, () -> truthReader(c)));
        r.add("JSONExtract", (a, c) -> {
            DataType type = namedType("JSONExtract", a);
            return extract("JSONExtract", a.subList(0, a.size() - 1), type, true, c);
        });
        r.add("JSONExtractKeysAndValues", (a, c) -> {
            DataType type = namedType("JSONExtractKeysAndValues", a);
            return members("JSONExtractKeysAndValues", a.subList(0, a.size() - 1), type,
                    () -> new JsonReader(type, c.serverZone())::tryRead);
        });
        r.add("JSONExtractKeysAndValuesRaw",
                (a, c) -> members("JSONExtractKeysAndValuesRaw", a, StringType.STRING, JsonFunctions::rawReader));
        r.add("JSONExtractRaw", (a, c) -> strings("JSONExtractRaw", a, JsonCursor::raw));
        r.add("JSONExtractArrayRaw", (a, c) -> arrays("JSONExtractArrayRaw", a, '['));
        r.add("JSONExtractKeys", (a, c) -> keys("JSONExtractKeys", a));
        r.add("JSONHas", (a, c) -> answer("JSONHas", a, NumberType.UINT8, cursor -> 1));
        r.add("JSONLength",
                (a, c) -> answer("JSONLength", a, NumberType.UINT64, cursor -> Math.max(0, cursor.forEach((nameFrom,
                        nameEnd, start, stop) -> {
                }))));
        r.add("JSONKey", (a, c) -> key(a, c));
        r.add("JSONType", (a, c) -> answer("JSONType", a, KINDS, JsonFunctions::kind));
        r.add("isValidJSON",
                (a, c) -> Kernels.measureString("isValidJSON", a, NumberType.UINT8, (b, from, end) -> new JsonCursor()
                        .open(b, from, end) ? 1 : 0));
        registration.add("toJSONString", (a, c) -> toJson(a, c), Trait.PLAIN_RESULT, Trait.KEEPS_NULLS);
    }

    /** None of these is LowCardinality when its argument is. They see a JSON column as its text. */
    record Plain(FunctionRegistry.Registration registration) {
        void add(String name, ScalarFunction function) {
            registration.add(name, ArgumentCasts.casting(t -> t instanceof JsonType ? StringType.STRING : t, function),
                    Trait.PLAIN_RESULT, Trait.KEEPS_NULLS);
        }

    }

    private static void typed(Plain r, String name, DataType type) {
        r.add(name, (a, c) -> extract(name, a, type, type == StringType.STRING, c));
    }

    /** Moves a cursor along the arguments from {@code first} on: keys and places. */
    private static final class Path {
        private final StringInput[] keys;
        private final LongInput[] places;

        Path(List<Argument> a, Column[] columns, int first) {
            keys = new StringInput[a.size()];
            places = new LongInput[a.size()];
            for (int i = first; i < a.size(); i++) {
                if (StringType.isStringLike(a.get(i).type())) {
                    keys[i] = StringInput.of(columns[i]);
                } else {
                    places[i] = LongInput.of(columns[i], a.get(i).type());
                }
            }
        }

        boolean follow(JsonCursor cursor, int row, int first) {
            for (int i = first; i < keys.length; i++) {
                StringInput key = keys[i];
                boolean there = key != null ? cursor.member(key.bytes(), key.start(row), key.end(row))
                        : cursor.element(places[i]
                                .at(row));
                if (!there) {
                    return false;
                }
            }
            return true;
        }
    }

    private static void checkPath(String name, List<Argument> a, int first) {
        Signatures.count(name, a, first, Integer.MAX_VALUE);
        Signatures.string(name, a, 0);
        for (int i = first; i < a.size(); i++) {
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
        JsonReader bools = new JsonReader(BoolType.BOOL, c.serverZone());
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
            JsonReader reader = new JsonReader(type, c.serverZone());
            return (cursor, out) -> (takesBooleans || JsonKind.of(cursor.kind()) != JsonKind.BOOLEAN)
                    && reader.tryRead(cursor, out);
        });
    }

    private static Resolved extract(String name, List<Argument> a, DataType type,
            Supplier<BiPredicate<JsonCursor, ColumnBuilder>> readers) {
        checkPath(name, a, 1);
        return new Resolved(type, (columns, n) -> {
            StringInput json = StringInput.of(columns[0]);
            Path path = new Path(a, columns, 1);
            JsonCursor cursor = new JsonCursor();
            BiPredicate<JsonCursor, ColumnBuilder> reader = readers.get();
            ColumnBuilder out = type.newBuilder(n);
            for (int i = 0; i < n; i++) {
                if (!cursor.open(json.bytes(), json.start(i), json.end(i)) || !path.follow(cursor, i, 1)
                        || !reader.test(cursor, out)) {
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
        checkPath(name, a, 1);
        ArrayType type = new MapType(StringType.STRING, value).asArray();
        return new Resolved(type, (columns, n) -> {
            StringInput json = StringInput.of(columns[0]);
            Path path = new Path(a, columns, 1);
            JsonCursor cursor = new JsonCursor();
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
                if (cursor.open(json.bytes(), json.start(row), json.end(row)) && path.follow(cursor, row, 1)
                        && cursor.kind() == '{') {
                    cursor.forEach(member);
                }
                out.endRow();
            }
            return out.build();
        });
    }

    private interface ToText {
        void put(JsonCursor cursor, ByteSink out);
    }

    private static Resolved strings(String name, List<Argument> a, ToText text) {
        checkPath(name, a, 1);
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput json = StringInput.of(columns[0]);
            Path path = new Path(a, columns, 1);
            JsonCursor cursor = new JsonCursor();
            return Kernels.strings(n, (row, out) -> {
                if (cursor.open(json.bytes(), json.start(row), json.end(row)) && path.follow(cursor, row, 1)) {
                    text.put(cursor, out);
                }
            });
        });
    }

    private static Resolved answer(String name, List<Argument> a, DataType type, Answer answer) {
        checkPath(name, a, 1);
        return new Resolved(type, (columns, n) -> {
            StringInput json = StringInput.of(columns[0]);
            Path path = new Path(a, columns, 1);
            JsonCursor cursor = new JsonCursor();
            return Kernels.longs(type, n,
                    row -> cursor.open(json.bytes(), json.start(row), json.end(row)) && path.follow(cursor,
                            row, 1) ? answer.of(cursor) : 0);
        });
    }

    private static long kind(JsonCursor cursor) {
        return switch (cursor.kind()) {
            case '"' -> 34;
            case '[' -> 91;
            case '{' -> 123;
            case 't', 'f' -> 98;
            case 'n' -> 0;
            default -> {
                String text = new String(cursor.bytes(), cursor.valueFrom(), cursor.valueEnd() - cursor.valueFrom(),
                        java.nio.charset.StandardCharsets.ISO_8859_1);
                boolean whole = text.matches("-?[0-9]+");
                yield !whole ? 100 : new java.math.BigInteger(text).bitLength() > 63 ? 117 : 105;
            }
        };
    }

    private static Resolved arrays(String name, List<Argument> a, char kind) {
        checkPath(name, a, 1);
        return new Resolved(new ArrayType(StringType.STRING), (columns, n) -> {
            StringInput json = StringInput.of(columns[0]);
            Path path = new Path(a, columns, 1);
            JsonCursor cursor = new JsonCursor();
            JsonCursor each = new JsonCursor();
            ByteSink text = new ByteSink(64);
            return SplitFunctions.arrays(n, (row, add) -> {
                if (cursor.open(json.bytes(), json.start(row), json.end(row)) && path.follow(cursor, row, 1) && cursor
                        .kind() == kind) {
                    cursor.forEach((nameFrom, nameEnd, start, stop) -> {
                        each.open(cursor.bytes(), start, stop);
                        text.clear();
                        each.raw(text);
                        add.accept(text.copyBytes());
                    });
                }
            });
        });
    }

    private static Resolved keys(String name, List<Argument> a) {
        checkPath(name, a, 1);
        return new Resolved(new ArrayType(StringType.STRING), (columns, n) -> {
            StringInput json = StringInput.of(columns[0]);
            Path path = new Path(a, columns, 1);
            JsonCursor cursor = new JsonCursor();
            ByteSink text = new ByteSink(64);
            return SplitFunctions.arrays(n, (row, add) -> {
                if (cursor.open(json.bytes(), json.start(row), json.end(row)) && path.follow(cursor, row, 1) && cursor
                        .kind() == '{') {
                    cursor.forEach((nameFrom, nameEnd, start, stop) -> {
                        text.clear();
                        cursor.unescape(nameFrom, nameEnd, text);
                        add.accept(text.copyBytes());
                    });
                }
            });
        });
    }

    /** The name of the member at a place. */
    private static Resolved key(List<Argument> a, FunctionContext c) {
        Signatures.count("JSONKey", a, 2, Integer.MAX_VALUE);
        Signatures.integer("JSONKey", a, a.size() - 1);
        Resolved names = keys("JSONKey", a.subList(0, a.size() - 1));
        Resolved pick = FunctionBinder.bind("arrayElement",
                List.of(new Argument(names.type(), null), new Argument(a.getLast().type(),
                        null)),
                c);
        return new Resolved(StringType.STRING,
                (columns, n) -> pick.kernel()
                        .apply(new Column[] {names.kernel()
                                .apply(Arrays
                                        .copyOf(columns, columns.length - 1), n),
                            columns[columns.length - 1]}, n));
    }

    private static Resolved toJson(List<Argument> a, FunctionContext c) {
        Signatures.count("toJSONString", a, 1);
        DataType type = a.getFirst().type();
        return new Resolved(StringType.STRING, (columns, n) -> {
            ValueText values = new ValueText(type, FormatSettings.defaults(c.serverZone()));
            return Kernels.strings(n, (row, out) -> values.writeJson(columns[0], row, out));
        });
    }
}
