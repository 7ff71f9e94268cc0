package io.millrace.rebalance.feature;

import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.rebalance.run.Rebalance;
import io.millrace.rebalance.run.RebalancePlan;
import io.millrace.rebalance.run.RebalanceStep;
import io.millrace.rebalance.run.Rebalancer;
import io.millrace.rebalance.run.RefusedTable;
import io.millrace.sql.settings.SettingType;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.RebalanceClause;
import io.millrace.sql.syntax.Statement;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** SYSTEM START SHARD REBALANCE and SYSTEM STOP SHARD REBALANCE. They do not wait for the rebalance. Any thread. */
record RebalanceStatements(Rebalancer rebalancer) {
    private static final Logger LOG = LoggerFactory.getLogger(RebalanceStatements.class);
    private static final List<String> PLAN_COLUMNS = List.of("kind", "table", "from_shard", "to_shard", "bytes",
            "description");

    QueryResult start(Statement.SystemCommand command, StatementCall call) {
        RebalanceClause clause = Objects.requireNonNull(command.rebalance());
        Map<String, String> settings = Settings.texts(clause.settings());
        OptionalLong rate = settings.containsKey(RebalanceClause.RATE)
                ? OptionalLong.of(rateOf(settings.get(RebalanceClause.RATE)))
                : OptionalLong.empty();
        Rebalancer.Request wanted = new Rebalancer.Request(Set.copyOf(clause.removedShards()),
                Set.copyOf(clause.keptShards()),
                clause.tables().stream().map(call::fullName).toList());
        String dryRun = settings.getOrDefault(RebalanceClause.DRY_RUN, "0");
        if (SettingType.BOOL.canonical(RebalanceClause.DRY_RUN, dryRun).equals("1")) {
            return call.texts(PLAN_COLUMNS, rowsOf(rebalancer.plan(wanted, call.context()::checkRunning)));
        }
        Rebalance rebalance = rebalancer.start(wanted, rate);
        LOG.info("rebalance started by a statement at {} bytes a second: {}", rebalance.bytesPerSecond(), wanted);
        return call.done();
    }

    QueryResult stop(StatementCall call) {
        var _ = rebalancer.stop();
        LOG.info("rebalance stopped by a statement");
        return call.done();
    }

    private static long rateOf(String text) {
        long rate = Long.parseUnsignedLong(SettingType.UINT64.canonical(RebalanceClause.RATE, text));
        if (rate < 0) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    RebalanceClause.RATE + " is " + text + "; give 0 for no limit");
        }
        return rate;
    }

    private static List<List<String>> rowsOf(RebalancePlan plan) {
        List<List<String>> rows = new ArrayList<>();
        for (RebalanceStep step : plan.steps()) {
            rows.add(List.of(step.kind().name().toLowerCase(Locale.ROOT), step.tableName(), step.from(), step.to(),
                    Long.toString(step.sizeBytes()), step.what()));
        }
        for (RefusedTable refused : plan.refusals()) {
            rows.add(List.of("refused", refused.table(), "", "", "", refused.reason()));
            refused.statements().forEach(sql -> rows.add(List.of("remedy", refused.table(), "", "", "", sql)));
        }
        plan.waits().forEach(wait -> rows.add(List.of("wait", "", "", "", "", wait)));
        for (RebalancePlan.ShardChange shard : plan.shards()) {
            rows.add(List.of("shard", "", "", shard.name(), Long.toString(shard.afterBytes()),
                    (shard.isLeaving() ? "leaving" : "weight " + shard.weight()) + ", has " + shard.beforeBytes()
                            + " bytes now and " + shard.freeBytes() + " bytes free"));
        }
        return rows;
    }
}
