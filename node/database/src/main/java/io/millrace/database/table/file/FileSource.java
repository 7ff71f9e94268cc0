package io.millrace.database.table.file;

import io.millrace.database.file.DataFile;
import io.millrace.database.file.FileSet;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.TargetColumns;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.OmittedMask;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanPredicate;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTimeType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Files as a table. They are listed anew for each scan, and read one after the other. Immutable. */
final class FileSource implements TableSource {
    private static final LowCardinalityType TEXT = new LowCardinalityType(StringType.STRING);
    private static final DataType TIME = new DateTimeType(null);
    static final List<Field> VIRTUAL = List.of(new Field("_path", TEXT), new Field("_file", TEXT),
            new Field("_size", new NullableType(NumberType.UINT64)), new Field("_time", new NullableType(TIME)));

    private final TableDefinition definition;
    private final FileEncoding encoding;
    private final Function<QueryContext, FileSet> files;
    private final Optional<TargetColumns> defaults;

    /** @param defaults computes the DEFAULT of a field that a row lacks; empty if no column has one */
    FileSource(TableDefinition table, FileEncoding encoding, Function<QueryContext, FileSet> files,
            Optional<TargetColumns> defaults) {
        this.definition = Definitions.withVirtual(table, VIRTUAL);
        this.encoding = encoding;
        this.files = files;
        this.defaults = defaults;
    }

    @Override
    public TableDefinition definition() {
        return definition;
    }

    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        FileSet all = files.apply(context);
        try {
            List<DataFile> read = request.predicate()
                    .map(predicate -> wanted(all.files(), predicate))
                    .orElseGet(all::files);
            all.expect(read, encoding.isColumnar());
            return new Scan(request.columns(), all, read.iterator(), context);
        } catch (RuntimeException e) {
            all.close();
            throw e;
        }
    }

    /** Leaves out the files that a condition on the virtual columns excludes. */
    private List<DataFile> wanted(List<DataFile> all, ScanPredicate predicate) {
        Map<String, ScanPredicate.Ranges> ranges = new HashMap<>();
        for (Field field : definition.virtualColumns()) {
            if (predicate.columns().contains(field.name()) && !all.isEmpty()) {
                Column values = virtualColumn(field.name(), all);
                ranges.put(field.name(), new ScanPredicate.Ranges(values, values));
            }
        }
        return ranges.isEmpty() ? all : predicate.mayMatch(ranges, all.size()).stream().mapToObj(all::get).toList();
    }

    /** A row for each file. */
    private static Column virtualColumn(String name, List<DataFile> files) {
        return switch (name) {
            case "_path" -> texts(files, DataFile::path);
            case "_file" -> texts(files, DataFile::name);
            case "_size" -> numbers(files, NumberType.UINT64, DataFile::sizeBytes);
            default -> numbers(files, TIME, file -> Math.clamp(file.modifiedAt().getEpochSecond(), 0, 0xFFFF_FFFFL));
        };
    }

    private static Column texts(List<DataFile> files, Function<DataFile, String> value) {
        return ColumnShapes.toDictionary(TEXT,
                Columns.concat(StringType.STRING, files.stream().map(value).map(ColumnShapes::string).toList()));
    }

    private static Column numbers(List<DataFile> files, DataType type, ToLongFunction<DataFile> value) {
        return ColumnShapes.withMask(
                ColumnShapes.ofLongs(type, files.stream().mapToLong(value).toArray(), files.size()),
                new byte[files.size()]);
    }

    private final class Scan implements BlockStream {
        private final Schema schema;
        /** The columns that are decoded. */
        private final List<ColumnDefinition> read;
        private final FileSet all;
        private final Iterator<DataFile> rest;
        private final QueryContext context;
        private @Nullable DataFile file;
        private @Nullable DecodedFile rows;

        Scan(List<String> wanted, FileSet all, Iterator<DataFile> files, QueryContext context) {
            Map<String, DataType> types = new HashMap<>();
            definition.virtualColumns().forEach(field -> types.put(field.name(), field.type()));
            definition.columns().forEach(column -> types.put(column.name(), column.type()));
            this.schema = new Schema(
                    wanted.stream().map(name -> new Field(name, Objects.requireNonNull(types.get(name)))).toList());
            List<ColumnDefinition> needed = definition.columns()
                    .stream()
                    .filter(column -> !encoding.isColumnar() || defaults.isPresent() || wanted.contains(column.name()))
                    .toList();
            this.read = needed.isEmpty() ? definition.columns().subList(0, 1) : needed;
            this.all = all;
            this.rest = files;
            this.context = context;
        }

        @Override
        public Schema schema() {
            return schema;
        }

        @Override
        public @Nullable Block next() {
            while (rows != null || rest.hasNext()) {
                DataFile current = rows == null ? rest.next() : Objects.requireNonNull(file);
                file = current;
                Optional<Block> block = OpenedFile.naming(current, () -> nextOf(current));
                if (block.isPresent()) {
                    context.addRead(block.get().rowCount(), block.get().sizeBytes());
                    return shown(block.get(), current);
                }
                closeFile();
            }
            return null;
        }

        private Optional<Block> nextOf(DataFile current) {
            if (rows == null) {
                rows = OpenedFile.of(current, encoding, context::checkRunning).map(this::decode).orElse(null);
            }
            return Optional.ofNullable(rows).map(DecodedFile::next).map(full -> {
                OmittedMask omitted = full.omitted();
                Block block = full.build();
                return omitted == null ? block : defaults.orElseThrow().complete(block, omitted);
            });
        }

        private DecodedFile decode(OpenedFile bytes) {
            Schema columns = Definitions.declaredSchema(read);
            boolean[] hasDefault = new boolean[read.size()];
            for (int i = 0; i < hasDefault.length; i++) {
                hasDefault[i] = read.get(i).expression() != null;
            }
            try {
                return new DecodedFile(bytes, encoding, columns,
                        () -> new BlockBuilder(columns, 1024,
                                defaults.isPresent() ? new OmittedMask(hasDefault) : null),
                        context);
            } catch (RuntimeException e) {
                bytes.close();
                throw e;
            }
        }

        private Block shown(Block block, DataFile current) {
            List<Column> columns = new ArrayList<>();
            for (Field field : schema.fields()) {
                columns.add(block.schema().indexOf(field.name()) >= 0 ? block.column(field.name())
                        : new ConstColumn(virtualColumn(field.name(), List.of(current)), block.rowCount()).copyFull());
            }
            return new Block(schema, columns, block.rowCount());
        }

        @Override
        public void close() {
            try (all) {
                closeFile();
            }
        }

        private void closeFile() {
            DecodedFile open = rows;
            rows = null;
            if (open != null) {
                open.close();
            }
        }
    }
}
