package io.millrace.database.statement.oncluster;

import io.millrace.catalog.ddl.DdlService;
import io.millrace.coordination.ddl.DdlResult;
import io.millrace.coordination.shard.ShardNode;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.system.RowSink;
import io.millrace.database.system.TypedRows;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** How a statement went in each shard or on each node, and the answer that {@code distributed_ddl_output_mode} makes of it. Immutable. */
record HostReport(List<Line> lines) {

    private static final List<String> COLUMNS = List.of("host String", "port UInt16", "status Nullable(Int64)",
            "error String", "num_hosts_remaining UInt64", "num_hosts_active UInt64", "shard String");

    /**
     * @param who    "Shard 01" or "Node n1"
     * @param result empty if the statement has not ended there
     * @param note   why it has not
     */
    record Line(String who, String shard, ShardNode node, Optional<DdlResult> result, boolean isStopped, String note) {

        boolean isLate() {
            return result.isEmpty() && !isStopped;
        }

        boolean hasFailed() {
            return result.filter(how -> !how.isOk()).isPresent();
        }

        String text() {
            return result.map(DdlResult::message).orElse(note);
        }
    }

    HostReport {
        lines = List.copyOf(lines);
    }

    /** @throws UserException the first failure; else TIMEOUT_EXCEEDED (159) if one that is live has not ended */
    void requireSuccess() {
        requireNoFailure();
        if (lines.stream().anyMatch(Line::isLate)) {
            throw new UserException(ErrorCode.TIMEOUT_EXCEEDED, notes());
        }
    }

    private void requireNoFailure() {
        lines.stream().filter(Line::hasFailed).findFirst().ifPresent(first -> {
            int number = first.result().orElseThrow().errorCode();
            String others = lines.stream()
                    .filter(line -> !line.equals(first))
                    .map(line -> ". " + (line.result().isEmpty() ? line.note()
                            : line.who() + (line.hasFailed() ? " has failed too" : " has succeeded")))
                    .collect(Collectors.joining());
            throw new UserException(DdlService.codeOf(number), first.who() + " has failed: " + first.text() + others);
        });
    }

    /** Notes on the shards or nodes where the statement has not ended. */
    String notes() {
        return lines.stream().filter(line -> line.result().isEmpty()).map(Line::note).collect(Collectors.joining(". "));
    }

    /** Throws if the output mode asks for an error. Returns whether the mode asks for rows. */
    boolean judge(QueryContext context) {
        String mode = context.settings().get(QuerySettings.DISTRIBUTED_DDL_OUTPUT_MODE);
        if (isLateAnError(context)) {
            requireSuccess();
        } else if (!mode.equals("never_throw")) {
            requireNoFailure();
        }
        if (!notes().isEmpty()) {
            context.notice(notes());
        }
        return !mode.startsWith("none");
    }

    static boolean isLateAnError(QueryContext context) {
        String mode = context.settings().get(QuerySettings.DISTRIBUTED_DDL_OUTPUT_MODE);
        return context.settings().get(QuerySettings.DISTRIBUTED_DDL_TASK_TIMEOUT) != 0
                && !mode.startsWith("null_status_on_timeout") && !mode.equals("never_throw");
    }

    /** ClickHouse's columns, and the shard. */
    QueryResult answer(StatementCall call) {
        if (!judge(call.context())) {
            return call.done();
        }
        long remaining = lines.stream().filter(line -> line.result().isEmpty()).count();
        long active = lines.stream().filter(Line::isLate).count();
        List<List<Object>> rows = new ArrayList<>();
        for (Line line : lines) {
            Object status = RowSink.lazy(() -> line.result().map(DdlResult::errorCode));
            rows.add(List.of(
                    line.node().name(), portOf(line.node()), status, line.text(), remaining, active, line.shard()));
        }
        return call.rows(TypedRows.block(COLUMNS, rows));
    }

    private static int portOf(ShardNode node) {
        return node.live()
                .map(info -> info.addresses().get("tcp"))
                .map(at -> Integer.parseInt(at.replaceFirst(".*:", "")))
                .orElse(0);
    }
}
