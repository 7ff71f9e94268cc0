package io.millrace.values.type.state;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DataTypeParser;
import io.millrace.values.type.TypeFamily;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/** Reads the text of both types. */
public final class StateFamilies {
    private StateFamilies() {}

    /** Loaded at the first use. */
    private static final class Provided {
        static final Optional<StateFunctions> FUNCTIONS = ServiceLoader
                .load(StateFunctions.class, StateFunctions.class.getClassLoader())
                .findFirst();
    }

    public static List<TypeFamily> families() {
        return List.of(TypeFamily.named("AggregateFunction", StateFamilies::state),
                TypeFamily.named("SimpleAggregateFunction", StateFamilies::simpleState));
    }

    private static StateFunctions functions() {
        return Provided.FUNCTIONS.orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_AGGREGATE_FUNCTION,
                "This program was built without aggregate functions"));
    }

    private static DataType state(DataTypeParser parser) {
        parser.open("AggregateFunction");
        AggregateName first = AggregateName.read(parser);
        boolean hasVersion = Character.isDigit(first.name().charAt(0)) && parser.comma();
        AggregateName function = hasVersion ? AggregateName.read(parser) : first;
        StateType type = functions().stateType(function, arguments(parser));
        int version = type.format().version();
        if (hasVersion && version != 0 && !first.text().equals(Integer.toString(version))) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Version " + first.text() + " of the states of "
                    + function.name() + " is not supported; use " + type.text());
        }
        return type;
    }

    private static DataType simpleState(DataTypeParser parser) {
        parser.open("SimpleAggregateFunction");
        AggregateName function = AggregateName.read(parser);
        List<DataType> arguments = arguments(parser);
        if (arguments.size() != 1) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    "SimpleAggregateFunction takes a function and one type, not " + arguments.size());
        }
        return functions().simpleStateType(function, arguments.getFirst());
    }

    private static List<DataType> arguments(DataTypeParser parser) {
        List<DataType> types = new ArrayList<>();
        while (parser.comma()) {
            types.add(parser.type().valueType());
        }
        parser.close();
        return types;
    }
}
