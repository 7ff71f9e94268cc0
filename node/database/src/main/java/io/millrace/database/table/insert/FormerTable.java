package io.millrace.database.table.insert;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The table that a rebuild has swapped out, as inserts feed it. A value that it cannot hold must not stop them. It ends the chance to roll
 * back instead. Any thread.
 *
 * @param giveUp records that, before the block is committed
 */
record FormerTable(Supplier<RetypedColumns> types, Consumer<UserException> giveUp) {
    /** For a block of which its table takes only the rows that were dropped. This one would take all or none. */
    void missRepeat() {
        giveUp.accept(
                new UserException(ErrorCode.INCORRECT_DATA, "Rows of a dropped table partition were inserted again"));
    }

    /** @param copy passes the rows on to the table */
    void feed(Block rows, Consumer<Consumer<InsertPlan.Routed>> copy, Consumer<InsertPlan.Routed> out) {
        List<InsertPlan.Routed> routed = new ArrayList<>();
        try {
            types.get().check(rows);
            copy.accept(each -> routed.add(each.checked(true)));
        } catch (UserException e) {
            if (e.isOfStatement()) {
                throw e;
            }
            giveUp.accept(e);
            return;
        }
        routed.forEach(out);
    }
}
