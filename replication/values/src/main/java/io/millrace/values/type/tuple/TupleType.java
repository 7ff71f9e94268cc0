package io.millrace.values.type.tuple;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.column.TupleColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.TextEscapes;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DataTypeParser;
import io.millrace.values.type.TypeFamily;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One value of each of {@code elements}.
 *
 * @param names one for each element, or empty if the elements have no names
 * @param alias the name that it has instead, such as {@code Point}, or empty
 */
public record TupleType(List<DataType> elements, List<String> names, String alias) implements DataType {
    private static final Pattern BARE_NAME = Pattern
            .compile("(?i)(?!(all|distinct|from|null|select|table|values)$)[a-z_][a-z0-9_]*");

    public TupleType {
        elements = List.copyOf(elements);
        names = List.copyOf(names);
        if (!names.isEmpty() && names.size() != elements.size()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Either all elements of a tuple have names or none has. Names: " + names);
        }
        Set<String> seen = new HashSet<>();
        for (String name : names) {
            if (name.isEmpty() || name.equals("null")) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "An element of a tuple cannot have the name '" + name + "'");
            }
            if (!seen.add(name)) {
                throw new UserException(ErrorCode.DUPLICATE_COLUMN,
                        "Two elements of a tuple have the name '" + name + "'");
            }
        }
    }

    public TupleType(List<DataType> elements, List<String> names) {
        this(elements, names, "");
    }

    public TupleType(List<DataType> elements) {
        this(elements, List.of());
    }

    public static List<TypeFamily> families() {
        return List.of(TypeFamily.named("Tuple", TupleType::parseElements),
                TypeFamily.named("Nested", TupleType::parseNested));
    }

    private static DataType parseNested(DataTypeParser parser) {
        TupleType row = parseElements(parser);
        if (!row.hasNames()) {
            throw new UserException(row.elements.isEmpty() ? ErrorCode.EMPTY_DATA_PASSED : ErrorCode.SYNTAX_ERROR,
                    "Nested needs columns with names and types: Nested(a Int8, b String)");
        }
        return new ArrayType(row, true, "");
    }

    /** Reads {@code (a Int8, b String)} or {@code (Int8, String)}. */
    public static TupleType parseElements(DataTypeParser parser) {
        List<DataType> elements = new ArrayList<>();
        List<String> names = new ArrayList<>();
        if (parser.skip('(')) {
            for (boolean more = true; more && !parser.peek(')'); more = parser.comma()) {
                String name = parser.elementName();
                if (name != null) {
                    names.add(name);
                }
                elements.add(parser.type());
            }
            parser.close();
        }
        return new TupleType(elements, names);
    }

    public boolean hasNames() {
        return !names.isEmpty();
    }

    /** The name of an element; without names, its place counted from 1. */
    public String nameAt(int index) {
        return hasNames() ? names.get(index) : String.valueOf(index + 1);
    }

    private String label(int index) {
        return hasNames() ? quoteIfNeeded(names.get(index)) + " " : "";
    }

    /** A name as it stands in the text of a type. */
    public static String quoteIfNeeded(String name) {
        return BARE_NAME.matcher(name).matches() ? name : TextEscapes.quote(name, '`');
    }

    @Override
    public String text() {
        if (!alias.isEmpty()) {
            return alias;
        }
        return IntStream.range(0, elements.size())
                .mapToObj(i -> label(i) + elements.get(i).text())
                .collect(Collectors.joining(", ", "Tuple(", ")"));
    }

    @Override
    public String prettyText(int indent) {
        if (!alias.isEmpty()) {
            return alias;
        }
        int inner = hasNames() ? indent + 1 : indent;
        String line = hasNames() ? "\n" + "    ".repeat(inner) : "";
        return IntStream.range(0, elements.size())
                .mapToObj(i -> line + label(i) + elements.get(i).prettyText(inner))
                .collect(Collectors.joining(hasNames() ? "," : ", ", "Tuple(", ")"));
    }

    @Override
    public Shape shape() {
        return new Shape.OfTuple(elements.stream().map(DataType::shape).toList());
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return new TupleReader(context, (TupleColumnBuilder) to, this);
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new TupleWriter(this, settings);
    }

    @Override
    public @Nullable Conversion castFrom(DataType from, CastContext context) {
        if (StringType.isStringLike(from) || from == NothingType.NOTHING) {
            return null;
        }
        if (!(from instanceof TupleType other) || !(isCastByName(other) || other.elements.size() == elements.size())) {
            throw new UserException(ErrorCode.TYPE_MISMATCH, "Cannot convert " + from.text() + " to " + text()
                    + ": a tuple is made from a string or from a tuple with as many elements");
        }
        List<Conversion> conversions = IntStream.range(0, elements.size())
                .mapToObj(i -> elementFrom(other, i, context))
                .toList();
        return column -> new TupleColumn(conversions.stream().map(c -> Columns.full(c.apply(column))).toList(),
                column.rowCount());
    }

    private boolean isCastByName(TupleType from) {
        return hasNames() && from.hasNames();
    }

    /** The element of {@code from} that CAST converts to element {@code index}, or -1. */
    public int castSource(TupleType from, int index) {
        return isCastByName(from) ? from.names.indexOf(names.get(index)) : index;
    }

    /** From a whole tuple to one element of this type. An element that the source does not have gets its default. */
    private Conversion elementFrom(TupleType from, int index, CastContext context) {
        int source = castSource(from, index);
        if (source < 0) {
            return column -> Columns.defaults(elements.get(index), column.rowCount());
        }
        Conversion conversion = context.between(from.elements.get(source), elements.get(index));
        return column -> conversion.apply(((TupleColumn) column).elements().get(source));
    }

    @Override
    public @Nullable DataType commonType(List<DataType> types, Function<List<DataType>, DataType> common) {
        if (!types.stream().allMatch(t -> t instanceof TupleType other && other.elements.size() == elements.size())) {
            return null;
        }
        if (!alias.isEmpty() && types.stream().allMatch(t -> t.innerTypes().equals(elements))) {
            return this;
        }
        return new TupleType(IntStream.range(0, elements.size())
                .mapToObj(i -> common.apply(types.stream().map(t -> t.innerTypes().get(i)).toList()))
                .toList(), types.stream().allMatch(t -> ((TupleType) t).names.equals(names)) ? names : List.of());
    }

    @Override
    public List<DataType> innerTypes() {
        return elements;
    }

    @Override
    public DataType mapInnerTypes(UnaryOperator<DataType> replace) {
        List<DataType> mapped = elements.stream().map(replace).toList();
        return new TupleType(mapped, names, !alias.isEmpty() && mapped.equals(elements) ? alias : "");
    }
}
