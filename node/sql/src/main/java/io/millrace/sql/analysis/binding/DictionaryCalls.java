package io.millrace.sql.analysis.binding;

import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.DictionaryTable;
import io.millrace.sql.table.KeySearch;
import io.millrace.sql.table.TableDefinition;
import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.time.TimeType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One call of {@code dictHas} or of the {@code dictGet} family. Planning does not load the dictionary, unless the key is constant. */
public final class DictionaryCalls {
    private static final List<String> TYPES = List.of("UInt8", "UInt16", "UInt32", "UInt64", "Int8", "Int16", "Int32",
            "Int64", "Float32", "Float64", "Date", "DateTime", "UUID", "IPv4", "IPv6", "String");
    private static final List<DataType> ADDRESS_TYPES = List.of(IpType.IPV4, IpType.IPV6, NumberType.UINT32,
            new FixedStringType(16));
    private static final Pattern NAME = Pattern.compile(
            "dictHas|dictGetOrNull|dictGet(" + String.join("|", TYPES) + ")?(OrDefault)?");

    private final Expression.FunctionCall call;
    private final ExpressionBinder binder;
    private final CallBinder calls;
    private final Analyzer analyzer;
    private final Lookups lookups;
    private final DictionaryTable table;
    private final TableDefinition definition;
    /** The position of the key argument. The point of a range follows it, and then a default. */
    private final int keyPosition;

    DictionaryCalls(Expression.FunctionCall call, ExpressionBinder binder) {
        this.keyPosition = call.name().equals("dictHas") ? 1 : 2;
        int fewest = keyPosition + (call.name().endsWith("OrDefault") ? 2 : 1);
        Signatures.count(call.name(), call.arguments(), fewest, fewest + 1);
        this.call = call;
        this.binder = binder;
        this.calls = binder.calls();
        this.analyzer = binder.scope().analyzer();
        this.lookups = new Lookups(binder);
        this.table = lookups.dictionary(call);
        this.definition = table.definition();
        Signatures.count(call.name(), call.arguments(),
                table.key() instanceof DictionaryTable.Key.InRange ? fewest + 1 : fewest);
    }

    public static List<String> names() {
        return Stream
                .concat(Stream.of("dictHas", "dictGet", "dictGetOrNull", "dictGetOrDefault"),
                        TYPES.stream().flatMap(type -> Stream.of("dictGet" + type, "dictGet" + type + "OrDefault")))
                .toList();
    }

    public static boolean isOne(String function) {
        return NAME.matcher(function).matches();
    }

    Bound bind() {
        Bound key = argument(keyPosition);
        if (NothingType.isNothing(key.type())) {
            return key;
        }
        List<Bound> keys = switch (table.key()) {
            case DictionaryTable.Key.Exact(List<DataType> types) -> keys(key, types);
            case DictionaryTable.Key.InRange(List<DataType> types, DataType point) ->
                Stream.concat(keys(key, types).stream(), Stream.of(point(point))).toList();
            case DictionaryTable.Key.InNetwork _ -> List.of(address(key));
        };
        Bound result = call.name().equals("dictHas") ? has(keys) : get(keys);
        return key.type().isNullable() ? lookups.orNull(calls.call("isNotNull", List.of(key)), result) : result;
    }

    private List<Bound> members(Bound key, int count) {
        boolean isTuple = key.type() instanceof TupleType;
        List<Bound> given = isTuple ? calls.tupleElements(key) : List.of(key);
        if (given.size() != count) {
            throw new UserException(isTuple ? ErrorCode.TYPE_MISMATCH : ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "The key of dictionary " + definition.fullName() + " has " + count + " columns, but " + call.name()
                            + " got " + key.type().text());
        }
        return given;
    }

