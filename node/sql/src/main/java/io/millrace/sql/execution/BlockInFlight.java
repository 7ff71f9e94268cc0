package io.millrace.sql.execution;

import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.ParsedTexts;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A view's source table, standing for nothing but one block, which may be in pieces. */
final class BlockInFlight implements TableSource, ParsedTexts {
    private final TableDefinition definition;
    private final List<Block> pieces;
    private final Set<String> read = ConcurrentHashMap.newKeySet();
    private final Map<String, List<List<String>>> jsonPaths = new ConcurrentHashMap<>();

    BlockInFlight(TableDefinition definition, Block block) {
        this(definition, List.of(block));
    }

    /** @param pieces at least one, all of one schema */
    BlockInFlight(TableDefinition definition, List<Block> pieces) {
        this.definition = definition;
        this.pieces = pieces;
    }

    /** Names of the columns that were asked for. */
    Set<String> read() {
        return read;
    }

    /** By column: the paths of JSON for which {@link #spansOf} was asked. */
    Map<String, List<List<String>>> jsonPaths() {
        return jsonPaths;
    }

    @Override
    public Optional<Field> spansOf(String column, List<List<String>> paths) {
        jsonPaths.putIfAbsent(column, paths);
        return SharedSpans.find(pieces.getFirst().schema(), column);
    }

    @Override
    public TableDefinition definition() {
        return definition;
    }

    @Override
    public boolean isInFlight() {
        return true;
    }

    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        for (String name : request.columns()) {
            read.add(name);
            if (pieces.getFirst().schema().indexOf(name) < 0) {
                throw new IllegalStateException(
                        "block in flight of " + definition.fullName() + " lacks column " + name);
            }
        }
        return BlockStream.scanning(pieces, request, context);
    }
}
