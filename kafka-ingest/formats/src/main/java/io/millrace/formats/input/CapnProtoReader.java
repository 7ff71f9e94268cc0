package io.millrace.formats.input;

import io.millrace.formats.capnproto.CapnRowInput;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Schema;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** CapnProto. The schema is loaded for the first message, and again after SYSTEM DROP FORMAT SCHEMA CACHE. */
final class CapnProtoReader extends BinaryRowReader {
    private @Nullable CapnRowInput rows;
    private long generation = -1;

    CapnProtoReader(Schema schema, FormatSettings settings) {
        super(schema, settings);
    }

    @Override
    void bind(BlockBuilder target) {
        super.bind(target);
        if (rows != null) {
            rows.bind(target::column);
        }
    }

    @Override
    int prefix(byte[] b, int p, int end) {
        long current = settings.schemas().generation();
        if (current != generation) {
            try {
                rows = new CapnRowInput(schema, settings, fields::appendOmitted);
            } catch (UserException e) {
                throw DecoderUnavailableException.misconfigured(e); // a missing or wrong schema is not the fault of a message
            }
            rows.bind(fields.target()::column);
            generation = current;
        }
        return p;
    }

    @Override
    int readRow(byte[] b, int p, int end, long rowNumber) {
        if (p == end) {
            return NO_ROW;
        }
        CapnRowInput input = Objects.requireNonNull(rows);
        rowEnd = input.open(b, p, end);
        input.read();
        return rowEnd;
    }
}
