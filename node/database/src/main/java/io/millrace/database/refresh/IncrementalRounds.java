package io.millrace.database.refresh;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.system.RoundState;
import io.millrace.database.table.insert.InsertPlan;
import io.millrace.database.table.insert.StagedInsert;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.type.Block;
import java.util.List;

/** Runs the rounds of INCREMENTAL views. A feature provides it, and the schedule of a refreshable view says when a round is due. */
public interface IncrementalRounds {

    /** One attempt, for which this node has the view's claim. It is used on the attempt's thread. */
    interface Call {

        TableEntry view();

        /** It has the node's rights and the view's settings, and it is cancelled with the attempt. */
        QueryContext context();

        /** What the last committed round has left. */
        RoundState last();

        /**
        * Starts an insert for {@link #commit}. The caller closes it.
        *
        * @param isSwap whether its rows replace all rows of the table
        */
        StagedInsert stage(InsertPlan plan, boolean isSwap);

        void write(StagedInsert insert, Block rows);

        /** Commits the inserts and the state in one transaction. Returns false, with nothing written, if the claim has ended. */
        boolean commit(RoundState next, List<StagedInsert> inserts);

        /** As {@link #commit}, but the attempt keeps its claim, and can still fail. It has to end with another commit. */
        boolean commitAndGoOn(RoundState next, List<StagedInsert> inserts);
    }

    /** Returns whether the round was committed. */
    boolean run(Call call);
}
