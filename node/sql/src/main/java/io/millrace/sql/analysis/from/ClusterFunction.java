package io.millrace.sql.analysis.from;

import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.scope.FromClause;
import io.millrace.sql.analysis.scope.NamedColumn;
import io.millrace.sql.analysis.scope.ScopeTable;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.builtin.BuiltInFunctions;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.ClusterCall;
import io.millrace.sql.table.ClusterCall.Reach;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSpread;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Field;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The arguments of {@code cluster}, {@code clusterAllReplicas}, {@code remote} and {@code remoteSecure}. */
final class ClusterFunction {
    static final NamedColumn FIRST_SHARD = new NamedColumn(TableSpread.SHARD_NUMBER, NumberType.UINT32, false,
            () -> Bound.Constant.of(NumberType.UINT32, 1));

    private final FromItem.Function function;
    private final ExpressionBinder binder;
    private final QueryContext context;
    private final Deque<Expression> unread;
    private final FromItem source;
    private final ClusterCall call;

    ClusterFunction(FromItem.Function function, ExpressionBinder binder) {
        this.function = function;
        this.binder = binder;
        this.context = binder.scope().analyzer().context();
        this.unread = new ArrayDeque<>(function.call().arguments());
        Reach reach = switch (function.call().name()) {
            case "cluster" -> Reach.SHARDS;
            case "clusterAllReplicas" -> Reach.ALL_NODES;
            case "remote" -> Reach.ADDRESSES;
            default -> Reach.SECURE_ADDRESSES;
        };
        boolean hasAddresses = reach == Reach.ADDRESSES || reach == Reach.SECURE_ADDRESSES;
        Signatures.count(function.call().name(), function.call().arguments(), hasAddresses ? 1 : 0,
                hasAddresses ? 6 : 4);
        Expression first = unread.poll(); // there is one cluster, under any name
        String addresses = hasAddresses && first != null ? text(first, "addresses") : "";
        this.source = readSource();
        if (hasAddresses) {
            readLogin();
        }
        Optional<Expression> key = Optional.ofNullable(unread.poll());
        if (!unread.isEmpty()) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    "Table function " + function.call().name() + " takes no argument after the sharding key");
        }
        this.call = switch (source) {
            case FromItem.Table table ->
                new ClusterCall(reach, addresses, SqlText.name(table.name()), Optional.of(table.name()), key);
            case FromItem.QuerySource view ->
                new ClusterCall(reach, addresses, "view(" + SqlText.format(view.query()) + ")", Optional.empty(), key);
            default -> new ClusterCall(reach, addresses, SqlText.format(((FromItem.Function) source).call()),
                    Optional.empty(), key);
        };
    }

    /** What it reads of one node. */
    FromItem source() {
        return source;
    }

    ClusterCall call() {
        return call;
    }

    boolean isOfMerge() {
        return source instanceof FromItem.Function inner && inner.call().name().equals("merge");
    }

    private FromItem readSource() {
        if (unread.peek() instanceof Expression.FunctionCall inner
                && BuiltInFunctions.registry().find(inner.name()) == null) {
            unread.remove();
            if (function.isFinal() && !inner.name().equals("merge")) {
                throw new UserException(ErrorCode.ILLEGAL_FINAL,
                        "Table function " + inner.name() + " does not support FINAL");
            }
            return inner.name().equals("view") && inner.arguments().size() == 1
                    && inner.arguments().getFirst() instanceof Expression.Subquery(Query query)
                            ? new FromItem.QuerySource(query, function.alias())
                            : new FromItem.Function(null, inner, function.alias(), function.isFinal());
        }
        List<String> parts = new ArrayList<>(unread.isEmpty() ? List.of("system", "one") : List.of());
        while (!unread.isEmpty() && parts.size() < 2) {
            Expression argument = unread.remove();
            parts.addAll(argument instanceof Expression.Identifier name ? name.parts()
                    : List.of(text(argument, "table").split("\\.", parts.isEmpty() ? 2 : 1)));
        }
        if (parts.size() > 2 || parts.getLast().isEmpty()) {
            throw new UserException(ErrorCode.SYNTAX_ERROR,
                    "'" + String.join(".", parts) + "' is not the name of a table");
        }
        String database = parts.size() == 1 || parts.getFirst().isEmpty() ? context.currentDatabase()
                : parts.getFirst();
        return new FromItem.Table(QualifiedName.of(database, parts.getLast()), function.alias(), function.isFinal(),
                null);
    }

    /** Nodes trust each other's logins, so the password is not needed. Another user would need a password check. */
    private void readLogin() {
        if (!(unread.peek() instanceof Literal.StringLiteral user)) {
            return;
        }
        unread.remove();
        if (!user.value().equals(context.currentUser())) {
            throw new UserException(ErrorCode.ACCESS_DENIED,
                    "Table function " + function.call().name() + " reads as the query's own user, "
                            + context.currentUser() + ", and cannot log in as another. Leave out user and password");
        }
        if (unread.peek() instanceof Literal.StringLiteral) {
            unread.remove();
        }
    }

    private String text(Expression argument, String what) {
        Bound value = argument instanceof Expression.Identifier ? null : binder.bind(argument);
        if (value instanceof Bound.Constant constant && constant.type() == StringType.STRING) {
            return ConstantValues.of(constant, Expression.FunctionCall.of(function.call().name())).toString();
        }
        throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                "The " + what + " of table function " + function.call().name() + " must be a constant string");
    }

    /** The source, read on this node alone, with the number of the shard. */
    FromClause asFirstShard(FromClause local) {
        ScopeTable table = local.tables().getFirst();
        if (table.column(TableSpread.SHARD_NUMBER).isPresent()) {
            return local;
        }
        List<NamedColumn> columns = new ArrayList<>(table.columns());
        columns.add(FIRST_SHARD);
        return local.shownAs(new ScopeTable("table_function", table.qualifiers(), function.call().name(), columns));
    }

    /** The shards know nothing of the columns that the reader may not read. Here they are denied, as in the source itself. */
    FromClause withHiddenOf(FromClause local, FromClause shards) {
        ScopeTable table = shards.tables().getFirst();
        List<NamedColumn> columns = new ArrayList<>(table.columns());
        columns.replaceAll(column -> local.tables()
                .getFirst()
                .column(column.name())
                .map(own -> tracedTo(own, column))
                .orElse(column));
        for (NamedColumn column : local.tables().getFirst().columns()) {
            GrantTarget hiddenIn = column.hiddenIn();
            if (hiddenIn != null) {
                columns.add(column.hidden(hiddenIn, () -> {
                    throw context.principal()
                            .denial("SELECT(" + SqlText.identifier(column.name()) + ") ON " + hiddenIn.text());
                }));
            }
        }
        return shards.shownAs(table.withColumns(columns));
    }

    /** The columns that the reader may read of the source on this node, and the number of the shard. Each node computes those that {@code *} lacks. */
    TableDefinition definitionLike(FromClause local, List<Expression> sortingKey) {
        List<ColumnDefinition> ordinary = new ArrayList<>();
        List<Field> others = new ArrayList<>();
        for (NamedColumn column : local.tables().getFirst().columns()) {
            if (column.isHidden()) {
                continue;
            }
            if (column.inStar()) {
                ordinary.add(ColumnDefinition.plain(column.name(), column.value().get().declaredType()));
            } else if (!column.name().equals(TableSpread.SHARD_NUMBER)) {
                others.add(new Field(column.name(), column.type()));
            }
        }
        if (ordinary.stream().noneMatch(column -> column.name().equals(TableSpread.SHARD_NUMBER))) {
            others.add(new Field(TableSpread.SHARD_NUMBER, NumberType.UINT32));
        }
        QualifiedName name = call.table().orElseGet(() -> QualifiedName.of("_table_function", function.call().name()));

        return new TableDefinition(String.valueOf(name.database()), name.name(), new UUID(0, 0), "Distributed",
                ordinary, others, sortingKey, List.of(), null);
    }

    /** The column of the shards, which searches treat as they treat this node's column. */
    private NamedColumn tracedTo(NamedColumn own, NamedColumn column) {
        return new NamedColumn(column.name(), column.type(), column.inStar(), () -> {
            Bound value = column.value().get();
            if (value instanceof Bound.Slot slot) {
                binder.scope().analyzer().origins().noteCopy(slot, () -> List.of(own.value().get()));
            }
            return value;
        }, column.isFallback(), column.hiddenIn());
    }
}
