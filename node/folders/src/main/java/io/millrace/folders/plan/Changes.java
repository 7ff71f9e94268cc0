package io.millrace.folders.plan;

import io.millrace.folders.definition.ObjectName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Runs attempts at steps in the order in which they were added. One that the draft refuses is tried again after each later step, since it
 * may need that: a column can be dropped only when no view writes it, for example. Used by one thread.
 */
final class Changes {
    private record Change(ObjectName object, BooleanSupplier awaitsRename, Runnable attempt) {}

    private final PlanDraft draft;
    private final Deque<Change> open = new ArrayDeque<>();
    /** The first error of each object whose change could not be made. */
    private final Map<ObjectName, UserException> failures = new LinkedHashMap<>();

    Changes(PlanDraft draft) {
        this.draft = draft;
    }

    /** @param attempt may run several times, and must look at the draft each time */
    void add(ObjectName object, Runnable attempt) {
        addAfterRenames(object, () -> false, attempt);
    }

    /** Adds an attempt that must wait while a column has yet to be renamed. If that rename is refused, only its own error is reported. */
    void addAfterRenames(ObjectName object, BooleanSupplier awaitsRename, Runnable attempt) {
        open.add(new Change(object, awaitsRename, attempt));
    }

    /** Runs all that were added since the last call. */
    void run() {
        // A change that waits for a rename has no error.
        Map<Change, Optional<UserException>> refused = new LinkedHashMap<>();
        while (!open.isEmpty()) {
            Change change = open.poll();
            int stepCount = draft.stepCount();
            try {
                if (change.awaitsRename().getAsBoolean()) {
                    refused.put(change, Optional.empty());
                    continue;
                }
                change.attempt().run();
                if (draft.stepCount() > stepCount) {
                    List.copyOf(refused.keySet()).reversed().forEach(open::addFirst);
                    refused.clear();
                }
            } catch (UserException e) {
                if (e.isOfStatement()) {
                    throw e;
                }
                refused.put(change, Optional.of(e));
            }
        }
        refused.forEach((change, error) -> error.ifPresent(found -> failures.putIfAbsent(change.object(), found)));
        if (failures.isEmpty()) {
            refused.keySet()
                    .forEach(change -> failures.put(change.object(), new UserException(
                            ErrorCode.ALTER_OF_COLUMN_IS_FORBIDDEN, "This waits for a column that cannot be renamed")));
        }
    }

    Map<ObjectName, UserException> failures() {
        return failures;
    }
}
