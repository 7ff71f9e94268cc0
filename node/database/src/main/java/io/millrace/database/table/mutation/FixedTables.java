package io.millrace.database.table.mutation;

import io.millrace.coordination.codec.Fields;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.TypeName;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.part.ChunkDecoder;
import io.millrace.storage.part.ChunkEncoder;
import io.millrace.values.column.Column;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Values that were computed when a mutation was submitted, as small tables. Filled by one thread, then only read. */
final class FixedTables implements TableResolver {
    private final Map<String, Block> blocks = new LinkedHashMap<>();

    private record Rows(TableDefinition definition, Block block) implements TableSource {
        @Override
        public BlockStream scan(ScanRequest request, QueryContext context) {
            Block picked = SmallRows.pick(block, request.columns());
            return BlockStream.of(picked.schema(), List.of(picked));
        }
    }

    /** Returns a subquery that gives these rows. */
    Expression add(Block rows) {
        String name = "fixed" + blocks.size();
        blocks.put(name, rows);
        return SqlParser.parseExpression("(SELECT * FROM " + name + ")");
    }

    /** Returns a constant with the one value of the column. */
    Expression addValue(DataType type, Column value) {
        Expression subquery = add(
                new Block(new Schema(List.of(new Field("value", type))), List.of(Columns.full(value)), 1));
        return new Expression.Cast(subquery, SqlParser.parseType(type.text()));
    }

    List<TypeName> types() {
        return blocks.values()
                .stream()
                .flatMap(block -> block.schema().fields().stream())
                .map(field -> SqlParser.parseType(field.declaredType().text()))
                .toList();
    }

    @Override
    public Optional<TableSource> table(String database, String name) {
        return Optional.ofNullable(blocks.get(name))
                .map(block -> new Rows(TableDefinition.plain(database, name, "Memory", block.schema().fields()),
                        block));
    }

    /** These tables, and the dictionaries of the node. */
    TableResolver withDictionaries(TableResolver node) {
        return new TableResolver() {
            @Override
            public Optional<TableSource> table(String database, String name) {
                return FixedTables.this.table(database, name);
            }

            @Override
            public TableResolver dictionaries(String function) {
                return node;
            }

            @Override
            public boolean databaseExists(String database) {
                return true;
            }
        };
    }

    @Override
    public boolean databaseExists(String database) {
        return true;
    }

    List<Fields> encode() {
        return blocks.values().stream().map(FixedTables::fields).toList();
    }

    static FixedTables decode(List<Fields> encoded) {
        FixedTables tables = new FixedTables();
        encoded.forEach(table -> tables.add(block(table)));
        return tables;
    }

    /** Each column is a chunk of a part, in Base64. */
    static Fields fields(Block block) {
        List<Fields> columns = new ArrayList<>();
        for (Field field : block.schema().fields()) {
            ByteWriter chunk = new ByteWriter(256);
            new ChunkEncoder().encode(block.column(field.name()), chunk);
            columns.add(fields(field).with("chunk", Base64.getEncoder().encodeToString(chunk.copyBytes())));
        }
        return new Fields().with("rows", block.rowCount()).withObjects("columns", columns);
    }

    static Block block(Fields table) {
        int rowCount = table.intValue("rows");
        List<Fields> columns = table.objects("columns");
        return new Block(new Schema(columns.stream().map(FixedTables::field).toList()), columns.stream()
                .map(each -> new ChunkDecoder().decode(field(each).type(),
                        Base64.getDecoder().decode(each.string("chunk")), rowCount))
                .toList(), rowCount);
    }

    static Fields fields(Field field) {
        return new Fields().with("name", field.name()).with("type", field.declaredType().text());
    }

    static Field field(Fields f) {
        return new Field(f.string("name"), DataTypes.parseDeclared(f.string("type")));
    }
}
