package io.millrace.sql.window;

import io.millrace.sql.function.Argument;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberRules;
import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A call of a window function, with the checks of it.
 *
 * @param arguments without LowCardinality; an interval is a constant number of seconds
 * @param frame null if none is written
 */
public record WindowUse(String name, List<Argument> arguments, @Nullable WindowFrame frame, boolean isOrdered,
        ZoneId serverZone) {
    public WindowUse {
        arguments = List.copyOf(arguments);
    }

    DataType type(int index) {
        return arguments.get(index).type();
    }

    WindowFrame frameOrDefault() {
        return frame == null ? WindowFrame.DEFAULT : frame;
    }

    void require(boolean holds, String what) {
        if (!holds) {
            throw refusal(ErrorCode.BAD_ARGUMENTS, what);
        }
    }

    void requireInteger(int index) {
        require(NumberRules.isInteger(type(index)) && TypeTraits.isLongBacked(type(index)),
                "needs an integer as argument " + (index + 1) + ", not " + type(index).text());
    }

    void requireWholePartition() {
        require(frame == null || frame.isWhole(),
                "takes no other frame than UNBOUNDED PRECEDING to UNBOUNDED FOLLOWING");
    }

    UserException refusal(ErrorCode code, String what) {
        return new UserException(code, "Window function " + name + " " + what);
    }
}
