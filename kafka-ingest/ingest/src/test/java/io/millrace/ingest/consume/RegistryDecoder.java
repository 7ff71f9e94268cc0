package io.millrace.ingest.consume;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.input.RowDecoder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.UnknownSchemaException;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.function.Predicate;

/** JSONEachRow that needs a schema registry, which a test can take away. It fails late, after it has appended the rows. */
final class RegistryDecoder implements RowDecoder {
    static final String WHY = "the schema registry does not answer";

    /** Which messages cannot be decoded now. */
    Predicate<String> isAwayFor = _ -> false;
    /** The messages whose schema the registry says it does not have. */
    Predicate<String> isUnknown = _ -> false;
    int refusals;
    private final RowDecoder json = InputFormats.decoder("JSONEachRow", TestNode.SCHEMA,
            FormatSettings.defaults(ZoneOffset.UTC));

    @Override
    public int decode(byte[] source, int from, int length, BlockBuilder target) {
        int rows = json.decode(source, from, length, target);
        if (isAwayFor.test(new String(source, from, length, StandardCharsets.UTF_8))) {
            refusals++;
            throw new DecoderUnavailableException(WHY, null);
        }
        if (isUnknown.test(new String(source, from, length, StandardCharsets.UTF_8))) {
            refusals++;
            throw new UserException(ErrorCode.INCORRECT_DATA, "not found", new UnknownSchemaException("not found", 0));
        }
        return rows;
    }

    @Override
    public void resetErrors() {
        json.resetErrors();
    }

    @Override
    public long skippedRowCount() {
        return json.skippedRowCount();
    }
}
