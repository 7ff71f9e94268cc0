package io.millrace.coordination.oncluster;

import io.millrace.coordination.ddl.DdlResult;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** What orders mean. Called by several threads. */
public interface ClusterWork {

    /** The last DDL statement that the tables of this node have followed. */
    long ddlIndex();

    /** Checks the order, and hands its changes to {@code make}: the same ones each time. See {@link ClusterTask}. */
    void change(ClusterStatement order, Consumer<List<Runnable>> make);

    /**
     * May take long, and be run again.
     *
     * @param logged what the last change told {@link ClusterTask#logged}
     */
    void rest(ClusterStatement order, OptionalLong logged);

    DdlResult describe(Throwable failure);

    /** Whether another try may succeed. */
    boolean mayPass(Throwable failure);

    /** Makes all calls fail soon, because the node stops. */
    void cancel();
}
