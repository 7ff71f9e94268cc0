package io.millrace.values.type.state;

import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataTypeParser;
import io.millrace.values.type.string.StringType;
import java.time.ZoneOffset;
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
                parameters.add(parser.peek('\'') ? quoted(parser.string()) : parser.token());
            } while (parser.comma());
            parser.close();
        }
        return new AggregateName(name, parameters);
    }

    /** In the one spelling that a call of the function has too. */
    private static String quoted(String text) {
        ByteSink out = new ByteSink(16);
        StringType.STRING.newWriter(FormatSettings.defaults(ZoneOffset.UTC)).quoted(ColumnShapes.string(text), 0, out);
        return out.copyString();
    }

    public String text() {
        return parameters.isEmpty() ? name : name + "(" + String.join(", ", parameters) + ")";
    }
}
