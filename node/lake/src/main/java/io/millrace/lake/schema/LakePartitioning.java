package io.millrace.lake.schema;

import io.millrace.lake.api.LakePartitionField;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Locale;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.types.Types;

/** The partition spec of a new table. */
public final class LakePartitioning {
    private LakePartitioning() {}

    public static PartitionSpec specOf(Schema schema, List<LakePartitionField> fields) {
        PartitionSpec.Builder spec = PartitionSpec.builderFor(schema);
        for (LakePartitionField field : fields) {
            String column = field.column();
            if (field.transform() == LakePartitionField.Transform.IDENTITY
                    && schema.findType(column) instanceof Types.FixedType) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Iceberg cannot partition by the FixedString " + column
                        + ", because pyiceberg could not read the table. Make it a String, or use a bucket");
            }
            try {
                spec = switch (field.transform()) {
                    case IDENTITY -> spec.identity(column);
                    case YEAR -> spec.year(column);
                    case MONTH -> spec.month(column);
                    case DAY -> spec.day(column);
                    case HOUR -> spec.hour(column);
                    case BUCKET -> spec.bucket(column, field.size());
                    case TRUNCATE -> spec.truncate(column, field.size());
                };
                spec.build();
            } catch (ValidationException | IllegalArgumentException e) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Iceberg cannot partition by "
                        + field.transform().name().toLowerCase(Locale.ROOT) + " of " + column + ". " + e.getMessage(),
                        e);
            }
        }
        return spec.build();
    }
}
