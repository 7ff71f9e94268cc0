package io.millrace.coordination.order;

import io.millrace.coordination.ddl.DdlResult;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** What orders mean. Called by several threads. */
public interface OrderWork {

    /** The last DDL statement that the tables of this node have followed. */
    long ddlIndex();

    /** Checks the order, and hands its changes to {@code make}: the same ones each time. See {@link Errand}. */
    void change(Order order, Consumer<List<Runnable>> make);

    /**
     * May take long, and be run again.
     *
     * @param logged what the last change told {@link Errand#logged}
     */
    void rest(Order order, OptionalLong logged);

    DdlResult describe(Throwable failure);

    /** Whether another try may succeed. */
    boolean mayPass(Throwable failure);

    /** Makes all calls fail soon, because the node stops. */
    void cancel();
}
