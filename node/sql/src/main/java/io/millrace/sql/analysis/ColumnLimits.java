package io.millrace.sql.analysis;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingKey;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/** Limits the columns that each step of a plan reads or computes. */
record ColumnLimits(SettingValues guards) {
    void check(PlanNode plan) {
        if (Stream.of(QuerySettings.MAX_COLUMNS_TO_READ, QuerySettings.MAX_TEMPORARY_COLUMNS,
                QuerySettings.MAX_TEMPORARY_NON_CONST_COLUMNS).anyMatch(limit -> guards.get(limit) > 0)) {
            checkSteps(plan);
        }
    }

    private void checkSteps(PlanNode step) {
        if (step instanceof SettingsNode) {
            return; // a subquery, which was checked with its own settings
        }
        if (step instanceof ScanNode scan) {
            require(scan.request().columns().size(), QuerySettings.MAX_COLUMNS_TO_READ, ErrorCode.TOO_MANY_COLUMNS,
                    "columns to read from " + scan.table().definition().fullName());
        }
        // The evaluator keeps each different part of the expressions until the step is done with its block.
        Set<Bound> parts = new HashSet<>();
        Parts.each(step.expressions(), parts::add);
        require(parts.size(), QuerySettings.MAX_TEMPORARY_COLUMNS, ErrorCode.TOO_MANY_TEMPORARY_COLUMNS,
                "temporary columns");
        parts.removeIf(Bound.Constant.class::isInstance);
        require(parts.size(), QuerySettings.MAX_TEMPORARY_NON_CONST_COLUMNS,
                ErrorCode.TOO_MANY_TEMPORARY_NON_CONST_COLUMNS, "temporary columns that are not constant");
        step.inputs().forEach(this::checkSteps);
    }

    private void require(int count, SettingKey<Long> limit, ErrorCode code, String what) {
        long most = guards.get(limit);
        if (most > 0 && count > most) {
            throw new UserException(code,
                    "Too many " + what + ": " + count + ", maximum: " + most + " (see " + limit + ")");
        }
    }
}
