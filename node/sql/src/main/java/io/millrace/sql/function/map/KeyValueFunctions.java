package io.millrace.sql.function.map;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.string.StringType;
import java.util.Arrays;
import java.util.List;

/** extractKeyValuePairs: a map from a text such as a log line. */
public final class KeyValueFunctions implements FunctionFamily {
    private static final int MAX_PAIR_DELIMITERS = 8;

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("extractKeyValuePairs", List.of("str_to_map", "mapFromString"),
                (a, c) -> extract("extractKeyValuePairs", a, false, c), Trait.MAY_THROW, Trait.ANY_CASE);
        r.add("extractKeyValuePairsWithEscaping", (a, c) -> extract("extractKeyValuePairsWithEscaping", a, true, c),
                Trait.MAY_THROW);
    }

    private static Resolved extract(String name, List<Argument> a, boolean hasEscapes, FunctionContext c) {
        Signatures.count(name, a, 1, 5);
        Signatures.string(name, a, 0);
        KeyValueScanner.Syntax syntax = syntax(name, a, hasEscapes);
        long maxPairs = c.settings().get(QuerySettings.EXTRACT_KEY_VALUE_PAIRS_MAX_PAIRS_PER_ROW);
        return new Resolved(new MapType(StringType.STRING, StringType.STRING), (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            StringColumnBuilder keys = new StringColumnBuilder(n);
            StringColumnBuilder values = new StringColumnBuilder(n);
            KeyValueScanner scanner = new KeyValueScanner(syntax, in.bytes(), keys, values);
            int[] offsets = new int[n + 1];
            for (int row = 0; row < n; row++) {
                scanner.scan(in.start(row), in.end(row));
                offsets[row + 1] = keys.rowCount();
                int count = offsets[row + 1] - offsets[row];
                if (maxPairs > 0 && count > maxPairs) {
                    throw new UserException(ErrorCode.LIMIT_EXCEEDED, "Function " + name + " found " + count
                            + " pairs in a row, and " + QuerySettings.EXTRACT_KEY_VALUE_PAIRS_MAX_PAIRS_PER_ROW + " is "
                            + maxPairs);
                }
            }
            return MapFunctions.column(offsets, keys.build(), values.build());
        });
    }

    private static KeyValueScanner.Syntax syntax(String name, List<Argument> a, boolean hasEscapes) {
        String separator = option(name, a, 1, ":", 1);
        String delimiters = option(name, a, 2, " ,;", MAX_PAIR_DELIMITERS);
        String quote = option(name, a, 3, "\"", 1);
        if (separator.equals(quote) || delimiters.contains(separator) || delimiters.contains(quote)
                || hasEscapes && (separator + delimiters + quote).contains("\\")) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "A character has two meanings in function " + name + ": '"
                    + separator + "' after a key, '" + delimiters + "' between pairs, '" + quote + "' as the quote");
        }
        String rule = option(name, a, 4, "promote", Integer.MAX_VALUE);
        KeyValueScanner.StrayQuote strayQuote = Arrays.stream(KeyValueScanner.StrayQuote.values())
                .filter(s -> s.name().equalsIgnoreCase(rule))
                .findFirst()
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS, "Argument 5 of function " + name
                        + " must be 'accept', 'invalid' or 'promote', got '" + rule + "'"));
        return new KeyValueScanner.Syntax((byte) separator.charAt(0), delimiters, (byte) quote.charAt(0), strayQuote,
                hasEscapes);
    }

    private static String option(String name, List<Argument> a, int index, String usual, int maxBytes) {
        String given = index < a.size() ? Signatures.constantString(name, a, index) : "";
        if (ByteText.encode(given).length > maxBytes) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Argument " + (index + 1) + " of function " + name
                    + " is longer than " + maxBytes + " bytes: '" + given + "'");
        }
        return given.isEmpty() ? usual : given;
    }
}
