package io.millrace.server.http;

import io.millrace.formats.layout.OutputStatistics;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.column.StringColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** Lines of text under the names TabSeparated and CSV, enough to see which was chosen. */
final class PlainEncodings implements OutputEncodings {

    @Override
    public OutputEncoding open(String format, Schema schema, SettingValues settings, long clientRevision) {
        return switch (format) {
            case "TabSeparated", "TSV", "TabSeparatedRaw" ->
                new Lines("TabSeparated", "text/tab-separated-values; charset=UTF-8");
            case "CSV" -> new Lines("CSV", "text/csv; charset=UTF-8; header=absent");
            default -> throw new UserException(ErrorCode.UNKNOWN_FORMAT, "Unknown format " + format);
        };
    }

    private record Lines(String formatName, String contentType) implements OutputEncoding {
        @Override
        public void begin(OutputStream out) {
            // no header
        }

        @Override
        public void block(Block block, OutputStream out) throws IOException {
            StringColumn column = (StringColumn) block.column(0);
            for (int row = 0; row < block.rowCount(); row++) {
                out.write(column.stringAt(row).getBytes(StandardCharsets.UTF_8));
                out.write('\n');
            }
        }

        @Override
        public void end(OutputStatistics statistics, OutputStream out) {
            // no footer
        }
    }
}
