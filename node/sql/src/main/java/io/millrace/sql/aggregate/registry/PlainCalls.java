package io.millrace.sql.aggregate.registry;

import static io.millrace.sql.aggregate.AggregateDefinition.Property.TAKES_PARAMETERS;

import io.millrace.sql.aggregate.AggregateDefinition;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.AggregateUse;
import io.millrace.sql.aggregate.basic.BasicAggregates;
import io.millrace.sql.aggregate.collecting.CollectingAggregates;
import io.millrace.sql.aggregate.combinator.Combinator;
import io.millrace.sql.aggregate.quantile.QuantileAggregates;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What differs for a call that neither makes nor takes a state. No state has to stay small, so it is exact where ClickHouse estimates.
 * It also ignores parameters that it does not need, because stored views may have them.
 */
final class PlainCalls {
    private static final Map<String, AggregateDefinition> EXACT = Stream
            .of(BasicAggregates.exactDefinitions(), CollectingAggregates.exactDefinitions(),
                    QuantileAggregates.exactDefinitions())
            .flatMap(List::stream)
            .collect(Collectors.toUnmodifiableMap(AggregateDefinition::name, definition -> definition));

    private PlainCalls() {}

    /** @param name with all its combinators */
    static boolean isPlain(String name) {
        return !name.contains(Combinator.STATE.suffix()) && !name.contains(Combinator.MERGE.suffix());
    }

    static AggregateFunction bind(AggregateDefinition written, AggregateUse use) {
        AggregateDefinition definition = EXACT.getOrDefault(written.name(), written);
        List<String> parameters = definition.has(TAKES_PARAMETERS)
                ? use.parameters().stream().map(p -> p.equals("true") ? "1" : p.equals("false") ? "0" : p).toList()
                : List.of();
        return definition.signature().bind(new AggregateUse(use.name(), parameters, use.types()));
    }
}
