package io.millrace.clustertests.simulation;

import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.ViewCursor;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.merge.Mutator;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.VisiblePart;
import net.bytebuddy.asm.Advice;

/** What the mutants of mutations weave in. */
final class MutationAdvice {
    private MutationAdvice() {}

    static final class NotInMerges {
        @Advice.OnMethodExit
        static void exit(@Advice.Argument(0) VisiblePart part, @Advice.FieldValue("base") MergeRecipe base,
                @Advice.Return(readOnly = false) SortedRows rows) {
            if (!(base instanceof Mutator)) { // only a mutation's own merge has the table's recipe unwrapped
                rows = base.read(part);
            }
        }
    }

    static final class BreaksNoCursor {
        @Advice.OnMethodExit
        static void exit(@Advice.This LogHead head, @Advice.Argument(0) ViewCursor.Cause change,
                @Advice.Return(readOnly = false) LogHead next) {
            if (change == ViewCursor.Cause.MUTATION) {
                next = head;
            }
        }
    }

    static final class NotOnStandIns {
        @Advice.OnMethodExit
        static void exit(@Advice.Argument(0) VisiblePart part, @Advice.FieldValue("base") MergeRecipe base,
                @Advice.FieldValue("index") PartIndex index, @Advice.Return(readOnly = false) SortedRows rows) {
            if (index.find(part.partId()).isEmpty()) {
                rows = base.read(part);
            }
        }
    }
}
