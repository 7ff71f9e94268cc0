package io.millrace.database.table.mergetree;

import io.millrace.database.table.index.SkipIndex;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.sql.table.TextIndexDefinition;
import java.util.List;
import java.util.Optional;

/** What the analysis of a query knows about a MergeTree table. All of it follows from the table's definition. */
public interface MergeTreeTable extends TableSource {
    MergeTreeDefinition meaning();

    @Override
    default Optional<Expression> samplingKey() {
        return meaning().samplingKey();
    }

    @Override
    default List<TextIndexDefinition> textIndexes() {
        return SkipIndex.textIndexesOf(meaning().layout());
    }

    @Override
    default boolean supportsFinal() {
        return !meaning().variant().isPlain();
    }

    /** A table that is not open. It has no rows. */
    record Empty(MergeTreeDefinition meaning, TableDefinition definition, boolean isFinalByDefault,
            boolean isAlwaysFinal) implements MergeTreeTable {
        public Empty {
            definition = ScannedColumns.withVirtual(definition);
        }

        @Override
        public BlockStream scan(ScanRequest request, QueryContext context) {
            return BlockStream.of(definition.schemaOf(request.columns()), List.of());
        }
    }
}
