package io.millrace.database.session;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Rows in memory that one session, or one statement, can see. Owned by the request that holds the session. */
public final class TemporaryTable implements TableSource, AutoCloseable {
    public static final String ENGINE = "Memory";

    private final TableDefinition definition;
    private final Optional<TableEntry> entry;
    private final Allowance memory;
    private final List<Block> blocks = new ArrayList<>();

    /**
     * @param entry what CREATE said; empty for an external table
     * @param memory counts the rows; takes ownership
     */
    public TemporaryTable(String name, List<ColumnDefinition> columns, Optional<TableEntry> entry, Allowance memory) {
        this.definition = new TableDefinition("", name, UUID.randomUUID(), ENGINE, columns, List.of(), List.of(),
                List.of(), null);
        this.entry = entry;
        this.memory = memory;
    }

    /** A table that comes with a statement. */
    public static TemporaryTable external(String name, Schema schema, Allowance memory) {
        return new TemporaryTable(name,
                schema.fields()
                        .stream()
                        .map(field -> ColumnDefinition.plain(field.name(), field.declaredType()))
                        .toList(),
                Optional.empty(), memory);
    }

    /** The temporary table that a name means to a statement, if any. */
    public static Optional<TemporaryTable> find(QualifiedName name, QueryContext context) {
        return context.temporaryTable(name).map(TemporaryTable.class::cast);
    }

    public Optional<TableEntry> entry() {
        return entry;
    }

    @Override
    public TableDefinition definition() {
        return definition;
    }

    /** @throws UserException MEMORY_LIMIT_EXCEEDED (241); INCORRECT_DATA (117) unless the block has exactly the stored columns */
    public void add(Block block) {
        Schema stored = definition.schemaOf(
                definition.columns().stream().filter(ColumnDefinition::isStored).map(ColumnDefinition::name).toList());
        if (!block.schema().equals(stored)) {
            throw new UserException(ErrorCode.INCORRECT_DATA,
                    "The blocks of table " + definition.name() + " differ in their columns");
        }
        if (block.rowCount() > 0) {
            memory.hold(block.sizeBytes());
            blocks.add(block);
        }
    }

    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        Schema schema = definition.schemaOf(request.columns());
        List<Block> picked = blocks.stream()
                .map(block -> new Block(schema, request.columns().stream().map(block::column).toList(),
                        block.rowCount()))
                .toList();
        picked.forEach(block -> context.addRead(block.rowCount(), block.sizeBytes()));
        return BlockStream.of(schema, picked);
    }

    @Override
    public Optional<Long> exactRowCount() {
        return Optional.of(blocks.stream().mapToLong(Block::rowCount).sum());
    }

    /** Drops the rows and gives their memory back. The table can be filled again. */
    @Override
    public void close() {
        blocks.clear();
        memory.close();
    }

    /** Whether the statement names a temporary table. Then it must not reach a hidden table of the same name. */
    public static boolean isTargetOf(DdlStatement statement, QueryContext context) {
        return statement instanceof DdlStatement.CreateTable create && create.temporary()
                || statement instanceof DdlStatement.Drop drop && drop.temporary()
                || targets(statement).anyMatch(name -> context.temporaryTable(name).isPresent());
    }

    private static Stream<QualifiedName> targets(DdlStatement statement) {
        return switch (statement) {
            case DdlStatement.Drop s when s.kind() == DdlStatement.EntityKind.TABLE -> s.names().stream();
            case DdlStatement.Detach s when s.kind() == DdlStatement.EntityKind.TABLE -> Stream.of(s.name());
            case DdlStatement.Truncate s -> Stream.of(s.name());
            case DdlStatement.AlterTable s -> Stream.of(s.name());
            case DdlStatement.DeleteFrom s -> Stream.of(s.name());
            case DdlStatement.Optimize s -> Stream.of(s.name());
            case DdlStatement.Exchange s -> Stream.of(s.left(), s.right());
            case DdlStatement.Rename s -> s.pairs().stream().map(DdlStatement.RenamePair::from);
            default -> Stream.empty();
        };
    }
}
