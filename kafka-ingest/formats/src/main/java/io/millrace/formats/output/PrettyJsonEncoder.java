package io.millrace.formats.output;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;

/** PrettyJSONEachRow: an indented object for each row. */
final class PrettyJsonEncoder implements BlockEncoder {
    private final Schema schema;
    private final Writers writers;
    private final JsonCells cells;
    private final ByteSink value = new ByteSink(64);

    PrettyJsonEncoder(Schema schema, FormatSettings settings) {
        if (settings.isOn(FormatSetting.OUTPUT_FORMAT_JSON_ARRAY_OF_ROWS)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "PrettyJSONEachRow does not support output_format_json_array_of_rows");
        }
        this.schema = schema;
        this.writers = new Writers(schema, settings, false);
        this.cells = new JsonCells(settings, false, false);
    }

    @Override
    public void write(Block block, ByteSink out) {
        writers.start(block);
        for (int row = 0; row < block.rowCount(); row++) {
            for (int i = 0; i < schema.size(); i++) {
                out.put(i == 0 ? "{\n    " : ",\n    ");
                cells.string(schema.field(i).name(), out);
                out.put(": ");
                value.clear();
                cells.pretty(writers, i, row, 1, value);
                putWithSpaces(out);
            }
            out.put("\n}\n");
        }
    }

    /** Values are indented with tabs. Those in strings are escaped. */
    private void putWithSpaces(ByteSink out) {
        for (int at = 0; at < value.length(); at++) {
            if (value.array()[at] == '\t') {
                out.put("    ");
            } else {
                out.put(value.array()[at]);
            }
        }
    }

    @Override
    public String contentType() {
        return "application/x-ndjson; charset=UTF-8";
    }
}
