package io.millrace.server.table.engine;

import io.millrace.ingest.block.VirtualColumn;
import io.millrace.ingest.settings.ErrorMode;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.server.catalog.TableEntry;
import io.millrace.server.table.definition.Definitions;
import io.millrace.server.table.definition.TableServices;
import io.millrace.server.table.kafka.KafkaAccess;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.stream.Stream;

/** A Kafka topic as a table. What consumes it is kept apart, since it comes and goes with the views. */
public record KafkaTable(TableEntry entry, TableDefinition definition, KafkaTableSettings settings,
        KafkaAccess access) implements LiveTable {

    static KafkaTable of(TableEntry entry, KafkaTableSettings settings, TableServices services) {
        TableDefinition definition = Definitions.of(entry, virtualColumns(settings.errorMode()));
        Schema columns = new Schema(definition.columns()
                .stream()
                .filter(c -> c.kind() == ColumnDefinition.Kind.PLAIN)
                .map(c -> new Field(c.name(), c.type()))
                .toList());
        return new KafkaTable(entry, definition, settings, new KafkaAccess(entry, settings, columns, services));
    }

    private static List<Field> virtualColumns(ErrorMode mode) {
        return Stream.of(VirtualColumn.values())
                .filter(column -> mode == ErrorMode.STREAM
                        || column != VirtualColumn.RAW_MESSAGE && column != VirtualColumn.ERROR)
                .map(column -> new Field(column.columnName(), column.type()))
                .toList();
    }

    @Override
    public TableSource source() {
        return new TableSource() {
            @Override
            public TableDefinition definition() {
                return definition;
            }

            @Override
            public BlockStream scan(ScanRequest request, QueryContext context) {
                if (!context.setting("stream_like_engine_allow_direct_select").orElse("0").equals("1")) {
                    throw new UserException(ErrorCode.QUERY_NOT_ALLOWED,
                            "Direct select is not allowed. To enable use setting"
                                    + " `stream_like_engine_allow_direct_select`. Or create a materialized view that reads from "
                                    + definition.fullName() + " into a table, and select from that one");
                }
                return access.select(request, context);
            }
        };
    }
}
