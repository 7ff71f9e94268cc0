package io.millrace.sql.analysis;

import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.binding.Matchers;
import io.millrace.sql.analysis.binding.ResultNames;
import io.millrace.sql.analysis.scope.ScopeTable;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.syntax.Expression;
import io.millrace.values.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;

/** The list of SELECT: asterisks expanded, names given. */
final class SelectItems {

    /** A column of the result. */
    record Item(String name, Bound value) {}

    private final SelectScope scope;
    private final ExpressionBinder binder;
    private final ResultNames names;

    SelectItems(SelectScope scope, ExpressionBinder binder) {
        this.scope = scope;
        this.binder = binder;
        this.names = new ResultNames(scope, binder.matchers());
    }

    List<Item> bind(List<Expression> columns) {
        List<Item> items = new ArrayList<>();
        for (Expression column : columns) {
            if (Matchers.isMatcher(column)) {
                binder.matchers().match(column).forEach(m -> items.add(item(m)));
            } else {
                items.add(new Item(names.of(column), binder.bind(column)));
            }
        }
        if (items.isEmpty()) {
            throw scope.error(ErrorCode.EMPTY_LIST_OF_COLUMNS_QUERIED, "Empty list of columns in projection");
        }
        return items;
    }

    private Item item(Matchers.Match match) {
        Bound value = match.value();
        if (value == null) {
            String name = match.column().isEmpty() ? names.of(match.expression()) : match.prefix() + match.column();
            return new Item(name, binder.bind(match.expression()));
        }
        ScopeTable table = match.table();
        return new Item(table == null ? match.column() : names.of(table, match.column()), value);
    }
}
