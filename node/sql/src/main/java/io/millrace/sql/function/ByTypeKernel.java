package io.millrace.sql.function;

import io.millrace.values.column.Column;

/**
 * A kernel that looks at a Dynamic argument only through {@code DynamicGroups}. So that argument may also come as
 * {@code UnpackedDynamic}.
 *
 * @param place of the argument
 */
public record ByTypeKernel(int place, Kernel kernel) implements Kernel {
    @Override
    public Column apply(Column[] arguments, int rowCount) {
        return kernel.apply(arguments, rowCount);
    }
}
