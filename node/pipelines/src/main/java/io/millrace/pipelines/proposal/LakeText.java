package io.millrace.pipelines.proposal;

import io.millrace.pipelines.naming.LakeRequest;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import java.time.LocalDate;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Writes the statements for the Iceberg table of a design. Pure.
 *
 * @param today the day of the messages' timestamps
 */
record LakeText(TargetDesign design, LakeRequest request, LakeColumns columns, FreeNames names, LocalDate today) {
    /** The Iceberg table's name here. In the lake it has the plain name in either case. */
    QualifiedName name() {
        return request.isBesideTable() ? names.lake() : names.table();
    }

    Proposal.Line table() {
        Optional<String> time = design.lakeTime(today).map(columns::nameOf);
        Map<String, String> settings = new LinkedHashMap<>();
        request.settingsOf(names.table())
                .forEach(setting -> settings.put(setting.name(),
                        SqlText.literal(Objects.requireNonNull(setting.value()))));
        return PipelineText.statement("lake",
                "CREATE TABLE " + SqlText.name(name()) + PipelineText.columns(columns.fields()) + "\nENGINE = "
                        + request.engine(names.table())
                        + time.map(column -> "\nPARTITION BY toRelativeDayNum(" + SqlText.identifier(column) + ")")
                                .orElse("")
                        + PipelineText.settings(settings),
                "Appends every row to the Iceberg table " + request.whereabouts(names.table()) + "."
                        + time.map(column -> " Each day of " + column + ", in UTC, is a partition.").orElse("")
                        + history()
                        + " If that table exists, it keeps its rows. If another group has filled it from this topic, the view is refused."
                        + " This statement tries the address and the keys, so it comes first.");
    }

    private String history() {
        return !design.isReplacing() ? ""
                : " It has all changes: of the rows with one "
                        + String.join(", ", design.rowKey().stream().map(columns::nameOf).toList())
                        + ", take that with the highest " + added(AddedColumn.VERSION) + ", unless "
                        + added(AddedColumn.DELETED) + " is 1.";
    }

    private String added(AddedColumn column) {
        return columns.nameOf(Objects.requireNonNull(design.added().get(column)).name());
    }

    /** It reads the table. Of two views on the Kafka table, the second would miss what is read before it exists. */
    Proposal.Line viewOfTable() {
        return PipelineText.statement("lake_view",
                PipelineText.view(names.lakeView(), name(),
                        "SELECT " + columns.selection().orElse("*") + "\nFROM " + SqlText.name(names.table())),
                "Gives the lake each row that is inserted into the table, exactly once.");
    }

    /** @param query gives the columns of the design */
    String converting(String query) {
        return columns.selection()
                .map(selection -> "SELECT " + selection + "\nFROM\n(\n    " + query.replace("\n", "\n    ") + "\n)")
                .orElse(query);
    }

    /** In place of a query of the rows, which only other engines can read. */
    String progressQuery() {
        return "SELECT unsent_rows, delay_seconds, last_commit_time, last_commit_rows, reason FROM system.iceberg_outboxes"
                + " WHERE database = " + SqlText.string(String.valueOf(name().database())) + " AND table = "
                + SqlText.string(name().name());
    }
}
