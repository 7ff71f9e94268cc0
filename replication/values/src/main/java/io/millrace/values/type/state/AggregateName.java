package io.millrace.values.type.state;

import io.millrace.values.text.TextEscapes;
import io.millrace.values.type.DataTypeParser;
import java.util.ArrayList;
import java.util.List;

/**
 * An aggregate function as a type names it: {@code quantilesIf(0.5, 0.9)}.
 *
 * @param parameters SQL literals
 */
public record AggregateName(String name, List<String> parameters) {
    public AggregateName {
        parameters = List.copyOf(parameters);
    }

    static AggregateName read(DataTypeParser parser) {
        String name = parser.token();
        List<String> parameters = new ArrayList<>();
        if (parser.skip('(') && !parser.skip(')')) {
            do {
                parameters.add(parser.peek('\'') ? TextEscapes.quote(parser.string()) : parser.token());
            } while (parser.comma());
            parser.close();
        }
        return new AggregateName(name, parameters);
    }

    public String text() {
        return parameters.isEmpty() ? name : name + "(" + String.join(", ", parameters) + ")";
    }
}
