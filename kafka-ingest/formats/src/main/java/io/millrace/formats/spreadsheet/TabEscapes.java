package io.millrace.formats.spreadsheet;

import java.util.List;
import java.util.function.Supplier;

/** Databases write a tab in a cell as {@code \t}; spreadsheets leave backslashes as they are. */
final class TabEscapes {
    private TabEscapes() {}

    /** Looks at all of a tab-separated text. */
    static boolean areUsed(Supplier<byte[]> text) {
        DelimitedRecords records = new DelimitedRecords(text,
                new DelimitedRecords.Dialect('\t', DelimitedRecords.NONE, false));
        boolean isOfDatabase = false;
        Excerpt first = null;
        while (records.next()) {
            for (int cell = 0; cell < records.count; cell++) {
                if (records.isNull(cell, List.of())) {
                    isOfDatabase = true;
                    continue;
                }
                for (int p = records.from[cell]; p < records.to[cell]; p++) {
                    if (records.bytes[p] == '\\') {
                        int next = ++p < records.to[cell] ? records.bytes[p] : 't';
                        if ("\\'tnrbf0".indexOf(next) < 0) {
                            return false;
                        }
                        isOfDatabase |= next == '\\' || next == '\'';
                        first = first == null ? new Excerpt(records.line, "", records.text(cell)) : first;
                    }
                }
            }
        }
        if (first != null && !isOfDatabase) {
            throw new OpenQuestion(LoadOption.ESCAPES, first,
                    "has a backslash, which may begin an escape such as \\n or stand for itself", "backslash", "none");
        }
        return first != null;
    }
}
