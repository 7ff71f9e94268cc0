package io.millrace.sql.analysis.binding;

import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.LookupTable;
import io.millrace.sql.table.TableDefinition;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.string.StringType;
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
    private static final Pattern NAME = Pattern.compile(
            "dictHas|dictGetOrNull|dictGet(" + String.join("|", TYPES) + ")?(OrDefault)?");

    private final Expression.FunctionCall call;
    private final ExpressionBinder binder;
    private final CallBinder calls;
    private final Analyzer analyzer;
    private final Lookups lookups;
    private final LookupTable table;
    private final TableDefinition definition;

    DictionaryCalls(Expression.FunctionCall call, ExpressionBinder binder) {
        Signatures.count(call.name(), call.arguments(),
                call.name().equals("dictHas") ? 2 : call.name().endsWith("OrDefault") ? 4 : 3);
        this.call = call;
        this.binder = binder;
        this.calls = binder.calls();
        this.analyzer = binder.scope().analyzer();
        this.lookups = new Lookups(binder);
        this.table = lookups.dictionary(lookups.tableName(call));
        this.definition = table.definition();
    }

    public static List<String> names() {
        return Stream
                .concat(Stream.of("dictHas", "dictGet", "dictGetOrNull", "dictGetOrDefault"),
                        TYPES.stream().flatMap(type -> Stream.of("dictGet" + type, "dictGet" + type + "OrDefault")))
                .toList();
    }

    static boolean isOne(String function) {
        return NAME.matcher(function).matches();
    }

    Bound bind() {
        boolean isHas = call.name().equals("dictHas");
        Bound key = argument(isHas ? 1 : 2);
        if (NothingType.isNothing(key.type())) {
            return key;
        }
        List<Bound> keys = keys(key);
        Bound result = isHas ? lookups.has(table, keys) : get(keys);
        return key.type().isNullable() ? lookups.orNull(calls.call("isNotNull", List.of(key)), result) : result;
    }

    private List<Bound> keys(Bound key) {
        boolean isTuple = key.type() instanceof TupleType;
        List<Bound> given = isTuple ? calls.tupleElements(key) : List.of(key);
        if (given.size() != definition.primaryKey().size()) {
            throw new UserException(isTuple ? ErrorCode.TYPE_MISMATCH : ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "The key of dictionary "
                            + definition.fullName() + " has " + definition.primaryKey().size() + " columns, but "
                            + call.name() + " got " + key.type().text());
        }
        List<Bound> keys = new ArrayList<>();
        for (Bound each : given) {
            DataType type = TypeTraits.plain(
                    definition.column(Settings.text(definition.primaryKey().get(keys.size()))).orElseThrow().type());
            Bound wanted = typeName(each.type().isNullable() ? TypeTraits.asNullable(type) : type);
            keys.add(TypeTraits.plain(each.type()).equals(type) ? each
                    : calls.call("accurateCast",
                            List.of(each, wanted)));
        }
        return keys;
    }

    private Bound get(List<Bound> keys) {
        Bound named = argument(1);
        Bound otherwise = call.arguments().size() == 4 ? argument(3) : null;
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
                .filter(_ -> !definition.primaryKey().contains(Expression.Identifier.of(name)))
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Dictionary " + definition.fullName() + " has no attribute " + name));
        String expected = call.name().replaceAll("dictGet|OrDefault|OrNull", "");
        if (!expected.isEmpty() && !column.type().text().replaceFirst("\\(.*", "").equals(expected)) {
            throw new UserException(ErrorCode.TYPE_MISMATCH,
                    "Attribute " + name + " is " + column.type().text() + ", so " + call.name() + " cannot read it");
        }
        Bound value = lookups.value(table, name, keys);
        if (call.name().equals("dictGetOrNull")) {
            return lookups.orNull(lookups.has(table, keys), value);
        }
        Bound absent = otherwise == null && column.expression() != null ? binder.bind(column.expression()) : otherwise;
        return absent == null ? value
                : analyzer.cast(
                        calls.call("if",
                                List.of(lookups.has(table, keys), value,
                                        calls.call("CAST", List.of(absent, typeName(column.type()))))),
                        column.type());
    }

    private static Bound typeName(DataType type) {
        return new Bound.Constant(StringType.STRING, ColumnShapes.string(type.text()));
    }

    private Bound argument(int position) {
        return binder.bind(call.arguments().get(position));
    }
}