    private List<Bound> keys(Bound key, List<DataType> types) {
        List<Bound> keys = new ArrayList<>();
        for (Bound each : members(key, types.size())) {
            DataType type = types.get(keys.size());
            Bound wanted = typeName(each.type().isNullable() ? TypeTraits.asNullable(type) : type);
            keys.add(TypeTraits.plain(each.type()).equals(type) ? each
                    : calls.call("accurateCast", List.of(each, wanted)));
        }
        return keys;
    }

    private Bound point(DataType wanted) {
        Bound point = argument(keyPosition + 1);
        Shape shape = TypeTraits.withoutLowCardinality(point.type()).shape();
        if (!(shape instanceof Shape.OfInteger || shape instanceof Shape.OfFloat)) {
            throw new UserException(ErrorCode.ILLEGAL_COLUMN, "Dictionary " + definition.fullName() + " has ranges of "
                    + wanted.text() + ", but " + call.name() + " got " + point.type().text());
        }
        // An integer that wraps around could land in some range.
        return calls.call(wanted.isWholeNumber() ? "accurateCast" : "CAST", List.of(point, typeName(wanted)));
    }

    private Bound address(Bound key) {
        Bound address = members(key, 1).getFirst();
        if (!ADDRESS_TYPES.contains(TypeTraits.plain(address.type()))) {
            throw new UserException(ErrorCode.TYPE_MISMATCH,
                    "The key of dictionary " + definition.fullName() + " must be one of "
                            + ADDRESS_TYPES.stream().map(DataType::text).toList() + ", but " + call.name() + " got "
                            + address.type().text());
        }
        return address;
    }

    private Bound get(List<Bound> keys) {
        Bound named = argument(1);
        Bound otherwise = call.name().endsWith("OrDefault") ? argument(call.arguments().size() - 1) : null;
        if (!(named.type() instanceof TupleType)) {
            return attribute(Lookups.text(call, named), keys, otherwise);
        }
        List<String> names = calls.tupleElements(named).stream().map(name -> Lookups.text(call, name)).toList();
        if (otherwise != null
                && !(otherwise.type() instanceof TupleType tuple && tuple.elements().size() == names.size())) {
            throw new UserException(ErrorCode.TYPE_MISMATCH,
                    "The default must be a tuple of " + names.size() + " values in " + QueryLine.of(call));
        }
        List<Bound> values = new ArrayList<>();
        for (String name : names) {
            values.add(attribute(name, keys,
                    otherwise == null ? null : calls.tupleElements(otherwise).get(values.size())));
        }
        Bound tuple = calls.call("tuple", values);
        return analyzer.cast(tuple, new TupleType(tuple.type().innerTypes(), names));
    }

    private Bound attribute(String name, List<Bound> keys, @Nullable Bound otherwise) {
        ColumnDefinition column = definition.column(name)
                .filter(_ -> table.isAttribute(name))
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Dictionary " + definition.fullName() + " has no attribute " + name));
        String expected = call.name().replaceAll("dictGet|OrDefault|OrNull", "");
        if (!expected.isEmpty() && !TimeType.areAlike(column.type(), DataTypes.parse(expected))) {
            throw new UserException(ErrorCode.TYPE_MISMATCH,
                    "Attribute " + name + " is " + column.type().text() + ", so " + call.name() + " cannot read it");
        }
        Bound value = lookups.value(definition, this::search, name, keys);
        if (call.name().equals("dictGetOrNull")) {
            return lookups.orNull(has(keys), value);
        }
        Bound absent = otherwise == null && column.expression() != null ? binder.bind(column.expression()) : otherwise;
        return absent == null ? value
                : analyzer.cast(
                        calls.call("if",
                                List.of(has(keys), value,
                                        calls.call("CAST", List.of(absent, typeName(column.type()))))),
                        column.type());
    }

    private Bound has(List<Bound> keys) {
        return lookups.has(definition, this::search, keys);
    }

    private KeySearch search() {
        return analyzer.search(table);
    }

    private static Bound typeName(DataType type) {
        return Bound.Constant.of(type.text());
    }

    private Bound argument(int position) {
        return binder.bind(call.arguments().get(position));
    }
}
