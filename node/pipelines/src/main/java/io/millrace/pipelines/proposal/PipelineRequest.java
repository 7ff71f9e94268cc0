package io.millrace.pipelines.proposal;

import io.millrace.pipelines.naming.LakeRequest;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Setting;
import io.millrace.values.type.Field;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What a proposal depends on besides its sample.
 *
 * @param brokers   a string literal, or the identifier of a named collection
 * @param settings  those that the user gave for the Kafka table
 * @param fixed     the settings that must not be proposed, such as those that the named collection does not let a table override
 * @param structure the columns that the user wants in the target
 * @param isTaken   whether the database has a table of a name
 * @param unique    a text that no other proposal has, for the name of the group
 */
public record PipelineRequest(Expression brokers, List<Setting> settings, Set<String> fixed, String database,
        Optional<String> table, Optional<String> group, Optional<List<Field>> structure, Predicate<String> isTaken,
        boolean hasShards, String unique, Optional<LakeRequest> lake) {
    public PipelineRequest {
        settings = List.copyOf(settings);
        fixed = Set.copyOf(fixed);
    }

    boolean hasOnlyLake() {
        return lake.filter(named -> !named.isBesideTable()).isPresent();
    }

    @Override
    public String toString() {
        return "PipelineRequest[" + database + "]"; // its settings may have a password
    }
}
