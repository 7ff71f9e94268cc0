package io.millrace.sql.function;

import io.millrace.values.cast.Supertype;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.string.StringType;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Builds a function from calls of other functions. The kernel of every term gets the arguments of the whole. */
public final class Composition {
    /** A value that is computed from the arguments. */
    public record Term(Argument described, Kernel kernel) {
        public Resolved resolved() {
            return new Resolved(described.type(), kernel);
        }
    }

    private final List<Argument> arguments;
    private final FunctionContext context;

    private Composition(List<Argument> arguments, FunctionContext context) {
        this.arguments = arguments;
        this.context = context;
    }

    public static ScalarFunction of(Function<Composition, Term> body) {
        return (a, c) -> body.apply(new Composition(a, c)).resolved();
    }

    public Term argument(int index) {
        return new Term(arguments.get(index), (columns, n) -> columns[index]);
    }

    public List<Term> argumentsFrom(int first) {
        return IntStream.range(first, arguments.size()).mapToObj(this::argument).toList();
    }

    public Term text(String value) {
        return constant(StringType.STRING, ColumnShapes.string(value));
    }

    public Term integer(long value) {
        DataType type = NumberRules.ofLiteral(value, value >= 0);
        return constant(type, ColumnShapes.ofLongs(type, new long[] {value}, 1));
    }

    private static Term constant(DataType type, Column value) {
        return new Term(new Argument(type, value), (columns, n) -> new ConstColumn(value, n));
    }

    public Term call(String function, Term... terms) {
        return call(function, List.of(terms));
    }

    public Term call(String function, List<Term> terms) {
        Resolved inner = FunctionBinder.bind(function, terms.stream().map(Term::described).toList(), context);
        return new Term(new Argument(inner.type(), null), (columns, n) -> inner.kernel()
                .apply(terms.stream().map(term -> term.kernel().apply(columns, n)).toArray(Column[]::new), n));
    }

    /** An array of the terms, in their common type. */
    public Term array(List<Term> elements) {
        Term type = text(Supertype.of(elements.stream().map(term -> term.described().type()).toList()).text());
        return call("array", elements.stream().map(term -> call("_CAST", term, type)).toList());
    }
}
