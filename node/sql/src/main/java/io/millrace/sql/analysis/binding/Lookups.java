package io.millrace.sql.analysis.binding;

import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.DictionaryTable;
import io.millrace.sql.table.KeySearch;
import io.millrace.sql.table.KeyedRows;
import io.millrace.sql.table.LookupTable;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableOpener;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls that name a table: {@code joinGet}, IN with a Set table, {@code cluster}. A query sees one state of the table. */
public final class Lookups {
    private static final LookupTable.Purpose LEFT_ANY = new LookupTable.Purpose.Joining(FromItem.JoinStrictness.ANY,
            FromItem.JoinKind.LEFT);

    private final ExpressionBinder binder;
    private final Analyzer analyzer;

    public Lookups(ExpressionBinder binder) {
        this.binder = binder;
        this.analyzer = binder.scope().analyzer();
    }

    /** A Join table has dropped the rows that its own kind of JOIN does not need. */
    public static void checkJoin(FromItem.Join join, @Nullable TableSource right) {
        if (right instanceof LookupTable table
                && table.purpose() instanceof LookupTable.Purpose.Joining(var strictness, var kind)) {
            FromItem.JoinStrictness written = Objects.requireNonNullElse(join.strictness(),
                    FromItem.JoinStrictness.ALL);
            boolean isLeftImplied = join.kind() == FromItem.JoinKind.INNER
                    && (written == FromItem.JoinStrictness.SEMI || written == FromItem.JoinStrictness.ANTI);
            if (written != strictness || (isLeftImplied ? FromItem.JoinKind.LEFT : join.kind()) != kind) {
                throw new UserException(ErrorCode.INCOMPATIBLE_TYPE_OF_JOIN,
                        "Table " + table.definition().fullName() + " can be joined only with " + strictness + " " + kind
                                + " JOIN");
            }
        }
    }

