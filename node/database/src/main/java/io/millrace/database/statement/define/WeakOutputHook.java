package io.millrace.database.statement.define;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.database.table.WeakOutputs;
import io.millrace.sql.settings.ExactlyOnce;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.table.QueryContext;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Tells the author of a statement that lets a view write to a {@linkplain WeakOutputs target without transactions}, or refuses it. */
public final class WeakOutputHook implements DdlHook {
    @Override
    public Guard guard(DdlStatement statement, QueryContext context) {
        Set<String> notices = new LinkedHashSet<>();
        return new Guard() {
            @Override
            public void check(Catalog before, CatalogStep step) {
                List<WeakOutputs.Risk> known = WeakOutputs.risksIn(before);
                List<WeakOutputs.Risk> risks = WeakOutputs.risksIn(step.next());
                if (risks.size() > known.size()) {
                    risks.stream()
                            .filter(risk -> !known.contains(risk))
                            .map(risk -> Stream.of(risk.view(), risk.target())
                                    .allMatch(name -> context.principal()
                                            .maySee(Objects.requireNonNull(name.database()), name.name()))
                                                    ? risk.text()
                                                    : WeakOutputs.UNNAMED)
                            .forEach(risk -> ExactlyOnce.allowWeaker(context.settings(), notices::add, risk));
                }
            }

            @Override
            public void finish() {
                notices.forEach(context::notice);
            }
        };
    }
}
