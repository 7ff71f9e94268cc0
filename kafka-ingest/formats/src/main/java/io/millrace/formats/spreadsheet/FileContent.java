package io.millrace.formats.spreadsheet;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.values.type.Field;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The rows of a file whose spelling is known. Owned by one thread. */
public sealed interface FileContent permits SurveyedText, TypedContent {
    /** Those that the file fills; none if it is empty. */
    List<Field> columns();

    /** Empty if only reading it would tell. */
    OptionalLong rowCount();

    /**
     * Begins to read. The result gives block after block, and then null.
     *
     * @param builders makes empty blocks of {@link #columns}
     */
    Supplier<@Nullable FileBlock> blocks(int mostRows, Supplier<BlockBuilder> builders);
}
