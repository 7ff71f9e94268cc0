package io.millrace.formats.spreadsheet;

import java.util.List;

/** One pass over the rows of a file. Owned by one thread. */
sealed interface NamedRecords permits SiftedRows, NamedRecords.OfJson {
    /** Moves {@link #record} to the next row. */
    boolean next();

    RecordReader record();

    /** By cell; empty where there is none. JSON gets more as it is read. */
    List<String> names();

    /** Reports, after the last row, what was left out. */
    void report(FileFindings findings);

    record OfJson(JsonRecords record) implements NamedRecords {
        @Override
        public boolean next() {
            return record.next();
        }

        @Override
        public List<String> names() {
            return record.keys();
        }

        @Override
        public void report(FileFindings findings) {
            if (record.skippedLines() > 0) {
                findings.add("left out", FileFindings.counted(record.skippedLines(), "line"),
                        "Comments and code fences");
            }
        }
    }
}
