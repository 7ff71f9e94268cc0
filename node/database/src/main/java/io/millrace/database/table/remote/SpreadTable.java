package io.millrace.database.table.remote;

import io.millrace.database.table.distributed.ForwardedSource;
import io.millrace.database.table.mergetree.ScannedColumns;
import io.millrace.sql.access.Principal;
import io.millrace.sql.execution.Fragments;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.sql.table.TableSpread;
import io.millrace.sql.table.TextIndexDefinition;
import java.util.List;
import java.util.Optional;

/**
 * A table whose rows are on several nodes. Any thread.
 *
 * @param local      what it is on one shard; empty for a table function
 * @param takesFinal of a table function
 */
record SpreadTable(TableDefinition definition, ClusterSpread nodes, Optional<ForwardedSource> local,
        boolean takesFinal) implements TableSource {
    SpreadTable {
        if (local.isPresent()) {
            definition = ScannedColumns.withVirtual(definition); // a shard whose table has no parts refuses them
        }
    }

    @Override
    public Optional<TableSpread> spread() {
        return Optional.of(nodes);
    }

    @Override
    public List<QualifiedName> destinations() {
        return local.map(ForwardedSource::destinations).orElse(List.of());
    }

    @Override
    public TableSource openedFor(Principal principal) {
        return new SpreadTable(definition, nodes, local.map(table -> table.openedFor(principal)), takesFinal);
    }

    @Override
    public Runnable checkBeside(QualifiedName other, QueryContext context) {
        return new Colocation(nodes.reads(), QualifiedName.of(definition.database(), definition.name()), other,
                context);
    }

    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        return Fragments.scan(this, request, context);
    }

    @Override
    public boolean supportsFinal() {
        return local.map(table -> table.supportsFinal() || table.mergedTables().isPresent()).orElse(takesFinal);
    }

    @Override
    public List<Expression> sortingKey() {
        return local.map(ForwardedSource::sortingKey).orElseGet(definition::sortingKey);
    }

    @Override
    public List<TextIndexDefinition> textIndexes() {
        return local.map(ForwardedSource::textIndexes).orElse(List.of());
    }

    @Override
    public Optional<Expression> samplingKey() {
        return local.flatMap(ForwardedSource::samplingKey);
    }
}