    Bound joinGet(Expression.FunctionCall call) {
        Signatures.count(call.name(), call.arguments(), 3, Integer.MAX_VALUE);
        analyzer.resolver().requireTables(call.name());
        QualifiedName name = tableName(call);
        TableSource source = analyzer.tables()
                .open(name)
                .orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_TABLE, "Table " + name + " does not exist"));
        if (!(source instanceof LookupTable table && table.purpose() instanceof LookupTable.Purpose.Joining)) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    call.name() + " needs a Join table, but " + name + " is not one");
        }
        if (!table.purpose().equals(LEFT_ANY)) {
            throw new UserException(ErrorCode.INCOMPATIBLE_TYPE_OF_JOIN,
                    call.name() + " needs Join(ANY, LEFT, …), but " + name + " is another kind");
        }
        Principal reader = analyzer.context().principal();
        String database = Objects.requireNonNull(name.database());
        reader.requireUnfiltered(database, name.name());
        analyzer.awaitKafka(name);
        KeyedRows rows = analyzer.lookup(table);
        String column = text(call, binder.bind(call.arguments().get(1)));
        reader.requireColumns(Privilege.SELECT, database, name.name(),
                Stream.concat(Stream.of(column), rows.keys().stream().map(Field::name)).toList());
        if (!isValue(rows, column)) {
            throw new UserException(ErrorCode.NO_SUCH_COLUMN_IN_TABLE,
                    "Table " + name + " has no column " + column + " outside its key");
        }
        Signatures.count(call.name(), call.arguments(), 2 + rows.keys().size());
        List<Bound> keys = binder.bindAll(call.arguments().subList(2, call.arguments().size()));
        for (int i = 0; i < keys.size(); i++) {
            Field key = rows.keys().get(i);
            if (!TypeTraits.plain(keys.get(i).type()).equals(TypeTraits.plain(key.type()))) {
                throw new UserException(ErrorCode.TYPE_MISMATCH,
                        "Key " + key.name() + " of " + name + " is " + key.type().text() + ", but "
                                + call.name() + " got " + keys.get(i).type().text());
            }
        }
        Bound value = value(table.definition(), () -> rows, column, keys);
        return call.name().equals("joinGetOrNull") ? orNull(has(table.definition(), () -> rows, keys), value) : value;
    }

    /** {@code values IN name} by the index of a Set table; null for another table, for one that the reader may see only in part, and if the types need a wider set. */
    @Nullable
    Bound membership(List<Bound> values, Expression.Identifier written, boolean isNegated) {
        QualifiedName name = nameOf(written.parts());
        if (binder.scope().commonTable(written.joined()) != null
                || analyzer.context().temporaryTables().containsKey(written.joined())
                || !analyzer.tables().seesWhole(name)
                || !(analyzer.tables().open(name).orElse(null) instanceof LookupTable table
                        && table.purpose() instanceof LookupTable.Purpose.Membership)) {
            return null;
        }
        analyzer.awaitKafka(name);
        KeyedRows rows = analyzer.lookup(table);
        if (!values.stream()
                .map(value -> TypeTraits.withoutLowCardinality(value.type()))
                .toList()
                .equals(rows.keys().stream().map(key -> TypeTraits.plain(key.type())).toList())) {
            return null;
        }
        Bound has = has(table.definition(), () -> rows, values);
        return isNegated ? binder.calls().call("not", List.of(has)) : has;
    }

    private static boolean isValue(KeyedRows rows, String column) {
        return rows.schema().indexOf(column) >= 0 && rows.keys().stream().noneMatch(key -> key.name().equals(column));
    }

    /** The one that the first argument names. */
    DictionaryTable dictionary(Expression.FunctionCall call) {
        TableOpener dictionaries = dictionaries(call);
        QualifiedName name = tableName(call);
        dictionaries.principal().require(new Need(Privilege.DICT_GET, GrantTarget.table(name)));
        dictionaries.principal().requireUnfiltered(Objects.requireNonNull(name.database()), name.name());
        return dictionaryIn(dictionaries, name);
    }

    private TableOpener dictionaries(Expression.FunctionCall call) {
        return new TableOpener(analyzer.resolver().dictionaries(call.name()), analyzer.context().principal());
    }

    private static DictionaryTable dictionaryIn(TableOpener dictionaries, QualifiedName name) {
        if (dictionaries.find(name).orElse(null) instanceof DictionaryTable dictionary) {
            return dictionary;
        }
        throw new UserException(ErrorCode.BAD_ARGUMENTS, "Dictionary " + name + " does not exist");
    }

    /** What {@code dictionary(name)} reads. Either dictGet or SELECT allows that. */
    public FromItem.Table behindDictionary(FromItem.Function function) {
        Signatures.count(function.call().name(), function.call().arguments(), 1);
        TableOpener dictionaries = dictionaries(function.call());
        QualifiedName name = tableName(function.call());
        if (!dictionaries.mayOpen(name)) {
            dictionaries.principal().require(new Need(Privilege.DICT_GET, GrantTarget.table(name)));
        }
        TableDefinition found = dictionaryIn(dictionaries, name).definition();
        return new FromItem.Table(QualifiedName.of(found.database(), found.name()), function.alias(), false, null);
    }

    /** @param search asked only when there is a key, so that a check of a definition loads nothing */
    Bound value(TableDefinition table, Supplier<KeySearch> search, String column, List<Bound> keys) {
        DataType type = table.column(column).orElseThrow().type();
        return call("column " + column + " of " + table.fullName(), keys,
                new Resolved(type, (columns, rowCount) -> rowCount == 0 ? type.newBuilder(0).build()
                        : search.get().values(column, columns, rowCount)));
    }

    Bound has(TableDefinition table, Supplier<KeySearch> search, List<Bound> keys) {
        return call("key in " + table.fullName(), keys,
                new Resolved(NumberType.UINT8,
                        (columns, rowCount) -> rowCount == 0 ? ColumnShapes.ofBytes(new byte[0], 0)
                                : search.get().has(columns, rowCount)));
    }

    /** The value itself, if its type cannot be NULL. */
    Bound orNull(Bound condition, Bound value) {
        return TypeTraits.plain(value.type()).canBeNullable()
                ? binder.calls().call("if", List.of(condition, value, Bound.Constant.defaultOf(NothingType.NULL)))
                : value;
    }

    /** @param name calls with the same name and keys are computed once */
    private Bound call(String name, List<Bound> keys, Resolved resolved) {
        analyzer.notePerQuery();
        analyzer.context().stayOnOneThread(); // the first row loads the table, with the memory of the query
        return binder.calls().call(ArrayCalls.definition(name, resolved, false), keys);
    }

    /** The first argument: a name, or a constant string. */
    private QualifiedName tableName(Expression.FunctionCall call) {
        Expression first = call.arguments().getFirst();
        return nameOf(first instanceof Expression.Identifier name && binder.scope().aliasOf(name.joined()) == null
                ? name.parts()
                : List.of(text(call, binder.bind(first)).split("\\.", -1)));
    }

    private QualifiedName nameOf(List<String> parts) {
        if (parts.size() > 2 || parts.contains("")) {
            throw new UserException(ErrorCode.SYNTAX_ERROR,
                    "'" + String.join(".", parts) + "' is not the name of a table");
        }
        return QualifiedName.of(parts.size() == 2 ? parts.getFirst() : analyzer.context().currentDatabase(),
                parts.getLast());
    }

    static String text(Expression.FunctionCall call, Bound argument) {
        if (argument instanceof Bound.Constant constant && constant.type() == StringType.STRING) {
            return new Argument(constant.type(), constant.value()).string();
        }
        throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                "Names must be constant strings in " + QueryLine.of(call));
    }
}
