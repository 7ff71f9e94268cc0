package io.millrace.coordination.oncluster;

import io.millrace.coordination.ddl.DdlResult;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Carries out ON CLUSTER statements on this node. Called by several threads. */
public interface ClusterWork {

    /** The last DDL statement that the tables of this node have followed. */
    long ddlIndex();

    /** Checks the statement, and hands its changes to {@code make}: the same ones each time. See {@link ClusterTask}. */
    void change(ClusterStatement order, Consumer<List<Runnable>> make);

    /**
     * Does the follow-up work. It may take long, and may be run again.
     *
     * @param logged what the last change passed to {@link ClusterTask#logged}
     */
    void rest(ClusterStatement order, OptionalLong logged);

    DdlResult describe(Throwable failure);

    /** Whether another try may succeed. */
    boolean mayPass(Throwable failure);

    /** Makes all calls fail soon, because the node stops. */
    void cancel();
}
