package io.millrace.formats.spreadsheet;

import java.util.ArrayList;
import java.util.List;

/** What was found out about one file, in the order of finding. Owned by one thread. */
final class FileFindings {
    private final List<ReportRow> rows = new ArrayList<>();

    /** @param reason a sentence without its full stop */
    void add(String name, String value, String reason) {
        rows.add(ReportRow.of("finding", name, value, reason + "."));
    }

    List<ReportRow> rows() {
        return List.copyOf(rows);
    }

    static String counted(long count, String thing) {
        return count + " " + thing + (count == 1 ? "" : "s");
    }
}
