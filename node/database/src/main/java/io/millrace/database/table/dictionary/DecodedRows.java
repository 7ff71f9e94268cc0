package io.millrace.database.table.dictionary;

import io.millrace.database.table.definition.DecodedData;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.input.StreamDecoder;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Schema;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.Function;

/** The rows of a dictionary in the bytes of a file or of an answer. */
final class DecodedRows {
    private static final StreamDecoder.Limits LIMITS = new StreamDecoder.Limits(65_536, 4 << 20,
            StreamDecoder.Limits.DEFAULT.rowSizeBytes());

    private DecodedRows() {}

    /** Opens the bytes. */
    interface Opener {
        InputStream open() throws IOException;
    }

    /** @param unreadable turns a failure into a message for the user */
    static BlockStream of(DictionaryDefinition meaning, FormatSettings defaults, QueryContext context, Opener bytes,
            Function<IOException, UserException> unreadable) {
        Schema columns = meaning.schema();
        StreamDecoder decoder = new StreamDecoder(format(meaning), columns, context.settings().formats(defaults),
                LIMITS,
                () -> new BlockBuilder(columns, 1024, null), null);
        InputStream in;
        try {
            in = bytes.open();
        } catch (IOException e) {
            throw unreadable.apply(e);
        }
        DecodedData data = new DecodedData(decoder, in, context::checkRunning, unreadable);
        return BlockStream.of(columns, () -> Optional.ofNullable(data.next()).map(BlockBuilder::build).orElse(null),
                () -> {
                    try {
                        in.close();
                    } catch (IOException e) {
                        throw unreadable.apply(e);
                    }
                });
    }

    /** @param place the option that says where the bytes are */
    static void check(DictionaryDefinition meaning, String place) {
        DictionaryClauses.Clause source = meaning.clauses().source();
        if (source.option(place).isEmpty() || source.option("FORMAT").isEmpty()) {
            throw meaning.error(ErrorCode.BAD_ARGUMENTS,
                    "SOURCE(" + source.name() + ") needs " + place + " and FORMAT");
        }
        if (!InputFormats.isKnown(format(meaning))) {
            throw meaning.error(ErrorCode.UNKNOWN_FORMAT, "Unknown format " + format(meaning));
        }
        if (!meaning.clauses().expressions().isEmpty()) {
            throw meaning.error(ErrorCode.SUPPORT_IS_DISABLED,
                    "An attribute cannot have an EXPRESSION with SOURCE(" + source.name() + ")");
        }
    }

    static String format(DictionaryDefinition meaning) {
        return meaning.clauses().source().option("FORMAT").orElseThrow();
    }
}
