package io.millrace.database.table.insert;

import io.millrace.database.table.dictionary.DictionaryLoadException;
import io.millrace.ingest.block.ErrorPolicy;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.ingest.block.Rejection;
import io.millrace.values.allowance.OversizeException;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The failure of a materialized view, or of the table that it writes to, on a value in its input.
 *
 * @param path the chain of views from the first one to the one that failed
 * @param input the rows that the failed view was given
 */
record ViewFailure(List<InsertPlan.View> path, Block input, UserException cause) {
    /**
     * The errors that a bad value can cause, and that are therefore blamed on a message. Any other error, such as a limit or a missing
     * table, is blamed on a message only if the message needs far too much memory.
     */
    private static final Set<ErrorCode> OF_VALUES = EnumSet.of(ErrorCode.ARGUMENT_OUT_OF_BOUND,
            ErrorCode.ATTEMPT_TO_READ_AFTER_EOF,
            ErrorCode.BAD_ARGUMENTS, ErrorCode.CANNOT_COMPILE_REGEXP,
            ErrorCode.CANNOT_CONVERT_TYPE, ErrorCode.CANNOT_INSERT_NULL_IN_ORDINARY_COLUMN,
            ErrorCode.CANNOT_PARSE_BOOL, ErrorCode.CANNOT_PARSE_DATE,
            ErrorCode.CANNOT_PARSE_DATETIME, ErrorCode.CANNOT_PARSE_ESCAPE_SEQUENCE,
            ErrorCode.CANNOT_PARSE_INPUT_ASSERTION_FAILED, ErrorCode.CANNOT_PARSE_IPV4,
            ErrorCode.CANNOT_PARSE_IPV6, ErrorCode.CANNOT_PARSE_NUMBER,
            ErrorCode.CANNOT_PARSE_QUOTED_STRING, ErrorCode.CANNOT_PARSE_TEXT,
            ErrorCode.CANNOT_PARSE_UUID, ErrorCode.CANNOT_PRINT_FLOAT_OR_DOUBLE_NUMBER,
            ErrorCode.CANNOT_READ_ALL_DATA, ErrorCode.CANNOT_READ_ARRAY_FROM_TEXT,
            ErrorCode.CANNOT_READ_MAP_FROM_TEXT, ErrorCode.DECIMAL_OVERFLOW,
            ErrorCode.FUNCTION_THROW_IF_VALUE_IS_NON_ZERO, ErrorCode.ILLEGAL_DIVISION,
            ErrorCode.ILLEGAL_INDEX, ErrorCode.INCORRECT_DATA,
            ErrorCode.PARAMETER_OUT_OF_BOUND, ErrorCode.POSITION_OUT_OF_BOUND,
            ErrorCode.SIZES_OF_ARRAYS_DONT_MATCH, ErrorCode.SIZE_OF_FIXED_STRING_DOESNT_MATCH,
            ErrorCode.TOO_LARGE_ARRAY_SIZE, ErrorCode.TOO_LARGE_STRING_SIZE,
            ErrorCode.TYPE_MISMATCH, ErrorCode.UNEXPECTED_DATA_AFTER_PARSED_VALUE,
            ErrorCode.UNKNOWN_ELEMENT_OF_ENUM, ErrorCode.VALUE_IS_OUT_OF_RANGE_OF_DATA_TYPE,
            ErrorCode.VIOLATED_CONSTRAINT, ErrorCode.ZERO_ARRAY_OR_TUPLE_INDEX,
            ErrorCode.TOO_DEEP_RECURSION, ErrorCode.LOGICAL_ERROR);

    static boolean isOfValue(UserException e) {
        return (OF_VALUES.contains(e.code()) || OversizeException.isCauseOf(e))
                && !DictionaryLoadException.isCauseOf(e);
    }

    /**
     * Converts what was thrown while rows were processed into a user error, so that it can be blamed on a message. That includes a value
     * that ran into a bug, or into the JVM's limit of stack or heap.
     *
     * @throws RuntimeException the argument itself, if it is a failure of a disk, of ZooKeeper or of another node, which have their own
     *     classes
     * @throws OutOfMemoryError the argument itself, if the heap is short even without these rows
     */
    static UserException errorOf(Throwable thrown) {
        return switch (thrown) {
            case UserException e -> e;
            case StackOverflowError e -> new UserException(ErrorCode.TOO_DEEP_RECURSION,
                    "Stack overflow: a value is nested too deeply, or is too long for a regular expression", e);
            case OutOfMemoryError e -> OversizeException.of(e);
            case RuntimeException e when !isBug(e) -> throw e;
            default -> new UserException(ErrorCode.LOGICAL_ERROR, "Logical error: " + thrown
                    + Stream.of(thrown.getStackTrace()).findFirst().map(frame -> " at " + frame).orElse(""), thrown);
        };
    }

    /** Returns whether the exception is one that the JDK throws for an argument, an index or a number that the code did not expect. */
    private static boolean isBug(Throwable e) {
        return e.getClass().getPackageName().matches("java\\.(lang|nio|util(\\.regex)?|time.*)")
                && e instanceof RuntimeException && (e.getCause() == null || isBug(e.getCause()));
    }

    String viewPath() {
        return path.stream().map(InsertPlan.View::id).collect(Collectors.joining("/"));
    }

    /**
     * Removes the rows that the failed view, and the views after it, have produced for other shards, so that the view skips the whole
     * block.
     */
    void removeRowsFrom(List<InsertPlan.Routed> routed) {
        String failed = viewPath() + "/";
        routed.removeIf(each -> (each.viewPath() + "/").startsWith(failed));
    }

    /**
     * Returns what happens to the message: it holds up its topic partition, is skipped, or becomes a dead letter. That is the policy of the
     * failed view, or else of the nearest view before it that has one, or else {@code otherwise}.
     */
    ErrorPolicy policy(ErrorPolicy otherwise) {
        return path.reversed().stream().flatMap(view -> view.policy().stream()).findFirst().orElse(otherwise);
    }

    /**
     * Checks that the rows are to blame for the failure, by running the view on an empty block.
     *
     * @throws UserException if the view or its target fails without rows too, for example in a scalar subquery or on a detached dictionary
     */
    void requireCausedByRows() {
        InsertPlan.View view = path.getLast();
        try {
            view.target().complete(view.program().apply(input.slice(0, 0)).slice(0, 0), null);
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError thrown) {
            throw view.named(errorOf(thrown));
        }
    }

    Rejection rejection(KeptMessage message, ErrorPolicy policy) {
        InsertPlan.View view = path.getLast();
        // Do not search for the failing column after these errors. The search would hit the same failure again, and errorOf would not be
        // there to convert it.
        boolean isConverted = cause.code() == ErrorCode.MEMORY_LIMIT_EXCEEDED
                || cause.code() == ErrorCode.TOO_DEEP_RECURSION || cause.code() == ErrorCode.LOGICAL_ERROR;
        String column = isConverted ? ""
                : view.program().failingColumn(input).map(name -> ": while computing column " + name).orElse("");
        return Rejection.of(message, path.stream().map(InsertPlan.View::name).toList(),
                view.named(new UserException(cause.code(), cause.getMessage() + column)), policy);
    }
}
