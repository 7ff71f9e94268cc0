package io.millrace.database.table.index;

import io.millrace.database.table.index.ValueSearch.Match;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.function.Argument;
import io.millrace.sql.function.string.TokenFunctions;
import io.millrace.sql.function.string.Tokenizer;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Reads a goal as searches in the expressions of one index. Used once. */
final class SearchFinder {

    /** Testing more values against each summary takes longer than reading the rows. */
    private static final int MAX_VALUES = 10_000;

    private final Goal goal;
    private final IndexedExpressions indexed;
    private final List<ValueSearch> found = new ArrayList<>();

    SearchFinder(Goal goal, IndexedExpressions indexed) {
        this.goal = goal;
        this.indexed = indexed;
    }

    List<ValueSearch> find() {
        goal.membership().ifPresent(in -> {
            for (int i = 0; i < in.values().size(); i++) {
                add(positionOfValue(in.values().get(i)), Match.WHOLE, in.set().types().get(i), in.set().values(i),
                        false);
            }
        });
        goal.operand().ifPresent(operand -> {
            if (isRequiredElement(operand)) {
                addOne(indexed.positionOf("mapKeys", operand.children().getFirst()), Match.WHOLE,
                        (Bound.Constant) operand.children().get(1));
            }
            goal.constant().ifPresent(constant -> call(operand, constant));
        });
        return found;
    }

    private void call(Bound operand, Bound.Constant constant) {
        boolean isOperandFirst = !(goal.condition().children().getFirst() instanceof Bound.Constant);
        if (goal.asks("equals", "notEquals")) {
            addOne(positionOfValue(operand), Match.WHOLE, constant);
        } else if (goal.asks("like", "notLike") && isOperandFirst) {
            addOne(positionOfValue(operand), Match.LIKE, constant);
        } else if (!goal.isNegated() && (isOperandFirst || goal.function().equals("hasAny"))) {
            searchIn(operand, constant);
        } else if (!goal.isNegated() && goal.function().equals("has")) {
            addEach(positionOfValue(operand), Match.WHOLE, constant, false);
        }
    }

    private void searchIn(Bound operand, Bound.Constant constant) {
        switch (goal.function()) {
            case "has", "mapContainsKey" -> addOne(positionOfElements(operand, "mapKeys"), Match.WHOLE, constant);
            case "mapContainsValue" -> addOne(positionOfElements(operand, "mapValues"), Match.WHOLE, constant);
            case "mapContainsKeyLike" -> addOne(positionOfElements(operand, "mapKeys"), Match.LIKE, constant);
            case "mapContainsValueLike" -> addOne(positionOfElements(operand, "mapValues"), Match.LIKE, constant);
            case "hasAny" -> addEach(indexed.positionOf(operand), Match.WHOLE, constant, false);
            case "hasAll" -> addEach(indexed.positionOf(operand), Match.WHOLE, constant, true);
            case "startsWith" -> addOne(positionOfValue(operand), Match.PREFIX, constant);
            case "endsWith" -> addOne(positionOfValue(operand), Match.SUFFIX, constant);
            case "hasToken" -> addOne(positionOfValue(operand), Match.TOKEN, constant);
            case "hasAnyTokens" -> addTokens(operand, false);
            case "hasAllTokens" -> addTokens(operand, true);
            case "multiSearchAny" -> addEach(positionOfValue(operand), Match.SUBSTRING, constant, false);
            default -> {
                // no search
            }
        }
    }

    private void addTokens(Bound operand, boolean needsAll) {
        List<Bound> arguments = goal.condition().children();
        int position = operand.type() instanceof ArrayType ? indexed.positionOf(operand) : positionOfValue(operand);
        if (position < 0 || !(arguments.get(1) instanceof Bound.Constant needles) || needles.value().isNull(0)) {
            return;
        }
        Tokenizer tokenizer = arguments.size() > 2 && arguments.get(2) instanceof Bound.Constant name
                ? Tokenizer.parse(new Argument(name.type(), name.value()).string())
                : Tokenizer.WORDS;
        Column tokens = TokenFunctions.tokensOfNeedles(needles.value(), needles.type(), tokenizer);
        if (tokenizer instanceof Tokenizer.Whole) {
            add(position, Match.WHOLE, StringType.STRING, tokens, needsAll);
        } else if (tokens.rowCount() <= MAX_VALUES) {
            found.add(new ValueSearch(position, Match.SUBSTRING, StringType.STRING, tokens, needsAll, tokenizer));
        }
    }

    /** The expression that holds a single value: itself, or the array or map that it is taken from. -1 if none. */
    private int positionOfValue(Bound value) {
        if (!TypeTraits.plain(value.type()).innerTypes().isEmpty()) {
            return -1;
        }
        int position = indexed.positionOf(value);
        return position < 0 && isRequiredElement(value) ? positionOfElements(value.children().getFirst(), "mapValues")
                : position;
    }

    private int positionOfElements(Bound container, String sideOfMap) {
        return container.type() instanceof MapType ? indexed.positionOf(sideOfMap, container)
                : indexed.positionOf(container);
    }

    /** Whether the value is {@code container[constant]}, and the default that stands for a missing element fails the goal. */
    private boolean isRequiredElement(Bound value) {
        if (goal.operand().isEmpty() || !(value instanceof Bound.Call call)
                || !call.function().name().equals("arrayElement")
                || !(call.arguments().get(1) instanceof Bound.Constant)) {
            return false;
        }
        Bound container = call.arguments().getFirst();
        Bound empty = Bound.Constant.defaultOf(container.type());
        Goal ifMissing = new Goal(goal.condition().replace(part -> part.equals(container) ? empty : null),
                goal.isNegated());
        return !ifMissing.mayHold(new Batch(new Layout(List.of()), List.of(), 1));
    }

    private void addOne(int position, Match match, Bound.Constant value) {
        add(position, match, value.type(), value.value(), false);
    }

    private void addEach(int position, Match match, Bound.Constant values, boolean needsAll) {
        if (values.type() instanceof ArrayType array) {
            add(position, match, array.element(), ColumnShapes.compact(values.value()).elements(), needsAll);
        }
    }

    /** A search for NULL is left out: has() finds it, but summaries do not list it. */
    private void add(int position, Match match, DataType type, Column values, boolean needsAll) {
        if (position >= 0 && !SchemalessType.isIn(type) && values.rowCount() <= MAX_VALUES
                && IntStream.range(0, values.rowCount()).noneMatch(values::isNull)) {
            found.add(new ValueSearch(position, match, TypeTraits.plain(type),
                    ColumnShapes.withoutNulls(ColumnShapes.flat(Columns.full(values))), needsAll, null));
        }
    }
}
