package io.millrace.database.table.dictionary;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.input.StreamDecoder;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The rows of a dictionary in the bytes of a file or of an answer. Used by one thread. */
final class DecodedRows implements BlockStream {
    private static final int CHUNK_BYTES = 64 << 10;
    private static final StreamDecoder.Limits LIMITS = new StreamDecoder.Limits(65_536, 4 << 20,
            StreamDecoder.Limits.DEFAULT.rowSizeBytes());

    private final Schema schema;
    private final StreamDecoder decoder;
    private final QueryContext context;
    private final InputStream in;
    private final Function<IOException, UserException> unreadable;
    private final byte[] chunk = new byte[CHUNK_BYTES];
    private boolean isAtEnd;

    /** Opens the bytes. */
    interface Opener {
        InputStream open() throws IOException;
    }

    /** @param unreadable turns a failure into a message for the user */
    DecodedRows(DictionaryDefinition meaning, FormatSettings defaults, QueryContext context, Opener bytes,
            Function<IOException, UserException> unreadable) {
        Schema columns = meaning.schema();
        this.schema = columns;
        this.decoder = new StreamDecoder(format(meaning), columns, context.settings().formats(defaults), LIMITS,
                () -> new BlockBuilder(columns, 1024, null), null);
        this.context = context;
        this.unreadable = unreadable;
        try {
            this.in = bytes.open();
        } catch (IOException e) {
            throw unreadable.apply(e);
        }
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

    @Override
    public Schema schema() {
        return schema;
    }

    @Override
    public @Nullable Block next() {
        while (true) {
            BlockBuilder rows = decoder.next();
            if (rows != null) {
                Block block = rows.build();
                if (block.rowCount() > 0) {
                    return block;
                }
            } else if (isAtEnd) {
                return null;
            } else {
                feed();
            }
        }
    }

    private void feed() {
        context.checkRunning();
        try {
            int length = in.read(chunk);
            isAtEnd = length < 0;
            if (isAtEnd) {
                decoder.finish();
            } else {
                decoder.feed(chunk, 0, length);
            }
        } catch (IOException e) {
            throw unreadable.apply(e);
        }
    }

    @Override
    public void close() {
        try {
            in.close();
        } catch (IOException e) {
            throw unreadable.apply(e);
        }
    }
}
