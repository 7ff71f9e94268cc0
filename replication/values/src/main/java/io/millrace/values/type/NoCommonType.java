package io.millrace.values.type;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.stream.Collectors;

/** The error of types that have no common one. */
public final class NoCommonType {
    private NoCommonType() {}

    public static UserException of(List<DataType> types, String because) {
        return new UserException(ErrorCode.NO_COMMON_TYPE, "There is no supertype for types "
                + types.stream().map(DataType::text).collect(Collectors.joining(", ")) + " because " + because);
    }
}
