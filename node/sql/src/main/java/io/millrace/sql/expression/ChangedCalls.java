package io.millrace.sql.expression;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Trait;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringInput;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.number.NumberType;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the calls that release 0.4, with format level 8, may compute in another way. Nodes of that release must not be given them. Pure. */
public final class ChangedCalls {
    private static final Pattern MULTI_LINE = Pattern.compile("\\(\\?[a-zA-Z]*m");
    private static final Pattern EXTRACTS_JSON = Pattern.compile("(JSON|simpleJSON|visitParam)Extract");

    private ChangedCalls() {}

    /** Looks only at this part of an expression, and not at the calls below it. */
    public static boolean isOne(Bound part) {
        if (!(part instanceof Bound.Call call && call.origin() instanceof CallOrigin.BuiltIn origin)) {
            return false;
        }
        // Analysis adds the tokenizer of a text index to searches that release 0.4 ran without it.
        boolean hasTokenizer = (call.isCall("hasAnyTokens") || call.isCall("hasAllTokens"))
                && call.arguments().size() > 2;
        boolean isOtherCast = call.function().has(Trait.CONVERTS) && (origin.settings()
                .get(QuerySettings.CAST_KEEP_NULLABLE)
                || TypeTraits.contains(call.type(), type -> type instanceof JsonType json && json.hasTypedParents()));
        return hasTokenizer || isOtherCast || extractsFloat(call) || !call.formats().isEmpty()
                || isCorrected(call.function().name())
                || origin.arguments().stream().flatMap(ChangedCalls::textsOf).anyMatch(ChangedCalls::isMultiLine);
    }

    /** That release did not take the JSON string "Infinity" for a number. */
    private static boolean extractsFloat(Bound.Call call) {
        return EXTRACTS_JSON.matcher(call.function().name()).lookingAt()
                && TypeTraits.contains(call.type(), type -> type == NumberType.FLOAT32 || type == NumberType.FLOAT64);
    }

    /** That release found other parameters in URLs. */
    public static boolean isCorrected(String function) {
        return function.startsWith("extractURLParameter");
    }

    /** That release found other beginnings of lines with {@code (?m)}. */
    public static boolean isMultiLine(String pattern) {
        return MULTI_LINE.matcher(pattern).find();
    }

    private static Stream<String> textsOf(Argument argument) {
        Column value = argument.constant() instanceof ArrayColumn array ? array.elements() : argument.constant();
        return value != null && ColumnShapes.withoutNulls(ColumnShapes.flat(value)) instanceof StringColumn texts
                ? IntStream.range(0, texts.rowCount()).mapToObj(StringInput.of(texts)::string)
                : Stream.empty();
    }
}
