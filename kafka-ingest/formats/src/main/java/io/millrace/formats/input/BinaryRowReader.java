package io.millrace.formats.input;

import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.Schema;

/** What the binary formats with typed values share: every error has its row, and a bad row can be skipped once its end is known. */
abstract class BinaryRowReader extends RowReader {
    private static final int UNKNOWN = -1;

    /** {@link #readRow} sets this as early as it can. */
    int rowEnd;

    BinaryRowReader(Schema schema, FormatSettings settings) {
        super(schema, settings);
    }

    /** As {@link #row}, but may also throw {@link UserException}. */
    abstract int readRow(byte[] b, int p, int end, long rowNumber);

    @Override
    final int row(byte[] b, int p, int end, long rowNumber) {
        at = p;
        rowEnd = UNKNOWN;
        try {
            return readRow(b, p, end, rowNumber);
        } catch (UserException e) {
            if (e.isOfStatement()) {
                throw e;
            }
            throw new ParseFailure(e.code(), String.valueOf(e.getMessage()), p);
        }
    }

    @Override
    ParseFailure atRow(ParseFailure e, long rowNumber) {
        return e.with("(at row " + rowNumber + ")");
    }

    @Override
    final boolean canResync() {
        return rowEnd != UNKNOWN;
    }

    @Override
    final int resync(byte[] b, int rowStart, int p, int end) {
        return rowEnd;
    }
}
