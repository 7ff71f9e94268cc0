package io.millrace.pipelines.topic;

import io.millrace.database.table.definition.SmallRows;
import io.millrace.pipelines.proposal.ParsedSample;
import io.millrace.pipelines.proposal.RejectedMessage;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.sql.table.TopicCall;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.UUID;

/** The table of {@code kafkaSample}: the rows of a sample, with the virtual columns of a Kafka table. Any thread. */
record SampleRows(Schema columns, ParsedSample parsed) implements TableSource {
    @Override
    public TableDefinition definition() {
        List<Field> all = parsed.rows().schema().fields();
        return new TableDefinition("_table_function", TopicCall.Kind.SAMPLE.function(), new UUID(0, 0), "KafkaSample",
                columns.fields().stream().map(field -> ColumnDefinition.plain(field.name(), field.type())).toList(),
                all.subList(columns.size(), all.size()), List.of(), List.of(), null);
    }

    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        if (!parsed.rejected().isEmpty()) {
            RejectedMessage first = parsed.rejected().getFirst();
            context.notice("The sample leaves out " + parsed.rejected().size()
                    + " messages that cannot be parsed, such as the one at"
                    + " offset " + first.message().offset() + " of partition " + first.message().partition() + ": "
                    + first.error());
        }
        Block rows = SmallRows.pick(parsed.rows(), request.columns());
        context.addRead(rows.rowCount(), rows.sizeBytes());
        return BlockStream.of(rows.schema(), List.of(rows));
    }
}
