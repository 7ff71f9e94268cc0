package io.millrace.sql.table;

import io.millrace.formats.compression.FileCompression;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Structure;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;

/** The arguments of {@code file(path [, format [, structure [, compression]]])}. Those that are left out or {@code auto} are empty. */
public record FileCall(String path, Optional<String> format, Optional<Schema> structure,
        Optional<FileCompression> compression) {
    public static final String FUNCTION = "file";

    /** @param texts gives the value of an argument, if that is a constant string */
    public static FileCall of(Expression.FunctionCall call, Function<Expression, Optional<String>> texts) {
        Signatures.count(FUNCTION, call.arguments(), 1, 4);
        if (!call.parameters().isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Table function file takes one list of arguments, unlike " + SqlText.format(call));
        }
        List<String> given = call.arguments()
                .stream()
                .map(argument -> texts.apply(argument)
                        .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                                "Table function file takes constant strings, not " + SqlText.format(argument))))
                .toList();
        return of(FUNCTION, given);
    }

    /** The columns that the structure stands for under these settings. Empty if the call has none. */
    public Optional<Schema> columns(SettingValues settings) {
        return structure.map(written -> Structure.asInTable(written.fields(), settings));
    }

    /** @param given the path, and perhaps the format, the structure and the compression */
    static FileCall of(String function, List<String> given) {
        IntFunction<Optional<String>> option = at -> given.stream()
                .skip(at)
                .findFirst()
                .filter(text -> !text.equalsIgnoreCase("auto"));
        return new FileCall(given.getFirst(), option.apply(1),
                option.apply(2).map(text -> new Schema(Structure.parse(text, function, ErrorCode.SYNTAX_ERROR))),
                option.apply(3).flatMap(FileCompression::named));
    }
}
