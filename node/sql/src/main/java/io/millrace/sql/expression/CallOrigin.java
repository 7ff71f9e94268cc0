package io.millrace.sql.expression;

import io.millrace.sql.function.Argument;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.type.DataType;
import java.util.List;

/**
 * All that went into the kernel of a call, besides the query's zone and time. Another node makes the same kernel of it. The arguments
 * of a call do not tell that: a rule may have put a constant where there was a column.
 */
public sealed interface CallOrigin {
    /** The registry's function of the call's name. */
    record BuiltIn(List<Argument> arguments, SettingValues settings) implements CallOrigin {
        public BuiltIn {
            arguments = List.copyOf(arguments);
        }
    }

    /** A conversion that analysis has added. */
    record Converted(DataType from) implements CallOrigin {}

    /** A constant that only a shard knows, such as {@code hostName()}. The name of the call is its SQL. */
    record OnShard() implements CallOrigin {}
}
