package io.millrace.lake.iceberg;

import io.millrace.lake.api.LakeDescription;
import io.millrace.lake.api.LakePartitionField;
import io.millrace.lake.data.PartitionNumbers;
import io.millrace.lake.data.PartitionedFiles;
import io.millrace.lake.schema.LakePartitioning;
import io.millrace.lake.schema.LakeTypes;
import io.millrace.lake.schema.MatchedColumns;
import io.millrace.lake.schema.ValueChecks;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Field;
import java.time.ZoneOffset;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Refuses rows that could never be written, while their source can still get the error. No I/O. Owned by one thread. */
public final class FitRows {
    private final MatchedColumns columns;
    /** By the position of the column. A binary one has none. */
    private final SortedMap<Integer, ValueChecks> checks = new TreeMap<>();
    private final PartitionNumbers partitions;
    private final boolean truncates;

    public FitRows(LakeDescription description) {
        org.apache.iceberg.Schema schema = LakeTypes.schemaOf(description);
        this.columns = new MatchedColumns(description.columns(), schema);
        List<Field> fields = description.columns().fields();
        for (int i = 0; i < fields.size(); i++) {
            if (!LakeTypes.isBinary(fields.get(i), description)) {
                checks.put(i, new ValueChecks(fields.get(i), description.key().isPresent()));
            }
        }
        this.partitions = new PartitionNumbers(columns, LakePartitioning.specOf(schema, description.partitioning()));
        this.truncates = description.partitioning()
                .stream()
                .anyMatch(field -> field.transform() == LakePartitionField.Transform.TRUNCATE);
    }

    /** As {@link #check}, but the error also has these columns of the first row that does not fit. */
    void checkNaming(List<String> key, Block block) {
        try {
            check(block);
        } catch (UserException e) {
            if (block.rowCount() > 1) {
                checkNaming(key, block.slice(0, block.rowCount() / 2));
                checkNaming(key, block.slice(block.rowCount() / 2, block.rowCount()));
            }
            throw block.rowCount() > 1 || key.isEmpty() ? e
                    : e.withDetail(". The Iceberg table gets no change until this row is mended: "
                            + key.stream()
                                    .map(name -> name + " = " + firstValue(block, name))
                                    .collect(Collectors.joining(", ")));
        }
    }

    private static String firstValue(Block block, String column) {
        ByteSink text = new ByteSink(16);
        block.schema()
                .field(block.schema().indexOf(column))
                .type()
                .newWriter(FormatSettings.defaults(ZoneOffset.UTC))
                .quoted(Columns.full(block.column(column)), 0, text);
        return text.copyString();
    }

    /** @throws UserException with the value, its column and the remedy */
    public void check(Block block) {
        List<Column> values = columns.columnsOf(block);
        checks.forEach((position, check) -> check.check(values.get(position)));
        // Of the transforms, only truncation can fail.
        if (truncates || block.rowCount() > PartitionedFiles.MAX_PARTITIONS) {
            partitions.clear();
            partitions.assign(values, block.rowCount());
            if (partitions.count() > PartitionedFiles.MAX_PARTITIONS) {
                throw new UserException(ErrorCode.TOO_MANY_PARTS,
                        "A block for an Iceberg table has rows of " + partitions.count()
                                + " partitions, and each needs a file. The limit is " + PartitionedFiles.MAX_PARTITIONS
                                + ". Partition by a day, or by a bucket, in place of single values");
            }
        }
    }
}
