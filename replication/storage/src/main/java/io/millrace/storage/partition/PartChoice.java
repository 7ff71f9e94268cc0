package io.millrace.storage.partition;

import io.millrace.coordination.log.PartFact;
import io.millrace.storage.detached.PartFolder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Optional;

/** The parts that a command takes: one by its name, those of a table partition, or all. */
public record PartChoice(Optional<String> partition, Optional<String> name) {
    public static final PartChoice ALL = in(Optional.empty());

    public static PartChoice in(Optional<String> partition) {
        return new PartChoice(partition, Optional.empty());
    }

    public static PartChoice named(String name) {
        if (!PartFolder.isName(name)) {
            throw new UserException(ErrorCode.BAD_DATA_PART_NAME, "'" + name + "' is not the name of a part");
        }
        return new PartChoice(Optional.empty(), Optional.of(name));
    }

    boolean hasPart(PartFact part) {
        return partition.map(part.tablePartition()::equals).orElse(true)
                && name.map(wanted -> wanted.equals(part.name())).orElse(true);
    }

    boolean hasFolder(PartFolder part) {
        return partition.map(part.partition()::equals).orElse(true) && name.map(part.name()::equals).orElse(true);
    }
}
