package io.millrace.sql.group;

import io.millrace.sql.spill.SpillFile;

/** A piece in a temporary file. */
record SpilledPiece(GroupPiece.Form form, SpillFile file, SpillFile.Extent extent) {
    static SpilledPiece write(GroupPiece.Rows rows, SpillFile file) {
        return new SpilledPiece(rows.form(), file, file.append(rows.columns(), rows.rowCount()));
    }

    GroupPiece.Rows read() {
        return new GroupPiece.Rows(form, file.read(extent), null, extent.rowCount());
    }
}
