package io.millrace.folders.statement;

import io.millrace.database.system.TypedRows;
import io.millrace.folders.plan.Plan;
import io.millrace.folders.plan.RowFacts;
import io.millrace.folders.plan.Step;
import io.millrace.sql.syntax.SecretText;
import io.millrace.values.type.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The answer of SYSTEM PLAN FOLDER and SYSTEM APPLY FOLDER. {@code docs/reference/folders.md} describes it. Used once. */
final class PlanRows {
    private static final List<String> COLUMNS = List.of("kind String", "object String", "text String", "id String",
            "statement String", "loss String",
            "is_long UInt8", "rows Int64", "bytes Int64");

    private final List<List<Object>> rows = new ArrayList<>();

    void add(String kind, String object, String text) {
        rows.add(List.of(kind, object, text, "", "", "", false, -1L, -1L));
    }

    void add(String kind, Step step, Optional<RowFacts.Size> size) {
        rows.add(List.of(kind, step.object().toString(), step.reason(), step.id(), step.text(), step.loss(),
                step.isLong(),
                size.map(RowFacts.Size::rowCount).orElse(-1L), size.map(RowFacts.Size::sizeBytes).orElse(-1L)));
    }

    void addRemarks(Plan plan) {
        plan.mistakes()
                .forEach(mistake -> add("mistake", mistake.place().toString(),
                        SecretText.hideInQuery(mistake.error().describe())));
        plan.remarks()
                .forEach(remark -> add(remark.kind().name().toLowerCase(Locale.ROOT), remark.object().toString(),
                        remark.text()));
    }

    Block block() {
        return TypedRows.block(COLUMNS, rows);
    }
}
