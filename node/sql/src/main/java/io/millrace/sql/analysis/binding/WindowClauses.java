package io.millrace.sql.analysis.binding;

import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Window;
import io.millrace.sql.window.RangeKey;
import io.millrace.sql.window.WindowFrame;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberRules;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Looks up the named windows of one SELECT, and checks frames. */
final class WindowClauses {
    private final Map<String, Window> named = new HashMap<>();
    private final ExpressionBinder binder;

    /** A window can extend those that are defined before it. */
    WindowClauses(List<Window.Definition> definitions, ExpressionBinder binder) {
        this.binder = binder;
        for (Window.Definition definition : definitions) {
            require(named.put(definition.name(), resolve(definition.window())) == null,
                    "Window " + definition.name() + " is defined twice");
        }
    }

    /** The same window with its base written out. */
    Window resolve(Window window) {
        String name = window.base();
        if (name == null) {
            return window;
        }
        Window base = named.get(name);
        if (base == null) {
            throw refusal("Window " + name + " is not defined");
        }
        if (window.isBare()) {
            return base;
        }
        require(base.frame() == null, "Window " + name + " has a frame, so it cannot be extended");
        require(window.partitionBy().isEmpty(), "A window that extends " + name + " cannot have PARTITION BY");
        require(window.orderBy().isEmpty() || base.orderBy().isEmpty(), "Window " + name + " has ORDER BY already");
        return new Window(null, false, base.partitionBy(), base.orderBy().isEmpty() ? window.orderBy() : base.orderBy(),
                window.frame());
    }

    WindowFrame frame(Window.Extent written, List<DataType> orderTypes) {
        WindowFrame frame = new WindowFrame(written.isRange(), offset(written.start()), offset(written.end()));
        require(frame.start() != WindowFrame.UNBOUNDED, "A frame cannot start at UNBOUNDED FOLLOWING");
        require(frame.end() != -WindowFrame.UNBOUNDED, "A frame cannot end at UNBOUNDED PRECEDING");
        require(frame.start() <= frame.end() && written.start().side().compareTo(written.end().side()) <= 0,
                "A frame cannot end before it starts");
        if (frame.needsKey()) {
            require(orderTypes.size() == 1, "RANGE with an offset needs one ORDER BY key, not " + orderTypes.size());
            if (!RangeKey.accepts(orderTypes.getFirst())) {
                throw ExpressionBinder
                        .notSupported("RANGE with an offset over a key of type " + orderTypes.getFirst().text());
            }
        }
        return frame;
    }

    private long offset(Window.Edge edge) {
        Expression written = edge.offset();
        long distance = written == null ? WindowFrame.UNBOUNDED : distance(written);
        return switch (edge.side()) {
            case PRECEDING -> -distance;
            case CURRENT -> 0;
            case FOLLOWING -> distance;
        };
    }

    private long distance(Expression written) {
        if (binder.calls().intervalOf(written) == null && binder.bind(written) instanceof Bound.Constant constant
                && NumberRules.isInteger(constant.type()) && TypeTraits.isLongBacked(constant.type())) {
            long distance = LongInput.of(constant.value(), constant.type()).at(0);
            if (distance >= 0 && distance <= Integer.MAX_VALUE) {
                return distance;
            }
        }
        throw refusal("The offset of a frame must be a constant integer from 0 to " + Integer.MAX_VALUE + ", not "
                + QueryLine.of(written));
    }

    private void require(boolean holds, String message) {
        if (!holds) {
            throw refusal(message);
        }
    }

    private UserException refusal(String message) {
        return binder.calls().refusal(ErrorCode.BAD_ARGUMENTS, message);
    }
}
