package io.millrace.sql.syntax;

import java.util.Objects;

/**
 * {@code toTime} has two meanings. In stored definitions it moves a DateTime to 1970-01-02, and keys and views of earlier releases rely
 * on that. With {@code use_legacy_to_time = 0} it converts to the type Time, so it then gets another name before it is run or stored.
 */
public final class ToTimeCalls {
    public static final String CONVERSION = "_toTime";
    private static final String WRITTEN = "toTime";

    private ToTimeCalls() {}

    /** @param isLegacy {@code use_legacy_to_time}; the SETTINGS of a SELECT override it */
    public static Statement renamed(Statement statement, boolean isLegacy) {
        return SyntaxTrees.any(statement, ToTimeCalls::isCall) ? (Statement) renamed((Record) statement, isLegacy)
                : statement;
    }

    /** The name of a function in the name of a result column. */
    public static String asWritten(String function) {
        return function.equals(CONVERSION) ? WRITTEN : function;
    }

    /** With a time zone there is only the old meaning. */
    private static boolean isCall(Record node) {
        return node instanceof Expression.FunctionCall call && call.name().equals(WRITTEN)
                && call.arguments().size() == 1;
    }

    private static Record renamed(Record node, boolean isLegacyOutside) {
        boolean isLegacy = node instanceof Query.Select select ? isLegacy(select, isLegacyOutside) : isLegacyOutside;
        Record copy = SyntaxTrees.replaceBelow(node, Record.class, each -> renamed(each, isLegacy));
        return !isLegacy && isCall(copy) && copy instanceof Expression.FunctionCall call
                ? new Expression.FunctionCall(CONVERSION, call.parameters(), call.arguments())
                : copy;
    }

    private static boolean isLegacy(Query.Select select, boolean otherwise) {
        return select.settings()
                .stream()
                .filter(setting -> setting.name().equals("use_legacy_to_time") && setting.value() != null)
                .map(setting -> SqlText.expression(Objects.requireNonNull(setting.value())).matches("'?(1|true)'?"))
                .reduce(otherwise, (_, later) -> later);
    }
}
