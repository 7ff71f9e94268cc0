package io.millrace.sql.analysis.binding;

import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.PlannedQuery;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.analysis.scope.SpreadSelect;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Literals;
import io.millrace.sql.expression.ValueSet;
import io.millrace.sql.operator.SubplanKey;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Expression.FunctionCall;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.SubplanCache;
import io.millrace.values.cast.Casts;
import io.millrace.values.cast.Supertype;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.dynamic.VariantCasts;
import io.millrace.values.type.dynamic.VariantType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** IN: with a list, an array, a subquery or a table on the right; with a tuple on the left for several columns. */
final class Memberships {
    private final SelectScope scope;
    private final Analyzer analyzer;
    private final ExpressionBinder binder;

    Memberships(SelectScope scope, ExpressionBinder binder) {
        this.scope = scope;
        this.analyzer = scope.analyzer();
        this.binder = binder;
    }

    Bound bind(FunctionCall call) {
        boolean negated = call.name().equals("notIn") || call.name().equals("globalNotIn");
        if (call.arguments().size() != 2) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    "Function " + call.name() + " needs two arguments");
        }
        Expression left = call.arguments().get(0).withoutAlias();
        Expression right = call.arguments().get(1).withoutAlias();
        if (left instanceof FunctionCall f && f.name().equals("tuple") && f.arguments().size() > 1) {
            left = new Expression.TupleExpression(f.arguments());
        }
        List<Bound> values = left instanceof Expression.TupleExpression t
                ? binder.bindAll(binder.matchers().expand(t.elements()))
                : members(binder.bind(call.arguments().get(0)));
        values.forEach(value -> requireOneType(value.type()));
        Query query = subquery(right);
        if (query != null) {
            boolean isGlobal = call.name().startsWith("global");
            Bound indexed = right instanceof Expression.Identifier table && (isGlobal || scope.spread() == null)
                    ? new Lookups(binder).membership(values, table, negated)
                    : null;
            if (indexed != null && !isGlobal) {
                analyzer.noteOwnValue();
            }
            return indexed != null ? indexed : inSubquery(values, query, negated, isGlobal);
        }
        if (values.size() == 1 && NothingType.isNothing(values.getFirst().type())) {
            return Bound.Constant.defaultOf(NothingType.NULL);
        }
        List<Expression> members = switch (right) {
            case Expression.ArrayExpression a when !(values.getFirst().type() instanceof ArrayType)
                    || a.elements().stream().allMatch(e -> e instanceof Expression.ArrayExpression) ->
                a.elements();
            default -> listed(values, right);
        };
        if (members.size() == 1 && values.size() == 1 && !(members.getFirst() instanceof Expression.TupleExpression)) {
            Bound only = binder.bind(members.getFirst());
            if (only.type() instanceof ArrayType && !(values.getFirst().type() instanceof ArrayType)) {
                return array(values.getFirst(), only, negated);
            }
        }
        if (members.size() == 1 && values.size() > 1 && members.getFirst().equals(right)
                && !(right instanceof Expression.TupleExpression)) {
            Bound only = binder.bind(right);
            if (only.type() instanceof ArrayType) {
                Bound has = binder.calls().call("has", List.of(only, binder.bind(call.arguments().get(0))));
                return negated ? binder.calls().call("not", List.of(has)) : has;
            }
        }
        ValueSet set = listSet(values, members);
        return set == null
                ? anyOf(call, members, negated)
                : new Bound.Membership(values, set, negated, resultType(values));
    }

    /** A tuple on the right is the list of members, unless it is nested no deeper than the left: then it is the only member. */
    private List<Expression> listed(List<Bound> values, Expression right) {
        List<Expression> elements = binder.calls().tupleOf(right);
        if (elements == null && binder.bind(right).type() instanceof TupleType tuple) {
            elements = IntStream.range(0, tuple.elements().size())
                    .<Expression> mapToObj(
                            i -> FunctionCall.of("tupleElement", right, new Literal.StringLiteral(tuple.nameAt(i))))
                    .toList();
        }
        if (elements == null) {
            return List.of(right);
        }
        int depth = tupleDepth(values.getFirst().type()) + (values.size() > 1 ? 1 : 0);
        boolean isList = depth == 0 || !isOneMember(values, elements) && elements.stream()
                .map(e -> binder.bind(e).type())
                .filter(type -> !NothingType.isNothing(type))
                .limit(1)
                .allMatch(type -> tupleDepth(type) >= depth);
        return isList ? elements : List.of(right);
    }

    /** In {@code (a, (b, c)) IN (NULL, (2, 3))} the NULL is an element of the only member. */
    private boolean isOneMember(List<Bound> values, List<Expression> elements) {
        if (values.size() == 1 || elements.size() != values.size()
                || !NothingType.isNothing(binder.bind(elements.getFirst()).type())) {
            return false;
        }
        return IntStream.range(1, values.size())
                .allMatch(i -> nesting(binder.bind(elements.get(i)).type()) == nesting(values.get(i).type()));
    }

    /** The levels of tuples along the deepest element. */
    private static int nesting(DataType type) {
        return TypeTraits.plain(type) instanceof TupleType tuple
                ? 1 + tuple.elements().stream().mapToInt(Memberships::nesting).max().orElse(0)
                : 0;
    }

    private static int tupleDepth(DataType type) {
        if (!(TypeTraits.plain(type) instanceof TupleType tuple)) {
            return 0;
        }
        return tuple.elements().isEmpty() ? 1 : 1 + tupleDepth(tuple.elements().getFirst());
    }

    /** A tuple is looked up by its members. */
    private List<Bound> members(Bound value) {
        return value.type() instanceof TupleType t && t.elements().size() > 1 ? binder.calls().tupleElements(value)
                : List.of(value);
    }

    private @Nullable Query subquery(Expression right) {
        if (right instanceof Expression.Subquery s) {
            return s.query();
        }
        if (right instanceof Expression.Identifier i && i.parts().size() <= 2 && scope.parameter(i.joined()) == null
                && scope.aliasOf(i.joined()) == null && !isColumn(i) && !isOuterColumn(i)) {
            // x IN table
            QualifiedName name = i.parts().size() == 2 ? QualifiedName.of(i.parts().get(0), i.parts().get(1))
                    : QualifiedName.of(i.parts().getFirst());
            return Query.Select.allOf(FromItem.Table.of(name));
        }
        return null;
    }

    /** A table of that name comes first. */
    private boolean isOuterColumn(Expression.Identifier identifier) {
        QualifiedName name = QualifiedName.of(identifier.joined());
        return scope.commonTable(name.name()) == null && analyzer.context().temporaryTable(name).isEmpty()
                && Optional.of(name.inDatabase(analyzer.context().currentDatabase()))
                        .filter(analyzer.tables()::mayOpen)
                        .flatMap(analyzer.tables()::open)
                        .isEmpty()
                && scope.outerValue(identifier.parts()) != null;
    }

    private boolean isColumn(Expression.Identifier identifier) {
        String joined = identifier.joined();
        if (scope.outerNamed(joined) != null
                || identifier.parts().size() > 1 && binder.identifiers().findAnywhere(identifier.parts()) != null) {
            return true;
        }
        return scope.from().overlay().containsKey(joined) || scope.from()
                .tables()
                .stream()
                .anyMatch(t -> t.column(joined)
                        .isPresent() || t.qualifierLength(identifier.parts()) > 0);
    }

    private static DataType resultType(List<Bound> values) {
        // A tuple is not NULL even if a member is; such a tuple is in no set.
        boolean nullable = values.size() == 1 && values.getFirst().type().isNullable();
        DataType plain = nullable ? new NullableType(NumberType.UINT8) : NumberType.UINT8;
        boolean low = values.size() == 1 && values.getFirst().type() instanceof LowCardinalityType;
        return low ? new LowCardinalityType(plain) : plain;
    }

    private Bound inSubquery(List<Bound> written, Query query, boolean negated, boolean isGlobal) {
        int ownValuesBefore = analyzer.ownValueCount();
        ExpressionSubquery subquery = new ExpressionSubquery(binder, query);
        if (subquery.isCorrelated()) {
            throw subquery.refusal("after IN; use EXISTS");
        }
        PlannedQuery planned = subquery.planned();
        List<DataType> given = memberTypes(written.size(), planned);
        List<Bound> values = IntStream.range(0, given.size())
                .mapToObj(i -> sought(written.get(i), given.get(i)))
                .toList();
        Supplier<Bound> here = () -> membership(written, values, keptOrNewSet(values, planned), negated,
                resultType(written));
        SpreadSelect.Paired paired = scope.pairing("IN", isGlobal, ownValuesBefore).of(planned.node()).orElse(null);
        if (paired == null) {
            if (!isGlobal && planned.node()
                    .steps()
                    .anyMatch(step -> step instanceof ScanNode scan
                            && analyzer.isStored(scan.table()) && scan.table().spread().isEmpty())) {
                analyzer.noteOwnValue();
            }
            return here.get();
        }
        Bound onShards = membership(written, Stream.concat(values.stream(), Stream.of(paired.ownShard())).toList(),
                subquerySet(values, planned, paired), negated,
                TypeTraits.withoutLowCardinality(resultType(written)));
        return Objects.requireNonNull(scope.spread())
                .orAfterMerge(onShards, () -> analyzer.cast(here.get(), onShards.type()));
    }

    /** A text that is no value of the members' type is in no set. Only one that is NULL gives NULL. */
    private Bound membership(List<Bound> written, List<Bound> sought, ValueSet set, boolean negated, DataType type) {
        if (!type.isNullable() || !sought.getFirst().isCall("accurateCastOrNull")
                || sought.getFirst().equals(written.getFirst())) {
            return new Bound.Membership(sought, set, negated, type);
        }
        return analyzer.cast(binder.calls()
                .call("if", List.of(binder.calls().call("isNull", written), Bound.Constant.defaultOf(NothingType.NULL),
                        new Bound.Membership(sought, set, negated, NumberType.UINT8))),
                type);
    }

    /** A text among values of another type is read as one of them. */
    private Bound sought(Bound value, DataType members) {
        DataType type = TypeTraits.plain(members);
        if (StringType.isStringLike(TypeTraits.plain(value.type())) && type.innerTypes().isEmpty()
                && type.canBeNullable() && Supertype.findToCompare(value.type(), type).isEmpty()) {
            return binder.calls()
                    .call("accurateCastOrNull", List.of(value, Literals.of(new Literal.StringLiteral(type.text()))));
        }
        return ComparedTexts.unpadded(value, type, binder.calls());
    }

    private static List<DataType> memberTypes(int count, PlannedQuery planned) {
        List<DataType> given = planned.outputs().stream().map(Bound.Slot::type).toList();
        if (count > 1 && given.size() == 1 && given.getFirst() instanceof TupleType tuple) {
            given = tuple.elements();
        }
        if (given.size() != count) {
            throw new UserException(ErrorCode.NUMBER_OF_COLUMNS_DOESNT_MATCH,
                    "Number of columns in section IN doesn't match. " + count + " at left, " + given.size()
                            + " at right.");
        }
        given.forEach(Memberships::requireOneType);
        return given;
    }

    /** A materialized view keeps the set for its next blocks, for as long as the subquery would give the same rows. */
    private ValueSet keptOrNewSet(List<Bound> values, PlannedQuery planned) {
        QueryContext context = analyzer.context();
        Optional<Object> key = context.subplans()
                .flatMap(_ -> SubplanKey.of(planned.node(),
                        List.of(planned.outputs(), values.stream().map(value -> value.type().text()).toList()),
                        context));
        if (key.isEmpty()) {
            return subquerySet(values, planned, null);
        }
        analyzer.notePerQuery();
        SubplanCache.Use cache = context.subplans().orElseThrow();
        return cache.find(key.get(), ValueSet.class).orElseGet(() -> {
            ValueSet set = subquerySet(values, planned, null);
            cache.keep(key.get(), set, set.sizeBytes());
            return set;
        });
    }

    /** @param paired if not null, the members are those of each shard, with its number as their last value */
    private ValueSet subquerySet(List<Bound> values, PlannedQuery planned, SpreadSelect.@Nullable Paired paired) {
        List<DataType> given = new ArrayList<>(memberTypes(values.size(), planned));
        boolean tuples = given.size() > planned.outputs().size();
        Column[] read = analyzer.run(paired == null ? planned
                : new PlannedQuery(paired.rows(),
                        Stream.concat(planned.outputs().stream(), Stream.of(paired.theirShard())).toList(), List.of()),
                Long.MAX_VALUE);
        Column[] columns = !tuples ? read
                : Stream.concat(((TupleColumn) Columns.full(read[0])).elements().stream(),
                        Stream.of(read).skip(1)).toArray(Column[]::new);
        List<DataType> sought = new ArrayList<>(values.stream().map(Bound::type).toList());
        if (paired != null) {
            given.add(paired.theirShard().type());
            sought.add(paired.theirShard().type());
        }
        return setOf(sought, given, columns);
    }

    /** The rows without NULL that values of the types {@code sought} can equal, in these types. */
    private ValueSet setOf(List<DataType> sought, List<DataType> given, Column[] columns) {
        List<DataType> types = new ArrayList<>();
        Column[] members = Stream.of(columns)
                .map(each -> ColumnShapes.withoutDictionary(Columns.full(each)))
                .toArray(Column[]::new);
        for (int i = 0; i < members.length; i++) {
            DataType from = TypeTraits.plain(TypeTraits.withoutLowCardinality(given.get(i)));
            DataType own = TypeTraits.withoutLowCardinality(sought.get(i));
            // The types of NULL and [] say nothing about the values that they are compared with.
            DataType type = TypeTraits.contains(own, NothingType::isNothing) ? Supertype.toCompare(own, from) : own;
            DataType to = TypeTraits.plain(type);
            SetMembers conversion = new SetMembers(from, to, analyzer.context());
            if (!conversion.isComparable() && !StringType.isStringLike(from)) {
                DataType _ = Supertype.toCompare(to, from); // throws if there is no common type
            }
            BitSet leftOut = new BitSet();
            IntStream.range(0, members[i].rowCount()).filter(members[i]::isNull).forEach(leftOut::set);
            leaveOut(members, leftOut);
            Column converted = conversion.convert(ColumnShapes.withoutNulls(members[i]), leftOut);
            members[i] = type instanceof NullableType ? ColumnShapes.withMask(converted, null) : converted;
            leaveOut(members, leftOut);
            types.add(type);
        }
        return new ValueSet(types, members, members[0].rowCount());
    }

    /** Removes the rows from all columns, and clears them. */
    private static void leaveOut(Column[] columns, BitSet rows) {
        if (!rows.isEmpty()) {
            rows.flip(0, columns[0].rowCount());
            int[] kept = rows.stream().toArray();
            Arrays.setAll(columns, i -> columns[i].gather(kept, kept.length));
            rows.clear();
        }
    }

    /** The set of constant members, or null when one is not constant. */
    private @Nullable ValueSet listSet(List<Bound> values, List<Expression> members) {
        List<DataType> types = values.stream().map(v -> TypeTraits.withoutLowCardinality(v.type())).toList();
        List<ColumnBuilder> builders = new ArrayList<>();
        types.forEach(t -> builders.add(t.newBuilder(members.size())));
        int rows = 0;
        for (Expression member : members) {
            List<Bound> parts = values.size() == 1 ? List.of(binder.bind(member)) : tuple(member, values.size());
            Column[] row = new Column[parts.size()];
            boolean fits = true;
            for (int i = 0; i < row.length && fits; i++) {
                if (!(parts.get(i) instanceof Bound.Constant c)) {
                    return null;
                }
                Column converted = converted(c, types.get(i));
                fits = converted != null;
                if (converted != null) {
                    row[i] = converted;
                }
            }
            if (fits) {
                for (int i = 0; i < row.length; i++) {
                    builders.get(i).appendFrom(row[i], 0);
                }
                rows++;
            }
        }
        return new ValueSet(types, builders.stream().map(ColumnBuilder::build).toArray(Column[]::new), rows);
    }

    private List<Bound> tuple(Expression member, int size) {
        Expression plain = member.withoutAlias();
        List<Expression> elements = plain.untupled();
        List<Bound> bound = elements.size() == 1 ? members(binder.bind(plain)) : binder.bindAll(elements);
        if (bound.size() == 1 && NothingType.isNothing(bound.getFirst().type())) {
            return Collections.nCopies(size, bound.getFirst());
        }
        if (bound.size() != size) {
            throw new UserException(ErrorCode.INCORRECT_ELEMENT_OF_SET,
                    "Incorrect size of tuple in set: " + bound.size()
                            + " instead of " + size);
        }
        return bound;
    }

    /** The member as a value of the type, or null when the type has no such value, so that nothing can equal it. */
    private @Nullable Column converted(Bound.Constant c, DataType type) {
        requireOneType(c.type());
        if (c.value().isNull(0) || NothingType.isNothing(type)) {
            return null;
        }
        if (type instanceof VariantType variant) {
            return VariantCasts.ofConstant(c.type(), c.value(), variant, analyzer.context().serverZone());
        }
        DataType from = TypeTraits.plain(c.type());
        DataType plain = TypeTraits.withoutNullable(type);
        Column value = ColumnShapes.withoutNulls(ColumnShapes.flat(c.value()));
        if (from instanceof TupleType given && plain instanceof TupleType wanted
                && given.elements().size() == wanted.elements().size()) {
            Column tuple = convertedTuple(given, (TupleColumn) value, wanted);
            return tuple != null && type.isNullable() ? ColumnShapes.withMask(tuple, null) : tuple;
        }
        SetMembers members = new SetMembers(from, plain, analyzer.context());
        boolean isText = StringType.isStringLike(from);
        // As in ClickHouse, a time in a list of days stands for its day.
        boolean isExact = members.isComparable() && !isText && !(plain instanceof DateType && TimeType.isTime(from)
                && !(from instanceof DateType));
        BitSet leftOut = new BitSet();
        Column member = isExact ? members.convert(value, leftOut) : cast(value, from, plain);
        if (member != null && isText && NumberRules.isInteger(plain)) {
            member = members.convert(value, leftOut); // the cast wraps '257' around
        }
        return member == null || !leftOut.isEmpty() ? null
                : Columns.full(Casts.of(plain, type, analyzer.context().serverZone()).apply(member));
    }

    /** Null for a name that an Enum lacks. */
    private @Nullable Column cast(Column value, DataType from, DataType to) {
        try {
            return Columns.full(Casts.of(from, to, analyzer.context().serverZone()).apply(value));
        } catch (UserException e) {
            if (e.code() != ErrorCode.UNKNOWN_ELEMENT_OF_ENUM) {
                throw e;
            }
            return null;
        }
    }

    private @Nullable Column convertedTuple(TupleType from, TupleColumn value, TupleType to) {
        List<Column> elements = new ArrayList<>();
        for (int i = 0; i < to.elements().size(); i++) {
            DataType type = to.elements().get(i);
            Column given = value.elements().get(i);
            Column element = given.isNull(0) && type.isNullable() ? Columns.defaults(type, 1).single()
                    : converted(new Bound.Constant(from.elements().get(i), given), type);
            if (element == null) {
                return null;
            }
            elements.add(element);
        }
        return new TupleColumn(elements, 1);
    }

    /** In a set, a Dynamic 1 of one type would not find a 1 of another. */
    private static void requireOneType(DataType type) {
        SchemalessType.refuseAsKey(type, "IN", ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT);
    }

    private Bound array(Bound value, Bound array, boolean negated) {
        requireOneType(array.type());
        if (array instanceof Bound.Constant c) {
            ArrayColumn members = ColumnShapes.compact(c.value());
            DataType element = ((ArrayType) c.type()).element();
            Bound sought = sought(value, element);
            return membership(List.of(value), List.of(sought),
                    setOf(List.of(sought.type()), List.of(element), new Column[] {members.elements()}), negated,
                    resultType(List.of(value)));
        }
        Bound has = binder.calls().call("has", List.of(array, value));
        return negated ? binder.calls().call("not", List.of(has)) : has;
    }

    private Bound anyOf(FunctionCall call, List<Expression> members, boolean negated) {
        Bound value = binder.bind(call.arguments().getFirst());
        List<Bound> equal = new ArrayList<>();
        for (Expression member : members) {
            equal.add(binder.calls().call("equals", List.of(value, binder.bind(member))));
        }
        Bound any = equal.size() == 1 ? equal.getFirst() : binder.calls().call("or", equal);
        return negated ? binder.calls().call("not", List.of(any)) : any;
    }
}
