package io.millrace.ingest.block;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.log.SourceRange;
import java.util.List;
import java.util.Map;

/** A prepared block that a {@link ForwardingSink} has wrapped, to learn of its commit or to add to what it reports. */
public interface ForwardingInsert extends PreparedInsert {
    PreparedInsert insert();

    @Override
    default CommitOutcome commit(List<LedgerAdvance> advances) {
        return insert().commit(advances);
    }

    @Override
    default void awaitCopies() {
        insert().awaitCopies();
    }

    @Override
    default boolean forgetRows() {
        return insert().forgetRows();
    }

    @Override
    default List<Rejection> rejections() {
        return insert().rejections();
    }

    @Override
    default Map<SourceRange, Long> repeats() {
        return insert().repeats();
    }

    @Override
    default boolean keepsRows() {
        return insert().keepsRows();
    }

    @Override
    default void close() {
        insert().close();
    }
}
