package io.millrace.sql.syntax;

import java.util.function.UnaryOperator;

/**
 * Whether SQL is written to be stored or to be shown. Stored text never changes, because nodes of different releases compare it. Shown
 * text follows ClickHouse in a few more details. Owned by one call of {@link SqlText}.
 */
final class TextStyle {
    private final boolean isShown;
    private UnaryOperator<String> spelling;
    private boolean isAmongArguments;

    private TextStyle(boolean isShown, UnaryOperator<String> spelling) {
        this.isShown = isShown;
        this.spelling = spelling;
    }

    static TextStyle stored() {
        return new TextStyle(false, UnaryOperator.identity());
    }

    static TextStyle shown(UnaryOperator<String> spelling) {
        return new TextStyle(true, spelling);
    }

    boolean isShown() {
        return isShown;
    }

    String function(String written) {
        return spelling.apply(written);
    }

    /** For an expression that gives a column its name: another spelling would be another column. */
    void keepSpelling(Runnable writer) {
        UnaryOperator<String> outer = spelling;
        spelling = UnaryOperator.identity();
        writer.run();
        spelling = outer;
    }

    /** @param areSeveral whether the call has more than one argument */
    void arguments(boolean areSeveral, Runnable writer) {
        boolean outer = isAmongArguments;
        isAmongArguments |= areSeveral;
        writer.run();
        isAmongArguments = outer;
    }

    /** ClickHouse puts IN into parentheses anywhere inside a call with several arguments. */
    boolean enclosesMembership() {
        return isShown && isAmongArguments;
    }
}
